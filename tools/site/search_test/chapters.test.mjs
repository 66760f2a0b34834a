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

const skip = Boolean(BOOK_QUERIES) && "an edition has no API reference";
test("a method has a result in the API reference, and its parameter has none", { skip }, () => {
  const titles = engine.search("node::Node::readIndex").api.map(({ record }) => record.title);
  assert.match(titles[0], /\bNode::readIndex$/);
  assert.ok(!titles.some((title) => title.includes("readIndex::")));
});
