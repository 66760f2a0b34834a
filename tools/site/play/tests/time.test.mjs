// Tests simulated time in a scene, whose effects are ordinary directives of the reader's run.
import assert from "node:assert/strict";
import { test } from "node:test";
import { TIMEOUT } from "../js/moment.js";
import { Session } from "../js/session.js";
import { fragment, shared } from "../js/share.js";
import { TICK, Time } from "../js/time.js";
import { conversations, core, natively } from "./world.mjs";

const scene = (wanted) => conversations(false).find(([name]) => name === wanted)[1];
const begin = (name = "free_cluster") => {
  const session = new Session(core, scene(name));
  return { session, time: new Time(session) };
};
const end = (session, lines) => assert.equal(session.act(session.run.length, lines), "");
const leaders = ({ run }) =>
  [...run.now.nodes.values()].filter(({ state }) => state === "leader").map(({ id }) => id);

test("the leader crashes, another is elected within six seconds, and the first comes back", () => {
  const { session, time } = begin();
  time.pass(2000);
  end(session, ["crash 1"]);
  time.pass(6000);
  const [leader] = leaders(session);
  assert.ok(leader > 1);
  end(session, [`propose ${leader} x`, "restart 1"]);
  time.pass(3000);
  const { nodes } = session.run.now;
  assert.deepEqual(leaders(session), [leader]);
  assert.ok([...nodes.values()].every(({ commit }) => commit === nodes.get(leader).commit));
  const file = session.file();
  assert.deepEqual([natively(file).printed, natively(file).text], ["", file]);
});

test("a shared link replays the same run", () => {
  const { session, time } = begin("lost_vote");
  for (const line of ["crash 3", "propose 1 x", "partition 2", "restart 3", "heal"]) {
    time.pass(2500);
    end(session, [line]);
  }
  const other = new Session(core, scene("lost_vote"));
  assert.equal(other.restore(session.at, session.lines), "");
  assert.deepEqual(other.run.events, session.run.events);
  assert.deepEqual(other.run.now, session.run.now);
  assert.equal(other.file(), session.file());
});

test("ten minutes fit into a link", async () => {
  const { session, time } = begin();
  time.pass(10 * 60 * 1000);
  const { at, lines } = session;
  const link = await fragment({ scene: "free_cluster", at, lines });
  assert.ok(link.length < 2000, `${link.length} letters`);
  assert.deepEqual((await shared(link)).lines, lines);
});

test("while nothing happens but heartbeats, the picture does not grow", () => {
  const { session, time } = begin();
  time.pass(5000);
  const { length } = session.run;
  time.pass(60000);
  assert.equal(session.run.length, length);
});

test("a heartbeat that the reader drops is shown from where it was sent", () => {
  const { session, time } = begin();
  while (![...session.run.now.flight.values()].some(({ type }) => type === "MsgHeartbeat"))
    time.pass(50);
  const { length } = session.run;
  end(session, ["deliver-msgs drop=(2) type=MsgHeartbeat"]);
  const seen = session.run.events.slice(length).map(({ kind, to }) => `${kind} ${to}`);
  assert.deepEqual(seen, ["send 2", "drop 2"]);
});

test("undo reverts the reader's last action and the time since then", () => {
  const { session, time } = begin();
  end(session, ["crash 1"]);
  const before = session.lines;
  time.pass(3000);
  end(session, ["crash 2"]);
  time.pass(3000);
  session.undo();
  assert.equal(session.lines.at(-1).startsWith("~"), true);
  session.undo();
  assert.equal(session.own, false);
  assert.equal(before.length, 1);
});

test("each step changes the picture or ticks every clock", () => {
  const { session, time } = begin();
  end(session, ["crash 1"]);
  let steps = 0;
  for (; !leaders(session).length && steps < 40; steps += 1) time.step();
  assert.ok(steps > TIMEOUT.least && steps < 20, `${steps} steps to the next leader`);
});

test("every node campaigns within the election timeout that the page shows", () => {
  for (const name of ["free_cluster", "asks_first", "split_vote"]) {
    const { session, time } = begin(name);
    for (const line of ["crash 1", "restart 1", "partition 2", "heal", "crash 3"]) {
      end(session, [line]);
      for (let ms = 0; ms < 15000; ms += 50) {
        const { waited, nodes } = session.run.now;
        time.pass(50);
        for (const [id, node] of session.run.now.nodes) {
          const ticks = waited.get(id);
          if (nodes.get(id).state !== "follower" || !/candidate/.test(node.state)) continue;
          assert.ok(ticks + 1 >= TIMEOUT.least, `${name}: node ${id} asked after ${ticks + 1}`);
        }
        for (const [id, { state }] of session.run.now.nodes)
          if (state === "follower")
            assert.ok((session.run.now.waited.get(id) ?? 0) < TIMEOUT.most, `${name}: ${id} waits`);
      }
    }
  }
});

test("storage threads also run as time passes, except on a node that is down", () => {
  const { session, time } = begin("two_threads");
  const before = session.run.now.nodes.get(1);
  end(session, ["propose 1 x", "crash 2"]);
  assert.equal(time.pass(10 * TICK), "");
  const { nodes } = session.run.now;
  assert.ok(nodes.get(1).commit > before.commit && before.state === "leader");
  assert.equal(nodes.get(1).commit, nodes.get(3).commit);
});
