// Turns text into the tokens that search compares. Pages and queries go through the same steps, so
// "PreVote", "pre-vote" and "pre votes" all become the two tokens "pre" and "vot".
(() => {
  "use strict";

  // A number ends before its unit, so that "8GB" equals "8 GB".
  const PIECE = /[\u3400-\u9fff]+|\d+(?=(?:[KMGkmg]i?[Bb]|ms)\b)|[A-Za-z0-9]+/g;
  const HAN = /^[\u3400-\u9fff]/;
  // Splits "ReadIndex" and "HashKVRequest", but neither "gRPC" nor "TTLs".
  const CAMEL_CASE_PART = /^[a-z][A-Z]+(?![a-z])|[A-Z]+s?(?![a-z])\d*|[A-Z]?[a-z0-9]+/g;
  const STOP_WORDS = new Set(
    `a an and are as at be by can do does for from how i if in into is it its my of on or s that the
     their there this to vs was we what when where which who why will with you your`.split(/\s+/),
  );
  const HAN_STOP_WORDS =
    /为什么|什么时候|是什么|什么是|怎么办|怎么|怎样|如何|源码[解分]析|详解|原理|机制|[的了吗]/;

  /** Removes common English endings: "elects", "elected" and "election" all become "elect". */
  function stem(word) {
    if (word.length < 4) return word;
    return word
      .replace(/([^su])s$/, "$1")
      .replace(/(.{3})is(e|ed|ing|ation|able|ability)$/, "$1iz$2")
      .replace(/^(.{3,}?)(?:ability|able|ion|ing|ed|e)$/, "$1")
      .replace(/([^aeiouls])\1$/, "$1")
      .replace(/y$/, "i");
  }

  /** Chinese has no spaces between words, so each pair of adjacent characters is a token. */
  const pairs = (run) =>
    run.length < 3 ? [run] : Array.from(run.slice(1), (second, i) => run[i] + second);

  const cache = new Map();

  const hanRuns = (piece) => piece.split(HAN_STOP_WORDS).filter(Boolean);

  function tokensOfPiece(piece) {
    if (HAN.test(piece)) return hanRuns(piece).flatMap(pairs);
    if (!cache.has(piece)) {
      const parts = (piece.match(CAMEL_CASE_PART) ?? []).map((part) => part.toLowerCase());
      // A stop word inside a name stays, because "votedFor" is more specific than "voted".
      const kept = parts.filter((part) => parts.length > 1 || !STOP_WORDS.has(part));
      cache.set(piece, kept.map(stem));
    }
    return cache.get(piece);
  }

  const pieces = (text) => text.match(PIECE) ?? [];

  function tokens(text) {
    const all = [];
    for (const piece of pieces(text)) all.push(...tokensOfPiece(piece));
    // A Chinese text that has only stop words, such as the book's subtitle, keeps them.
    return all.length
      ? all
      : pieces(text)
          .filter((piece) => HAN.test(piece))
          .flatMap(pairs);
  }

  /** Maps each mixed-case name seen so far to its tokens: "readindex" to "read" and "index". */
  const compounds = () =>
    new Map(
      [...cache]
        .filter(([, parts]) => parts.length > 1)
        .map(([piece, parts]) => [stem(piece.toLowerCase()), parts]),
    );

  /** Tokens as one string in which a phrase can be counted. */
  const spaced = (list) => ` ${list.join(" ")} `;

  globalThis.SearchWords = { HAN, PIECE, compounds, hanRuns, pieces, spaced, stem, tokens };
})();
