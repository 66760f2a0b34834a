// Runs the tests of chapters' packs as a page does, for tools/book/checks/listing_runs.py.
//
//   node listings.mjs REQUEST.json RESULTS.json
//
// The request is {place, native, runs}; world.mjs describes the first two. A run is {pack, files,
// bug, filter, repair}: the path of a pack, and optionally edited texts by path, a deliberate bug,
// and two options of runTests. Each result is that of runTests.
import { readFileSync, writeFileSync } from "node:fs";
import { unpack } from "../../js/compiler/archive.js";
import { runTests, textIn, withBug } from "../../js/listings/tests.js";
import { close } from "./chromium.mjs";
import { archive, builder, programOf } from "./world.mjs";

const BUSY_FACTOR = 10; // the factor by which a busy machine may exceed a time limit

/** Returns a Program whose time limit counts CPU time, so that other checks cannot make it late. */
function start(bytes) {
  const program = programOf(place, bytes);
  const run = program.run.bind(program);
  program.run = async (order, seconds) => {
    const before = process.cpuUsage();
    const done = await run(order, seconds * BUSY_FACTOR);
    return process.cpuUsage(before).user > seconds * 1e6 ? { late: true } : done;
  };
  return program;
}

const [request, out] = process.argv.slice(2);
const { place, native, runs } = JSON.parse(readFileSync(request, "utf8"));
const made = await builder(place, native);
const results = [];
try {
  for (const { pack: path, files = {}, bug, filter, repair } of runs) {
    const pack = unpack(archive(path));
    if (bug) files[bug.file] = withBug(textIn(pack, bug.file), bug);
    const built = await made.build(pack, files);
    results.push(await runTests(pack, built, { start, filter, repair, first: bug?.test }));
  }
} finally {
  made.tools.close?.();
  await close();
}
writeFileSync(out, JSON.stringify(results));
