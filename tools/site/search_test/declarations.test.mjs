// A declaration of etcd, as people paste it, finds its explanation or its source in a built site.
import assert from "node:assert/strict";
import test from "node:test";
import { firstByRule, searchOf } from "./engine.mjs";

const SAMPLE = 150; // declarations
const engine = searchOf(process.env.BOOK_SITE ?? "build/site");
const { all } = engine.exact.declarations;
const { SEARCH_INDEX, SEARCH_DECLARATIONS } = globalThis;

/** The address of the first result on the search page, without a quoted passage. */
function first(query) {
  const [hit] = Object.values(engine.search(query)).flat();
  return hit?.url ?? `${hit?.record.url}${hit?.anchor ? `#${hit.anchor}` : ""}`;
}

const declarationsOf = (query) => engine.exact.reordered(query, []).declarations;
const isOnPage = ({ explanation }) => explanation?.url.startsWith("docs/functions/");
const BACKEND = "go.etcd.io/etcd/server/v3/storage/backend";

for (const [query, title, path] of [
  ["newTxnResp", "txn.newTxnResp", "server/etcdserver/txn/txn.go"],
  ["newtxnresp", "txn.newTxnResp"],
  ["raft.Config", "raft.Config", "raft.go"],
  ["*raft.Config", "raft.Config"],
  ["tracker.Config", "tracker.Config"],
  ["tracker.Progress", "tracker.Progress", "tracker/progress.go"],
  ["go.etcd.io/raft/v3/tracker.Progress", "tracker.Progress"],
  ["(*batchTx).lock", "backend.batchTx.lock", "server/storage/backend/batch_tx.go"],
  ["(*batchTx).Lock", "backend.batchTx.Lock"],
  [`${BACKEND}.(*batchTx).lock(...)`, "backend.batchTx.lock"],
  [
    `${BACKEND}.(*batchTx).lock(0xc0, {0x5, 0x1}) /src/backend/batch_tx.go:7 +0x25`,
    "backend.batchTx.lock",
  ],
  [`created by ${BACKEND}.newBackend in goroutine 1`, "backend.newBackend"],
  [
    `#\t0x9a1\t${BACKEND}.(*backend).defrag.func1+0x1a\t/src/backend.go:7`,
    "backend.backend.defrag",
  ],
  ["etcdserver.(*raftNode).start.func1()", "etcdserver.raftNode.start"],
  ["go.etcd.io/raft/v3.(*raft).Step-fm", "raft.raft.Step"],
  ["go.etcd.io/etcd/client/v3.(*watchGRPCStream).run", "clientv3.watchGRPCStream.run"],
  ["clientv3.Config", "clientv3.Config", "client/v3/config.go"],
  ["func (l *raftLog) maybeAppend(a logSlice, committed uint64) {", "raft.raftLog.maybeAppend"],
  ["type unstable struct {", "raft.unstable"],
  ["r.raftLog.maybeAppend(a, m.Commit)", "raft.raftLog.maybeAppend"],
  ["what does newTxnResp do?", "txn.newTxnResp"],
  ["newTxnResp 源码解析", "txn.newTxnResp"],
])
  test(`${query} finds ${title} first`, () => {
    const [best] = declarationsOf(query);
    assert.equal(best.title, title);
    assert.ok(best.location.startsWith(path ?? ""), best.location);
    assert.equal(first(query), best.url);
  });

test("a declaration is first for its package and name", () => {
  const step = Math.ceil(all.length / SAMPLE);
  for (const { file, name } of all.filter((_one, at) => at % step === 0)) {
    const query = `go.etcd.io/${file.folder}.${name}`;
    const [best] = declarationsOf(query);
    assert.equal(best.title, `${file.package}.${name}`);
    assert.equal(firstByRule(engine, query), best.url, query);
  }
});

test("each function, type and field on a function page finds its heading there", () => {
  const explained = all.filter(isOnPage);
  assert.ok(explained.length);
  for (const { file, name, kind, explanation } of explained) {
    const queries = [`${file.package}.${name}`];
    if (kind === "method") queries.push(`${file.package}.(*${name.replace(".", ").")}.func1()`);
    for (const query of queries) assert.equal(firstByRule(engine, query), explanation.url, query);
  }
});

test("the name of a function or type with a page finds that page among other words", () => {
  const explained = all.filter((one) => isOnPage(one) && /^(function|method|type)$/.test(one.kind));
  for (const { name, kind, spelling, explanation } of explained) {
    const short = name.split(".").at(-1);
    const isCode = /[a-z][A-Z]/.test(short);
    const isUnique = explained.filter((one) => one.spelling === spelling).length === 1;
    const queries = [name, ...(isCode ? [short] : [])]
      .filter((each) => isUnique || each.includes("."))
      .flatMap((each) => {
        const forSource = [`${each} 源码解析`, `etcd ${each}源码分析`, `${each} source code`];
        // A chapter stays first for its term, such as Ready, and for an ordinary word.
        const mayBeTopic = kind === "type" ? engine.exact.isTerm(each) : !/.[A-Z.]/.test(each);
        const plain = [each, `etcd ${each}`, `what does ${each} do?`];
        return mayBeTopic || (kind === "type" && !isCode) ? forSource : [...forSource, ...plain];
      });
    if (kind === "method" && /[a-z][A-Z]/.test(name)) queries.push(name.replace(".", " "));
    for (const query of queries) assert.equal(firstByRule(engine, query), explanation.url, query);
  }
});

test("without a heading, a declaration opens in the pane, or without the pane on GitHub", () => {
  const urlWith = (pane) =>
    new globalThis.DeclarationSearch({ ...SEARCH_DECLARATIONS, pane }).named({
      parts: ["backend", "newBatchTxBuffered"],
    }).matches[0].url;
  const file = "server/storage/backend/batch_tx.go";
  assert.match(urlWith("index.html"), new RegExp(`^index.html\\?etcd=${file}:\\d+-\\d+$`));
  assert.match(urlWith(""), new RegExp(`^https://github.com/.*/v3[^/]+/${file}#L\\d+-L\\d+$`));
});

test("a line of a file finds the declaration that contains it", () => {
  const { first: line } = all.find(({ name }) => name === "batchTx.lock");
  const folder = "go.etcd.io/etcd/server/v3@v3.5.9/storage/backend";
  for (const query of [`batch_tx.go:${line}`, `\t${folder}/batch_tx.go:${line} +0x25`]) {
    const [best] = engine.search(query).declarations;
    assert.equal(best.title, "backend.batchTx.lock");
    assert.equal(best.location, `server/storage/backend/batch_tx.go:${line}`);
  }
  assert.deepEqual(engine.search("batch_tx.go:99999").declarations, []);
  assert.deepEqual(engine.search(`{"caller":"batch_tx.go:${line}","msg":"x"}`).declarations, []);
});

test("a line of a function with a page finds that page", () => {
  const { last, explanation } = all.find(({ name }) => name === "stepLeader");
  assert.ok(first(`raft.go:${last}`).startsWith(explanation.url));
});

test("a term of a chapter loses its first result only to a function's own page", () => {
  const withoutDeclarations = {
    exact: Object.assign(Object.create(engine.exact), {
      declarations: new globalThis.DeclarationSearch(),
    }),
  };
  const chapters = SEARCH_INDEX.records.filter(({ kind }) => kind === "chapter");
  const terms = chapters.flatMap((chapter) => chapter.terms).filter((term) => /^\w+$/.test(term));
  for (const term of new Set([...terms, "etcd Ready", "what is PreVote", "Member", "sync.Mutex"])) {
    const [best] = declarationsOf(term);
    if (best && !(isOnPage(best) && /^(function|method)$/.test(best.kind)))
      assert.equal(firstByRule(engine, term), firstByRule(withoutDeclarations, term), term);
  }
  assert.match(first("lease"), /^chapters\/leases\./);
  assert.match(first("Txn"), /^chapters\//);
  assert.match(first("Ready"), /^chapters\/ready\./);
  assert.equal(engine.search("Ready").declarations[0].title, "raft.Ready");
});

test("a panic finds its message, and not its first frame", () => {
  const message =
    "tocommit(9) is out of range [lastIndex(4)]. Was the raft log corrupted, truncated, or lost?";
  const trace = "goroutine 7 [running]: go.etcd.io/raft/v3.(*raftLog).commitTo(0xc0, 0x9)";
  assert.match(first(`panic: ${message} ${trace}`), /#symptom-/);
});

test("a test of etcd finds the page that lists it", (t) => {
  if (!SEARCH_INDEX.records.some(({ url }) => url === "docs/reference/etcd-tests.html"))
    return t.skip("this edition does not have the lists");
  for (const name of ["TestLogMaybeAppend", "TestLeaderElection", "TestProgressLeader"]) {
    const [{ record, passage }] = engine.search(name).pages;
    assert.match(record.url, /^docs\/reference\/etcd-.*tests\.html$/);
    assert.match(passage, new RegExp(`\\b${name}\\b`));
  }
});
