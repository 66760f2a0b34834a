// A pasted line leads to its entry in Symptoms. All lines and their values are made up.
import assert from "node:assert/strict";
import test from "node:test";
import { SiteSearch, searchOf } from "./engine.mjs";

const json = (fields) =>
  JSON.stringify({ level: "warn", ts: "2026-03-01T10:00:00.1Z", caller: "a/b.go:68", ...fields });
const RETRY = "retrying of unary invoker failed";
const STACK = "go.etcd.io/raft/v3.(*raftLog).commitTo(0xc0001a2000)\n\tlog.go:324 +0x131\n";
const FORMS = {
  alone: (text) => text,
  JSON: (msg) => json({ msg, "remote-peer-id": "a1b2c3d4e5f60718" }),
  journal: (msg) => `Mar 01 10:00:00 host etcd[812]: ${json({ msg })}`,
  container: (msg) => `2026-03-01T10:00:00.1Z stderr F ${json({ msg })}`,
  "JSON in JSON": (msg) => JSON.stringify({ log: `${json({ msg })}\n`, stream: "stderr" }),
  "etcd 3.4": (text) => `2026-03-01 10:00:00.123456 W | etcdserver/api: ${text}`,
  "a client's error": (text) => json({ msg: RETRY, error: `rpc error: code = 2 desc = ${text}` }),
  "sorted fields": (error) => JSON.stringify({ error, level: "warn", msg: RETRY }),
  klog: (text) => `E0301 10:00:00.123456  1 status.go:71] "Unhandled" err=${JSON.stringify(text)}`,
  "a long stack trace": (text) => `panic: ${text}\n\ngoroutine 7 [running]:\n${STACK.repeat(200)}`,
  "several lines": (msg) => ["ready", msg, "closing"].map((one) => json({ msg: one })).join("\n"),
};

const entry = (name, ...messages) => ({
  place: `page#${name}`,
  audience: "operators",
  heading: `The title of ${name}`,
  text: "A cause.",
  messages: messages.map((message) => message.split(" … ")),
});
const page = (url, text) => ({
  url,
  kind: "chapter",
  title: "",
  sections: [{ heading: "", text }],
});
const engine = new SiteSearch({
  synonyms: [],
  records: [page("page", "peer"), page("prose", "The prober found an unknown fault in a peer.")],
  names: [
    { parts: ["key is not provided"], places: ["prose#key"] },
    { parts: ["no leader at term", "dropping votes"], places: ["prose#votes"] },
  ],
  symptoms: [
    entry("deadline", "context deadline exceeded", RETRY),
    entry("timed-out", "etcdserver: request timed out"),
    entry("prober", "prober detected unhealthy status", "check for peer … could not connect"),
    entry("expired", "x509: certificate has expired"),
    entry("directory", "cannot access data directory"),
    entry("denied", "etcdserver: permission denied"),
    entry("full", "etcdserver: mvcc: database space exceeded"),
    entry("dropped", "dropping proposal"),
    entry("limit", "would exceed the limit; dropping proposal"),
    entry("tocommit", "tocommit … is out of range … Was the raft log corrupted, or lost?"),
    entry("reads", "no leader at term … dropping reads"),
    entry("applied", "applied … is out of range"),
    entry("term", "received a MsgAppResp message with higher term"),
    { ...entry("reader", "the record is corrupt"), audience: "stage" },
  ],
});

function first(query) {
  const [hit] = engine.search(query).pages;
  return hit && `${hit.record.url}#${hit.anchor ?? ""}`;
}

const PROBER = "prober detected unhealthy status";
for (const [rule, query, wanted] of [
  ["a specific error", json({ msg: PROBER, error: "x509: certificate has expired" }), "expired"],
  ["an error in front", json({ error: "x509: certificate has expired", msg: PROBER }), "expired"],
  ["a specific msg", json({ msg: PROBER, error: "context deadline exceeded" }), "prober"],
  ["two generic texts", json({ msg: RETRY, error: "etcdserver: request timed out" }), "timed-out"],
  ["a last cause", "check for peer 7 could not connect: x509: certificate has expired", "expired"],
  ["etcd's message", json({ msg: PROBER, error: "the record is corrupt" }), "prober"],
  ["a longer message", "7 would exceed the limit; dropping proposal", "limit"],
  ["Linux's words", "cannot access data directory: mkdir /a: permission denied", "directory"],
  ["a missing prefix", "Error: database space exceeded", "full"],
  ["a truncated message", "panic: tocommit(12) is out of range [lastIn", "tocommit"],
  ["another message type", "7 received a MsgVote message with higher term", "term"],
  ["a hexadecimal ID", "8e9e05c52164694d a1b2c3d4e5f60718 is dropping proposal 7", "dropped"],
  ["an escape", String.raw`{"log":"failed:\ncannot access data directory"}`, "directory"],
])
  test(`${rule} finds the right entry`, () => assert.equal(first(query), `page#${wanted}`));

test("a result shows the entry's title and cause, and the line's other entries follow", () => {
  const { pages } = engine.search(json({ msg: PROBER, error: "context deadline exceeded" }));
  assert.deepEqual(
    pages.slice(0, 2).map(({ heading, passage, isTitle }) => [heading, passage, isTitle]),
    ["prober", "deadline"].map((name) => [`The title of ${name}`, "A cause.", true]),
  );
});

test("a server's error without an entry comes before the client's generic message", () =>
  assert.equal(first(json({ msg: RETRY, error: "etcdserver: key is not provided" })), "prose#key"));

test("a message of the index is not taken for an entry that begins like it", () =>
  assert.equal(first("7 no leader at term 3; dropping votes"), "prose#votes"));

test("a line without an entry searches the text, and its quotation marks ask for nothing", () =>
  assert.equal(first(json({ msg: "unknown prober fault", rtt: "0s" })), "prose#"));

test("words that several messages share, or that a question only mentions, find no entry", () => {
  for (const query of [
    "value 7 is out of range",
    "why is the prober dropping proposal number 1",
    "is etcd 3.5 dropping proposal bytes above 8589934592000 on 127.0.0.1:2379 too",
  ])
    assert.deepEqual(engine.exact.pasted.find(query), []);
});

test("a line of a Go file without a note finds the passages on that file", () => {
  const records = [page("other", "The peer."), page("file", "See v3_server.go:775.")];
  const search = new SiteSearch({ records, synonyms: [] });
  for (const query of ["v3_server.go:775", "v3_server.go:920", "what does v3_server.go:7 do"])
    assert.equal(search.search(query).pages[0]?.record.url, "file", query);
});

const built = searchOf(process.env.BOOK_SITE ?? "build/site");

for (const [name, form] of Object.entries(FORMS))
  test(`every message of the site's entries finds its entry: ${name}`, (t) => {
    const lines = globalThis.SEARCH_INDEX.symptoms.flatMap(({ place, messages }) =>
      messages.map((parts) => [parts.join(' 8e9e05c5 ("/a/b": [12, 3]) '), place]),
    );
    // Ranking the text would take minutes for all lines, and only adds results below the entries.
    const firstOf = (text) => built.exact.reordered(form(text), []).hits[0]?.section.source.place;
    const missed = lines.filter(([text, place]) => firstOf(text) !== place);
    t.diagnostic(`${lines.length - missed.length} of ${lines.length}`);
    assert.ok(lines.length > 0);
    assert.deepEqual(missed, []);
  });

for (const [line, name] of [
  [
    json({ msg: "failed to revoke lease", error: "auth: invalid auth token" }),
    "failed-to-revoke-lease",
  ],
  ['etcdserver: failed to revoke 4777 ("auth: invalid auth token")', "failed-to-revoke-lease"],
  [json({ msg: RETRY, error: "etcdserver: invalid auth token" }), "invalid-auth-token"],
  [
    "panic: detected disallowed v2 WAL for stage --v2-deprecation=write-only",
    "disallowed-v2-content",
  ],
  ["flag provided but not defined: -enable-v2", "flag-not-defined"],
  ["Error: expected sha256 [118 21 148], got [180 12 94]", "snapshot-hash-differs"],
  [
    json({ msg: "failed to purge snap db file", error: "open /a/member/snap: permission denied" }),
    "failed-to-purge",
  ],
  [
    json({ msg: "failed to create WAL", error: "unlinkat /a/wal: device or resource busy" }),
    "failed-to-create-wal",
  ],
  [
    json({
      msg: "conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))",
      "environment-variable": "ETCDCTL_ENDPOINTS",
    }),
    "conflicting-environment-variable",
  ],
])
  test(`${line} finds the site's entry`, () =>
    assert.equal(built.search(line).pages[0].anchor, `symptom-${name}`));
