// Finds the command in a list of words and parses its flags, by the rules of cobra and pflag.
//
// A command is {flags, run}, or a group {flags, commands} whose flags its commands inherit.
// `flags` maps each name to {parse, initial, letter}.
import { _ } from "../../../../drawing/language.js";
import { fail, failure, lack } from "./errors.js";
import { parseBoolean, parseDuration, parseInteger, quote } from "./go.js";

export const toggle = (initial = false, letter = "") => ({ parse: parseBoolean, initial, letter });
export const string = (initial = "", letter = "") => ({ parse: String, initial, letter });
export const integer = (initial = 0n) => ({ parse: (text) => parseInteger(text, 0), initial });
export const duration = (initial) => ({ parse: parseDuration, initial });

/** A list with commas. Repeating the flag extends the list. */
export const list = (initial) => ({
  parse(text, earlier = []) {
    if (/["\r\n]/.test(text))
      lack(_("This page lacks quotation marks within a list of endpoints."));
    return [...earlier, ...(text ? text.split(",") : [])];
  },
  initial,
});

/** Marks a flag of the real etcdctl that this page rejects. */
export const lacking = (flag) => ({ ...flag, isLacking: true });

/** Every command has this flag, and none inherits it. */
export const HELP = { help: toggle(false, "h") };

export const takesValue = (flag) => flag?.parse !== parseBoolean;
const named = (table, name) => (Object.hasOwn(table, name) ? table[name] : undefined);
const nameOfLetter = (flags, letter) =>
  Object.keys(flags).find((name) => flags[name].letter === letter);

/** Returns the index of the first word that is neither a flag nor a flag's value, or -1. */
function firstArgument(words, flags) {
  for (let i = 0; i < words.length && words[i] !== "--"; i++) {
    const word = words[i];
    if (word && !word.startsWith("-")) return i;
    const name = /^-[^-]$/.test(word) ? nameOfLetter(flags, word[1]) : word.slice(2);
    if (/^(--[^=]+|-[^=])$/.test(word) && takesValue(named(flags, name))) i++;
  }
  return -1;
}

/**
 * Descends from `root` along the words, each of which may be a unique prefix of a name. Returns the
 * command, its path, the flags that it inherits, the other words, and the word that named nothing.
 */
export function findCommand(root, allWords) {
  const found = { command: root, path: [], inherited: {}, words: [...allWords] };
  while (found.command.commands) {
    const { commands, flags } = found.command;
    const inherited = { ...found.inherited, ...flags };
    // Only the root has its flag --help by now. Below it, the flag seems to take a value.
    const at = firstArgument(
      found.words,
      found.path.length ? inherited : { ...inherited, ...HELP },
    );
    if (at < 0) break;
    const word = found.words[at];
    const names = named(commands, word)
      ? [word]
      : Object.keys(commands).filter((name) => name.startsWith(word));
    if (names.length !== 1) return { ...found, unknown: word };
    found.words.splice(at, 1);
    Object.assign(found, {
      command: commands[names[0]],
      path: [...found.path, ...names],
      inherited,
    });
  }
  return found;
}

/**
 * Returns the arguments, those of them after "--", the given flags, all flags' values, and the
 * given flags as text, without passwords.
 */
export function parseFlags(words, flags) {
  const [rest, args, given, shown] = [[...words], [], {}, []];
  const set = (name, text) => {
    const { parse, letter, isLacking } = flags[name];
    if (isLacking) lack(_("This page lacks the flag {flag}.", { flag: `--${name}` }));
    if (name.endsWith("password") || (!takesValue(flags[name]) && text === "true"))
      shown.push(`--${name}`);
    else shown.push(`--${name}=${name === "user" ? text.split(":")[0] : text}`);
    try {
      given[name] = parse(text, given[name]);
    } catch (error) {
      const flag = `${letter ? `-${letter}, ` : ""}--${name}`;
      fail(`invalid argument ${quote(text)} for "${flag}" flag: ${failure(error).message}`);
    }
  };
  while (rest.length && rest[0] !== "--") {
    const word = rest.shift();
    if (word.startsWith("--")) parseLong(word, rest, flags, set);
    else if (word.startsWith("-") && word !== "-") parseLetters(word.slice(1), rest, flags, set);
    else args.push(word);
  }
  const initial = Object.entries(flags).map(([name, flag]) => [name, flag.initial]);
  return {
    args: [...args, ...rest.slice(1)],
    afterDashes: rest.length ? rest.slice(1) : null,
    given,
    shown,
    flags: { ...Object.fromEntries(initial), ...given },
  };
}

function parseLong(word, rest, flags, set) {
  const [, name, value] =
    /^--([^-=][^=]*)(?:=(.*))?$/s.exec(word) ?? fail(`bad flag syntax: ${word}`);
  const flag = named(flags, name) ?? fail(`unknown flag: --${name}`);
  const implied = () => (takesValue(flag) ? rest.shift() : "true");
  set(name, value ?? implied() ?? fail(`flag needs an argument: ${word}`));
}

function parseLetters(letters, rest, flags, set) {
  // pflag reads a byte here, and not a character.
  const letter = String.fromCharCode(new TextEncoder().encode(letters)[0]);
  const where = `'${letter === "'" ? "\\'" : quote(letter).slice(1, -1)}' in -${letters}`;
  const name = nameOfLetter(flags, letter) ?? fail(`unknown shorthand flag: ${where}`);
  const after = letters.slice(1);
  if (/^=./s.test(after)) return set(name, after.slice(1));
  if (takesValue(flags[name])) {
    return set(name, after || (rest.shift() ?? fail(`flag needs an argument: ${where}`)));
  }
  set(name, "true");
  if (after) parseLetters(after, rest, flags, set);
}
