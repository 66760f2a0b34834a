// Reads and writes numbers, durations, strings and JSON as Go's standard library does, because
// etcdctl's output and error messages contain the results.
import { escapedByte, normalized, ofByte } from "./bytes.js";
import { fail } from "./errors.js";

const ESCAPES = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v", "\\": "\\" };

/** Returns the character for which a backslash and this letter stand, or undefined. */
export const escapeOf = (letter) => ESCAPES[letter];

export const hex = (number, width = 0) =>
  number < 0 ? `-${hex(-number, width - 1)}` : number.toString(16).padStart(width, "0");

/** Formats a string as %q does. */
export function quote(text) {
  const escaped = normalized(text).replace(/["\\]|[^ \p{L}\p{M}\p{N}\p{P}\p{S}]/gu, (character) => {
    const letter = Object.keys(ESCAPES).find((each) => ESCAPES[each] === character);
    if (letter || character === '"') return `\\${letter ?? character}`;
    const code = character.codePointAt(0);
    if (code < 0x80 || escapedByte(character)) return `\\x${hex(code & 0xff, 2)}`;
    return code > 0xffff ? `\\U${hex(code, 8)}` : `\\u${hex(code, 4)}`;
  });
  return `"${escaped}"`;
}

/** Returns the value of a string literal in double quotes or backquotes, or null if invalid. */
export function unquote(literal) {
  const body = literal.slice(1, -1);
  if (literal[0] === "`") return body;
  let isValid = true;
  const escape = /\\(?:x(\p{AHex}{2})|([0-3][0-7]{2})|(u\p{AHex}{4}|U\p{AHex}{8})|(.))/gsu;
  const value = body.replace(escape, (_all, byte, octal, unicode, letter) => {
    if (byte || octal) return ofByte(byte ? parseInt(byte, 16) : parseInt(octal, 8));
    const code = unicode && parseInt(unicode.slice(1), 16);
    if (code < 0xd800 || (code > 0xdfff && code <= 0x10ffff)) return String.fromCodePoint(code);
    const character = letter === '"' ? letter : escapeOf(letter);
    isValid &&= character !== undefined;
    return character;
  });
  return isValid ? value : null;
}

const DIGITS = { 10: /^\d+$/, 16: /^[\da-f]+$/i };
const LITERAL = /^(0x(_?[\da-f])+|0b(_?[01])+|0o(_?[0-7])+|0(_?[0-7])*|[1-9](_?\d)*)$/i;

/** Parses a 64-bit integer to a BigInt. With base 0, a prefix such as 0x chooses the base. */
export function parseInteger(text, base, { isSigned = true, status, reword = String } = {}) {
  const reject = (why) =>
    fail(
      reword(`strconv.Parse${isSigned ? "Int" : "Uint"}: parsing ${quote(text)}: ${why}`),
      status,
    );
  const digits = isSigned ? text.replace(/^[+-]/, "") : text;
  if (!(DIGITS[base] ?? LITERAL).test(digits)) reject("invalid syntax");
  const literal = base ? digits : digits.replaceAll("_", "").replace(/^0(?=\d)/, "0o");
  const value = BigInt(base === 16 ? `0x${literal}` : literal) * (text[0] === "-" ? -1n : 1n);
  const fitted = isSigned ? BigInt.asIntN(64, value) : BigInt.asUintN(64, value);
  return value === fitted ? value : reject("value out of range");
}

export function parseBoolean(text) {
  if (/^(1|t|T|true|True|TRUE)$/.test(text)) return true;
  if (/^(0|f|F|false|False|FALSE)$/.test(text)) return false;
  return fail(`strconv.ParseBool: parsing ${quote(text)}: invalid syntax`);
}

const UNITS = { ns: 1e-6, us: 1e-3, µs: 1e-3, μs: 1e-3, ms: 1, s: 1e3, m: 6e4, h: 36e5 };

/** Parses a duration such as 1m30s to milliseconds. */
export function parseDuration(text) {
  const invalid = () => fail(`time: invalid duration ${quote(text)}`);
  let rest = text.replace(/^[+-]/, "");
  if (rest === "0") return 0;
  let total = 0;
  do {
    const [part, amount, unit] = /^(\d+\.?\d*|\.\d+)([^\d.]*)/.exec(rest) ?? invalid();
    if (!unit) fail(`time: missing unit in duration ${quote(text)}`);
    if (!Object.hasOwn(UNITS, unit)) {
      fail(`time: unknown unit ${quote(unit)} in duration ${quote(text)}`);
    }
    total += amount * UNITS[unit];
    rest = rest.slice(part.length);
  } while (rest);
  if (total * 1e6 >= 2 ** 63) invalid();
  return text[0] === "-" ? -total : total;
}

export function formatDuration(milliseconds) {
  const rounded = (amount) => Number(amount.toFixed(6));
  if (milliseconds === 0) return "0s";
  if (milliseconds < 1) return `${rounded(milliseconds * 1e3)}µs`;
  if (milliseconds < 1e3) return `${rounded(milliseconds)}ms`;
  const minutes = Math.floor(milliseconds / 6e4);
  return `${minutes ? `${minutes}m` : ""}${rounded((milliseconds % 6e4) / 1e3)}s`;
}

/** Writes JSON with BigInts as numbers, and with the characters of HTML escaped. */
export function toJson(value) {
  if (typeof value === "bigint") return String(value);
  if (Array.isArray(value)) return `[${value.map(toJson)}]`;
  if (value === null || typeof value !== "object") {
    const escaped = (character) => `\\u${hex(character.charCodeAt(0), 4)}`;
    return JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, escaped);
  }
  const present = Object.entries(value).filter(([, each]) => each !== undefined);
  return `{${present.map(([name, each]) => `"${name}":${toJson(each)}`)}}`;
}
