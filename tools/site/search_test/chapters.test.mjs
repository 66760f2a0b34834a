// Requires the right page as the first result for 90 % of each set in queries.json. A query
// lists several chapters if each of them teaches the topic. BOOK_QUERIES names another file of
// queries, for a translated edition. To test any built site:
//
//   BOOK_SITE=build/site node tools/site/search_test/chapters.test.mjs
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { searchOf } from "./engine.mjs";

const REQUIRED_SHARE = 0.9;
const ANSWERED_SHARE = 0.65;
const { BOOK_QUERIES } = process.env;
const file = BOOK_QUERIES || new URL("queries.json", import.meta.url);
const sets = JSON.parse(readFileSync(file, "utf8"));
const engine = searchOf(process.env.BOOK_SITE ?? "build/site");

for (const [name, queries] of Object.entries(sets))
  test(`the right page comes first: ${name}`, (t) => {
    const misses = Object.entries(queries).flatMap(([query, wanted]) => {
      const first = engine.search(query).pages[0]?.record.url ?? "nothing";
      const right = [wanted]
        .flat()
        .some((slug) =>
          [`chapters/${slug}.html`, `docs/${slug}.html`, `${slug}.html`].includes(first),
        );
      return right ? [] : [`"${query}" finds ${first} instead of ${wanted}`];
    });
    const total = Object.keys(queries).length;
    for (const line of [`${total - misses.length} of ${total}`, ...misses]) t.diagnostic(line);
    assert.ok(total - misses.length >= REQUIRED_SHARE * total, misses.join("\n"));
  });

test("a question finds a section that answers it among the first three results", (t) => {
  const table = readFileSync(new URL("questions.tsv", import.meta.url), "utf8");
  const rows = table.trim().split("\n").slice(1);
  const misses = rows.flatMap((row) => {
    const [english, chinese, places] = row.split("\t");
    const query = BOOK_QUERIES ? chinese : english;
    const isAnswer = ({ record, anchor = "" }) =>
      places.split(" ").includes(`${record.url}#${anchor}`);
    return engine.search(query).pages.slice(0, 3).some(isAnswer) ? [] : [query];
  });
  const answered = rows.length - misses.length;
  for (const line of [`${answered} of ${rows.length}`, ...misses]) t.diagnostic(line);
  assert.ok(answered >= ANSWERED_SHARE * rows.length, misses.join("\n"));
});

const { records } = globalThis.SEARCH_INDEX;
const functionPages = records.filter((record) => record.isFunction);

test("a function page is first for its title, and for the words before the title's colon", () => {
  assert.ok(functionPages.length);
  const overview = records.find(({ url }) => url === "docs/functions/index.html");
  for (const { title, url } of [overview, ...functionPages])
    for (const query of [title, title.split(/: |：/)[0]].filter((text) => text.includes(" ")))
      assert.equal(engine.search(query).pages[0].record.url, url, query);
});

test("a function's name finds its page first, alone and among other words", () => {
  for (const { title, url } of functionPages) {
    const [name] = /^[\w.]+/.exec(title);
    const [short, receiver] = name.split(".").reverse();
    // An ordinary word, such as "apply", may be the subject of a chapter.
    const queries = (/[a-z][A-Z]/.test(short) ? [name, short] : [name]).flatMap((each) => [
      ...[each, `etcd ${each}`, `func ${each}`, `what does ${each} do?`],
      ...[`${each} 源码解析`, `etcd ${each}源码分析`, `${each} 函数的作用`],
    ]);
    if (receiver) queries.push(`${receiver} ${short}`, `(*${receiver}).${short}.func1()`);
    for (const query of queries) assert.equal(engine.search(query).pages[0].record.url, url, query);
  }
});

test("an exercise is first for its title, unless the title is a term of the book", () => {
  const exercises = records
    .flatMap(({ sections = [] }) => sections)
    .filter(({ anchor }) => anchor?.startsWith("exercise-"));
  assert.ok(exercises.some(({ anchor }) => anchor === "exercise-two-timeouts"));
  const { spaced, tokens } = globalThis.SearchWords;
  for (const { heading } of exercises) {
    const found = engine.search(heading).pages.slice(0, 2);
    const first = engine.terms.has(spaced(tokens(heading))) ? found : found.slice(0, 1);
    assert.ok(
      first.some((hit) => hit.heading === heading),
      heading,
    );
  }
});

const skip = Boolean(BOOK_QUERIES) && "an edition has no API reference";
test("a method has a result in the API reference, and its parameter has none", { skip }, () => {
  const titles = engine.search("node::Node::readIndex").api.map(({ record }) => record.title);
  assert.match(titles[0], /\bNode::readIndex$/);
  assert.ok(!titles.some((title) => title.includes("readIndex::")));
});
