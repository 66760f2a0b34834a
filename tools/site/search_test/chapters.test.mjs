// Requires the right page as the first result for 90 % of each set in queries.json. A query
// lists several chapters if each of them teaches the topic. BOOK_QUERIES names another file of
// queries, for a translated edition. To test any built site:
//
//   BOOK_SITE=build/site node tools/site/search_test/chapters.test.mjs
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { firstByRule, searchOf } from "./engine.mjs";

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
      assert.equal(firstByRule(engine, query).split("#")[0], url, query);
});

test("an exercise is first for its title, unless the title is a term of the book", () => {
  const exercises = records
    .flatMap(({ sections = [] }) => sections)
    .filter(({ anchor }) => anchor?.startsWith("exercise-"));
  const { anchor, heading } = exercises.find((one) => one.anchor === "exercise-two-timeouts");
  assert.equal(engine.search(heading).pages[0].anchor, anchor);
  for (const { heading: title } of exercises.filter((one) => !engine.exact.isTerm(one.heading)))
    assert.match(firstByRule(engine, title), /#exercise-/, title);
});

const skip = Boolean(BOOK_QUERIES) && "an edition has no API reference";
test("a method has a result in the API reference, and its parameter has none", { skip }, () => {
  const titles = engine.search("node::Node::readIndex").api.map(({ record }) => record.title);
  assert.match(titles[0], /\bNode::readIndex$/);
  assert.ok(!titles.some((title) => title.includes("readIndex::")));
});
