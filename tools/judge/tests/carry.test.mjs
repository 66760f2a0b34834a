// The reader's file on its way through three small steps.

import assert from "node:assert/strict";
import test from "node:test";
import { carried, missingBases, storedBase, suppliedSteps, updated } from "../carry.js";
import { CONFLICT, merged } from "../merge.js";
import { isBalanced } from "../steps.js";

const MARKER = "// TODO, step 2: extend this function.";
const member = (name, body) => `  void ${name}() {\n    ${body}\n  }`;
const steps = ["a", "b", "c"].map((id, i) => ({
  id,
  number: i + 1,
  section: `\n${member(id, "// TODO")}\n`,
  functions: { [id]: member(id, `book_${id}();`), ...(i === 1 && { a: member("a", "more();") }) },
  markers: i === 1 ? { a: MARKER } : {},
}));
const TUTORIAL = { empty: "struct Raft {\n};\n", steps };

/** The files of a reader who has written each step's new function. */
function written(count, state = "passed") {
  const saved = {};
  for (const { id, number } of steps.slice(0, count)) {
    const { text } = carried(TUTORIAL, number, saved);
    saved[id] = { text: text.replace("// TODO\n", `my_${id}();\n`), base: storedBase(text), state };
  }
  return saved;
}

const edit = (file, from, to) => (file.text = file.text.replace(from, to));

test("a step marks the functions that it extends, and the next step removes the marks", () => {
  const { b, c } = written(3);
  assert.ok(b.text.includes(member("a", `${MARKER}\n    my_a();`)));
  assert.ok(c.text.includes(member("a", "my_a();")));
});

test("a marker does not comment out a function on one line", () => {
  const { text } = carried(TUTORIAL, 2, { a: { text: "struct Raft { void a() { f(); } };" } });
  assert.ok(text.includes(`${MARKER}\n    f(); }`));
});

test("the book fills a skipped step, and the empty functions of a started step", () => {
  const text = `// mine\n${carried(TUTORIAL, 1, {}).text}`;
  for (const number of [2, 3])
    assert.equal(
      carried(TUTORIAL, number, { a: { text } }).text,
      `// mine\n${carried(TUTORIAL, number, {}).text}`,
    );
});

test("the book extends an untouched function only if its step has not passed", () => {
  assert.deepEqual(carried(TUTORIAL, 3, written(2, "started")).filled, ["a"]);
  assert.deepEqual(carried(TUTORIAL, 3, written(2)).filled, []);
});

test("a fix reaches every later step, in any order, and is offered once", () => {
  const saved = written(3);
  const expected = saved.c.text.replace("my_a", "fixed");
  edit(saved.a, "my_a", "fixed");
  saved.c = updated(TUTORIAL, 3, saved);
  assert.equal(saved.c.text, expected);
  saved.b = updated(TUTORIAL, 2, saved);
  assert.ok(saved.b.isChanged && !updated(TUTORIAL, 3, saved).isChanged);
});

test("a fix that the later step already has is not offered, and is not undone", () => {
  const saved = written(2);
  for (const file of [saved.b, saved.a]) {
    edit(file, "my_a", "fixed");
    assert.ok(!updated(TUTORIAL, 2, saved).isChanged);
  }
});

test("if both steps changed a line, both versions are kept", () => {
  const saved = written(2);
  edit(saved.a, "my_a", "earlier");
  edit(saved.b, "my_a", "later");
  const { text, hasConflicts } = updated(TUTORIAL, 2, saved);
  assert.ok(hasConflicts && text.includes(CONFLICT));
  assert.match(text, /\/\/ \+ +earlier\(\);\n +later\(\);/);
});

test("a conflict never leaves half a block", () => {
  const saved = written(2);
  edit(saved.a, "my_a();", "if (x) {\nmy_a();\n}");
  edit(saved.b, "my_a();", "my_a();\nlater();");
  assert.ok(isBalanced(updated(TUTORIAL, 2, saved).text));
});

test("files without a base stay as they are, and later changes are noticed", () => {
  const saved = written(3);
  for (const file of Object.values(saved)) delete file.base;
  edit(saved.c, "my_b", "improved");
  for (const [id, base] of Object.entries(missingBases(TUTORIAL, saved))) saved[id].base = base;
  assert.equal(updated(TUTORIAL, 3, saved).text, saved.c.text);
  edit(saved.a, "my_a", "fixed");
  assert.match(updated(TUTORIAL, 3, saved).text, /fixed.*improved/s);
});

test("a merge loses no new line of either side, and keeps the reader's lines as code", () => {
  const base = ["a", "b", "c"];
  const edits = [(x) => [x], () => [], (x, n) => [n], (x, n) => [n, x], (x, n) => [x, n]];
  const versions = (side) =>
    Array.from({ length: 5 ** 3 }, (_, code) =>
      base.flatMap((line, i) => edits[Math.floor(code / 5 ** i) % 5](line, side + i)),
    );
  const only = (side, lines) => lines.filter((line) => line.startsWith(side));
  for (const own of versions("own"))
    for (const other of versions("other")) {
      const text = merged(...[base, other, own].map((lines) => lines.join("\n")));
      assert.deepEqual(only("own", text.split("\n")), only("own", own));
      for (const line of only("other", other)) assert.ok(text.includes(line), `${own} / ${other}`);
    }
});

test("the book has supplied the skipped steps, but none that the reader wrote", () => {
  const supplied = (saved) => {
    const text = carried(TUTORIAL, 3, saved).text.replace("// TODO\n", "my_c();\n");
    return suppliedSteps(TUTORIAL, { ...saved, c: { state: "shown" } }, text);
  };
  assert.deepEqual(supplied({}), [1, 2]);
  assert.deepEqual(supplied(written(1)), [2]);
  assert.deepEqual(supplied(written(2)), []);
  const unchecked = written(2, "started");
  edit(unchecked.b, "my_a();", "my_a(); my_more();");
  assert.deepEqual(supplied(unchecked), []);
});
