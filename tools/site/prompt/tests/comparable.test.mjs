// The comparison with the real etcdctl must ignore the order of the members, and nothing else.
import assert from "node:assert/strict";
import { test } from "node:test";
import { comparable } from "./comparable.mjs";

const ID = "8e9e05c52164694d";
const FORMATS = {
  simple: (members) => members.map(([name, flag]) => `${ID}, started, ${name}, ${flag}`),
  table: (members) => members.map(([name, flag]) => `│ ${ID} │ started │ ${name} │ ${flag} │`),
  fields: (members) =>
    members.flatMap(([name, flag]) => [`"ID" : ${ID}`, `"Name" : ${name}`, `"Is" : ${flag}`, ""]),
  json: (members) => [JSON.stringify({ members: members.map(([name, is]) => ({ name, is })) })],
};

for (const [format, linesOf] of Object.entries(FORMATS)) {
  test(`members in the format ${format} are compared row by row`, () => {
    const shown = (...members) => comparable(linesOf(members), 0);
    const right = shown(["a", false], ["d", true]);
    assert.equal(shown(["d", true], ["a", false]), right);
    assert.notEqual(shown(["a", true], ["d", false]), right, "exchanged flags");
    assert.notEqual(shown([false, "a"], [true, "d"]), right, "swapped columns");
  });
}
