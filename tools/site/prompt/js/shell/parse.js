// Parses the subset of Bash that the prompt has. Any other syntax is a Lack, so that no line is
// misread. Tested, and compared with Bash, by tests/parse.test.mjs.
//
//   list     [{chain, isBackground, source}]
//   chain    [{operator: "" | "&&" | "||", pipeline: [command]}]
//   command  {assignments: [{name, word}], words: [word], redirections: [{operator, word}]}
//   word     [{text} or {variable} or {list}, each with isQuoted]
import { _ } from "../../../../drawing/language.js";
import { lack } from "../etcdctl/errors.js";
import { unescaped } from "./escapes.js";

/** The text ends within a command, so the shell must read another line. */
export class Incomplete extends Error {}

const MAX_DEPTH = 20;
const KEYWORD =
  /(?:if|then|elif|else|fi|for|while|until|do|done|case|esac|select|function|time|coproc|in|\[\[|\]\]|[{}!])(?=[ \t\n;&|<>()]|$)/y;
const REDIRECTION = /(?:[12&]?>[ \t]*\/dev\/null|<[ \t]*\/dev\/null|2>&1|1?>&2)(?=[ \t\n;&|)]|$)/y;
const VARIABLE = /\$(?:([A-Za-z_]\w*|[?!])|\{([A-Za-z_]\w*)\})/y;

const refuse = (syntax) =>
  lack(
    _("This page lacks the shell syntax “{syntax}” here. If it is text, put it in single quotes.", {
      syntax,
    }),
  );

function incomplete() {
  throw new Incomplete();
}

/** Parses whole lines; `text` ends with a newline. */
export function parse(text) {
  return new Parser(text, 0).list();
}

class Parser {
  #at = 0;
  #documents = []; // the here-documents that start after the current line

  constructor(text, depth) {
    Object.assign(this, { text, depth });
  }

  get #next() {
    return this.text[this.#at];
  }

  /** Consumes a match of a sticky pattern, and returns it or null. */
  #take(pattern) {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.text);
    if (found) this.#at = pattern.lastIndex;
    return found;
  }

  #skipBlanks() {
    this.#take(/(?:[ \t]|\\\n(?!$))*(?:#[^\n]*)?/y);
  }

  #skipLines() {
    for (this.#skipBlanks(); this.#take(/\n/y); this.#skipBlanks()) {
      for (const document of this.#documents.splice(0)) this.#readDocument(document);
    }
  }

  list(isNested = false) {
    const list = [];
    for (this.#skipLines(); !(isNested && this.#take(/\)/y)); this.#skipLines()) {
      if (this.#next === undefined) return isNested ? incomplete() : list;
      const start = this.#at;
      const chain = this.#chain();
      const source = this.text.slice(start, this.#at).trim();
      list.push({ chain, source, isBackground: this.#take(/[;&]/y)?.[0] === "&" });
    }
    return list;
  }

  #chain() {
    const chain = [];
    for (let operator = ""; operator !== undefined; operator = this.#take(/&&|\|\|/y)?.[0]) {
      const pipeline = [this.#command()];
      while (this.#take(/\|(?!\|)/y)) pipeline.push(this.#command());
      chain.push({ operator, pipeline });
    }
    return chain;
  }

  #command() {
    this.#skipLines();
    if (this.#next === undefined) incomplete();
    const keyword = this.#take(KEYWORD);
    if (keyword) refuse(keyword[0]);
    const command = { assignments: [], words: [], redirections: [] };
    for (; ; this.#skipBlanks()) {
      const redirection = this.#redirection();
      if (redirection) command.redirections.push(redirection);
      else if (/[\n;&|)]/.test(this.#next ?? "\n")) break;
      else this.#assignmentOrWord(command);
    }
    return Object.values(command).some((parts) => parts.length) ? command : refuse(this.#next);
  }

  #assignmentOrWord({ assignments, words }) {
    const mayAssign = !words.length || (words[0].length === 1 && words[0][0].text === "export");
    const [, name, sign] = (mayAssign && this.#take(/([A-Za-z_]\w*)(=|\+=|\[)/y)) || [];
    if (name && sign !== "=") refuse(name + sign);
    const word = this.#word();
    if (!name) words.push(word.length ? word : refuse(this.#next));
    else if (!words.length) assignments.push({ name, word });
    else words.push([{ text: `${name}=` }, ...word].map((part) => ({ ...part, isQuoted: true })));
  }

  #redirection() {
    const known = this.#take(REDIRECTION);
    if (known) return { operator: known[0].replace(/^1|[ \t]/g, "") };
    if (this.#take(/<<<[ \t]*/y)) {
      const word = this.#word();
      return { operator: "<<", word: word.length ? [...word, { text: "\n" }] : refuse("<<<") };
    }
    const [, quote, end] = this.#take(/<<[ \t]*(['"]?)(\w+)\1(?=[ \t\n;&|])/y) ?? [];
    if (end) {
      this.#documents.push({ operator: "<<", end, isLiteral: Boolean(quote) });
      return this.#documents.at(-1);
    }
    if (this.#take(/(?:\d*|&)[<>]/y)) {
      lack(_("This page lacks files. If < or > is text, put it in single quotes."));
    }
    return null;
  }

  #readDocument(document) {
    let text = "";
    for (;;) {
      const [line] = this.#take(/[^\n]*\n/y) ?? incomplete();
      if (line === `${document.end}\n`) break;
      if (!document.isLiteral && line.endsWith("\\\n")) refuse("\\");
      text += line;
    }
    document.word = document.isLiteral ? [{ text }] : new Parser(text, this.depth).#quoted(true);
  }

  #word() {
    const parts = [];
    let bare = ""; // the word, with "-" for each quoted part
    for (let found; ;) {
      const text = this.#take(/[^ \t\n;&|<>()'"\\$`]+/y)?.[0];
      if (text) parts.push({ text });
      else if (this.#take(/\\\n/y)) this.#next ?? incomplete();
      else if ((found = this.#take(/\\([^])|'([^']*)'/uy)))
        parts.push(literal(found[1] ?? found[2]));
      else if ((found = this.#take(/\$'((?:[^'\\]|\\[^])*)'/y)))
        parts.push(literal(unescaped(found[1]).split("\0")[0]));
      else if (this.#take(/\$?'/y)) incomplete();
      else if (this.#take(/\$?"/y)) parts.push(literal(""), ...this.#quoted(false));
      else if (/[$`]/.test(this.#next ?? "")) parts.push(this.#expansion());
      else break;
      bare += text ?? "-";
    }
    // After a lone $, Bash does not split the word's expansions.
    const unquoted = parts.filter((part) => !part.isQuoted);
    if (unquoted.some(({ text }) => text === "$") && unquoted.some(({ text }) => !text))
      refuse("$");
    // There are no files, so a pattern such as * matches nothing and stays, as in Bash.
    const expansion = /\{.*(?:,|\.\.).*\}|(?<![^=:])~/s.exec(bare);
    return expansion ? refuse(expansion[0]) : parts;
  }

  /** Reads the rest of a text in double quotes, or all of a here-document. */
  #quoted(isDocument) {
    const [plain, escape] = isDocument
      ? [/[^\\$`]+/y, /\\([\\$`])/y]
      : [/[^"\\$`]+/y, /\\([\\$`"])/y];
    const parts = [];
    while (isDocument ? this.#next !== undefined : !this.#take(/"/y)) {
      if (this.#next === undefined) incomplete();
      if (this.#take(/\\\n/y)) continue;
      const text = this.#take(plain)?.[0] ?? this.#take(escape)?.[1] ?? this.#take(/\\/y)?.[0];
      parts.push(text ? literal(text) : { ...this.#expansion(), isQuoted: true });
    }
    return parts;
  }

  #expansion() {
    const variable = this.#take(VARIABLE);
    if (variable && !this.text.startsWith("\\\n", this.#at))
      return { variable: variable[1] ?? variable[2] };
    const other = variable ?? this.#take(/`|\$(?:\(\(|\\\n|[{[\d@*#$-])/y);
    if (other) refuse(other[0].trim());
    if (this.#take(/\$(?!\()/y)) return { text: "$" };
    if (this.depth === MAX_DEPTH || this.#documents.length) refuse("$(");
    const inner = new Parser(this.text, this.depth + 1);
    inner.#at = this.#at + "$(".length;
    const list = inner.list(true);
    if (inner.#documents.length) refuse("<<");
    this.#at = inner.#at;
    return { list };
  }
}

const literal = (text) => ({ text, isQuoted: true });
