// Reads the name of a Go declaration from a query, as people type or paste it: alone, in a short
// question, as the declaration's first line, or as a frame of a stack trace or a profile.
// Also reads a line of a file.
(() => {
  "use strict";

  const { PastedSearch } = globalThis;
  const FILE_LINE = /([\w.@/-]+\.go)(?: ?[:：] ?L?|#L|,? lines? | L?)(\d+)/;
  const FRAME_FILE = /^\s*\S+\.go:\d+ \+0x\w+\s*$/; // the second line of a frame
  const VERSION = /\/v\d+(@[^/]*)?(?=[/.])/g;
  const REPOSITORY = /^.*(blob\/[^/]+|\b(etcd|raft))\/|^\.?\//; // before a file's path
  const QUOTES = /[`"“”?？]|^\s*'|'\s*$/g;
  const SIGNATURE =
    /^(?:func (?:\((?:\w+ )?\*?(\w+)[^)]*\) ?)?(\w+)[([]|type (\w+) (?:struct|interface)\b)/;
  // A frame has etcd's import path or a pointer receiver. The path of a file is not a frame.
  const FRAME = /go\.etcd\.io\/[\w/-]+\.(?!go\b)[\w(]\S*|[\w./-]*\(\*\w+(?:\[[^\]]*\])?\)\.\w\S*/;
  // The compiler names a closure, a deferred call and a method value after their function.
  const GENERATED = /(\.(func|gowrap|deferwrap)\d|-fm\b|-range\d|\+0x).*/;
  const LOG_ENTRY = /\bmsg\\*"? ?[:=]/; // whose message matters more than its stack trace
  const FILLER = new RegExp(
    `^(${`etcd(['’]s)? go golang func function method type struct interface field const source code
      what how does do is works? the in of explain(ed)?`.replace(/\s+/g, "|")})$`,
  );
  const ABOUT_SOURCE = /\b(func|function|type|struct|source)\b|源代?码|函数|类型|结构体/;
  const HAN_FILLER =
    /源码|源代码|[解分]析|详解|阅读|函数|方法|类型|结构体|字段|实现|作用|是?[做干]?了?什么|[中的]/g;

  function wordsOf(text) {
    const [, receiver, ...names] = SIGNATURE.exec(text) ?? [];
    if (names.length) return [[receiver, ...names].filter(Boolean).join(".")];
    const all = (FRAME.exec(text)?.[0] ?? text)
      .replace(/\[[^\]]*\]/g, "")
      .replace(/\(\*?(\w+)\)\./, "$1.")
      .replace(/(\w)\([^)]*(\)|$)/g, "$1")
      .replace(GENERATED, "")
      .replace(HAN_FILLER, " ")
      .match(/\S+/g);
    return all?.length > 1 ? all.filter((word) => !FILLER.test(word.toLowerCase())) : (all ?? []);
  }

  /**
   * Returns null, or the name's `parts`, such as ["etcdserver", "raftNode", "start"], with the
   * `folder` of its import path. `isAlone` means that the query has no other word, `isPair` that
   * a space stood for the dot, and `asksForSource` that a word such as "func" came with the name.
   */
  function read(query) {
    const text = query.replace(QUOTES, "").trim();
    if (LOG_ENTRY.test(query)) return null;
    const words = wordsOf(text);
    const path = words.join(".").replace(VERSION, "");
    const [, folder = "", name] = /^[*&]?(?:([\w./-]+)\/)?(\w+(?:\.\w+)*)$/.exec(path) ?? [];
    if (!name || words.length > 2 || name.endsWith(".go")) return null;
    const parts = name.split(".");
    return {
      parts,
      folder: folder && `${folder}/${parts[0]}`,
      isAlone: !/[\s\p{Script=Han}]/u.test(text.replace(/\((?!\*?\w+\)\.).*/, "")),
      isPair: words.length === 2,
      isSignature: SIGNATURE.test(text),
      asksForSource: ABOUT_SOURCE.test(text),
    };
  }

  /**
   * Returns null, or the `line` in "raft.go:775" with `isFile(path)`, which several paths may
   * satisfy. A pasted log counts as null, because it has the lines of another release.
   */
  function lineIn(query) {
    const [, typed, line] = FILE_LINE.exec(query) ?? [];
    if (!typed || (PastedSearch.gist(query) !== query && !FRAME_FILE.test(query))) return null;
    const file = typed.replace(VERSION, "").replace(REPOSITORY, "");
    const isFile = (path) => `/${path.replace(VERSION, "")}`.endsWith(`/${file}`);
    return { line: Number(line), isFile };
  }

  /** A name such as `stepLeader` may be typed in any case, but "watch" does not mean `Watch`. */
  const isSame = (name, typed) =>
    name === typed || (/[a-z][A-Z]/.test(name) && name.toLowerCase() === typed.toLowerCase());

  globalThis.GoName = { read, lineIn, isSame };
})();
