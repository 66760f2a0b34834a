// An exact name or a pasted log line leads to the section that the index of etcd names.
import assert from "node:assert/strict";
import test from "node:test";
import { SiteSearch, searchOf } from "./engine.mjs";

const page = (url, title, text) => ({
  url,
  kind: "chapter",
  title,
  sections: [{ heading: "", text }],
});
const note = (first, last, url) => ({ name: "raft.hup", first, last, section: url && { url } });
const notes = {
  "server/etcdserver/raft.go": [note(400, 800, "watch#server")],
  "raft.go": [
    ...[note(770, 779, "exact#commit"), note(780, 799, null), note(833, 847, "exact#ack")],
    { ...note(1275, 1300, "exact#ack"), page: { url: "watch#branch" } },
  ],
};
const index = {
  synonyms: [],
  records: [
    page("wordy", "Leaders", "become leader, snapshot count, failed heartbeat. ".repeat(9)),
    page("watch", "Watch: following changes", "watch"),
    page("exact", "Elections", "vote"),
  ],
  names: [
    { names: ["raft.becomeLeader", "becomeLeader"], places: ["exact#function"] },
    { names: ["watchServer.Watch", "Watch"], places: ["exact#method"] },
    { names: ["--watch"], places: ["exact#option"] },
    { names: ["--snapshot-count"], places: ["exact#flag"] },
    { names: ["etcd_disk_fsync_seconds"], places: ["exact#metric"] },
    { parts: ["leader failed to send out heartbeat on time"], places: ["exact#late"] },
    { parts: ["no leader at term", "dropping proposal"], places: ["exact#dropped"] },
    { parts: ["no leader"], places: ["exact#short"] },
  ],
};
const engine = new SiteSearch(index, notes);

function first(query, search = engine) {
  const [hit] = search.search(query).pages;
  return hit.anchor ? `${hit.record.url}#${hit.anchor}` : hit.record.url;
}

for (const [query, wanted] of [
  ["becomeLeader", "exact#function"],
  [" `becomeleader()` ", "exact#function"],
  ["go.etcd.io/raft/v3.(*raft).becomeLeader(0xc0001a2000)", "exact#function"],
  ["watchServer.Watch", "exact#method"],
  ["--snapshot-count=10000", "exact#flag"],
  ["snapshot-count", "exact#flag"],
  ["ETCD_SNAPSHOT_COUNT", "exact#flag"],
  ['etcd_disk_fsync_seconds_bucket{le="0.1"} 7', "exact#metric"],
  ["leader failed to send out heartbeat", "exact#late"],
  [
    '{"level":"warn","caller":"etcdserver/raft.go:416","msg":"leader failed to send out ' +
      'heartbeat on time; took too long","to":"8e9e05c52164694d"}',
    "exact#late",
  ],
  ["raft2024/01/02 INFO: 8e9e no leader at term 7; dropping proposal", "exact#dropped"],
  [
    '{"msg":"leader failed to send out heartbeat on time","error":"etcdserver: no leader"}',
    "exact#short",
  ],
  ['{"msg":"no leader","error":"leader failed to send out heartbeat on time"}', "exact#short"],
  ["raft.go:770", "exact#commit"],
  ["raft.go:847", "exact#ack"],
  ["raft.go:1300", "watch#branch"],
  ["raft.go:780", "watch#server"],
  ["etcdserver/raft.go:775", "watch#server"],
  ["what does `raft.go:775-779` do?", "exact#commit"],
  ["raft.go line 834", "exact#ack"],
  ["raft.go：834", "exact#ack"],
  ["go.etcd.io/raft/v3@v3.6.0/raft.go:834", "exact#ack"],
  ["https://github.com/etcd-io/raft/blob/main/raft.go#L834", "exact#ack"],
  ["snapshot count raft.go:848", "wordy"],
  ["snapshot count draft.go:775", "wordy"],
  ['{"caller":"etcdserver/raft.go:416","msg":"snapshot count"}', "wordy"],
  ["--watch", "exact#option"],
  ["Watch", "watch"],
  ["become leader", "wordy"],
  ["why does a snapshot count when no leader failed", "wordy"],
  ["why does a snapshot count 5 when no leader failed", "wordy"],
])
  test(`${query} finds ${wanted}`, () => assert.equal(first(query), wanted));

test("a Chinese title finds its function page, although it consists of a term and stop words", () => {
  const own = (name, title) => ({ ...page(`docs/functions/${name}`, title, ""), kind: "doc" });
  const records = [
    { ...page("chapter", "复制", "stepLeader 源码解析"), terms: ["stepLeader", "源码解析"] },
    own("index", "etcd 源码解析：逐个函数阅读"),
    own("step", "stepLeader 源码解析：Leader 如何处理消息"),
  ];
  const chinese = new SiteSearch({ synonyms: [], records });
  assert.equal(first("stepLeader 源码解析", chinese), "docs/functions/step");
  assert.equal(first("源码解析", chinese), "docs/functions/index");
});

const site = process.env.BOOK_SITE ?? "build/site";
const built = searchOf(site);

for (const query of ["becomeLeader", "--snapshot-count"])
  test(`the site's search leads from ${query} to a section that explains it`, () => {
    const [{ record, anchor }] = built.search(query).pages;
    assert.ok(record.sections.find((section) => section.anchor === anchor).text.includes(query));
    assert.doesNotMatch(anchor, /^(exercises|self-check|references)$/);
  });

test("the index of etcd leads a message to its entry in Symptoms", () =>
  assert.equal(
    built.exact.names.places("requested lease not found")[0],
    "chapters/leases.html#symptom-lease-not-found",
  ));

test("the site's search finds 98 % of the index's entries in one of their sections", (t) => {
  const { names } = globalThis.SEARCH_INDEX;
  const missed = names.filter(({ names: spellings, parts, places }) => {
    const query = spellings?.reduce((a, b) => (b.length > a.length ? b : a)) ?? parts.join(" 7 ");
    return !built.exact.names.places(query).includes(places[0]);
  });
  t.diagnostic(`${names.length - missed.length} of ${names.length}`);
  assert.ok(names.length > 1000 && missed.length < 0.02 * names.length, JSON.stringify(missed));
});

test("a flag that chapters mention in passing, or never, leads to its description", () => {
  const described = /^(docs.reference.(flags|tls)|chapters.elections).html#.|#step-.*heartbeat/;
  for (const flag of ["--heartbeat-interval", "--peer-crl-file"])
    assert.match(first(flag, built), described);
});
