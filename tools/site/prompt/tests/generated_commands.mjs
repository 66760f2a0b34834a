// Generates seeded lines for Bash and the page's shell, with wrong arguments among them. They name
// no address but $client_a, $peer_d and $peer_e, and never cost the cluster its quorum.
import { randomOf } from "./random.mjs";

const KEYS = [
  ...["a", "a", "b", "foo", "foo1", "foo/x", "''", "__proto__", "键", "'a b'", '"q\\"\'"'],
  ...["😀", "$'\\xff'", "$'t\\t\\x01\\xc2\\xa0'", "'<&>'", "9007199254740993"],
];
const NAMES = ["ann", "ann", "bob", "dev", "dev", "__proto__", "'é <b>'", "''", "123"];
const NUMBERS = ["0", "1", "2", "3", "5", "20", "0x10", "010", "-1", "9223372036854775807"];
const IDS = ["1", "7fffffffffffffff", "ffffffffffffffff", "0x1", "zz", "''"];
const MISTAKES = [
  ...["extra", "one two", "--nope", "-z", "---x", "--limit", "--limit=x", "--rev=1e3", "-w", "--"],
  ...["--prefix=maybe", "-w yaml", "--command-timeout=5", "--command-timeout=1d", "--__proto__"],
  ...["--rev=9223372036854775808", "--hex=false", "--debug", "-w protobuf", "-h"],
];
const VARIABLES = ["ETCDCTL_WRITE_OUT=json", "ETCDCTL_HEX=true", "ETCDCTL_API=3", "ETCDCTL_REV=1"];
const FORMATS = ["-w json", "-wjson", "--write-out=fields", "-w=fields", "--write-out table"];

function kinds({ pick, some, chance }) {
  const key = () => pick(KEYS);
  const name = () => pick(NAMES);
  const number = () => pick(NUMBERS);
  const lease = () => (chance(0.75) ? "$lease" : pick(IDS));
  const member = () => (chance(0.6) ? "$id_d" : pick(IDS));
  const url = (good) =>
    chance(0.6) ? good : pick(["x", "http://x", "x:1", "1.2:3", "http://x:1/y"]);
  const flags = (all, probability = 0.25) => some(all, probability).join(" ");
  const range = () => `${key()} ${pick(["", "", "--prefix", "--prefix", "--from-key", "z"])}`;
  const getFlags = () => [
    ...[`--rev=${number()}`, `--limit ${number()}`, "--keys-only", "--count-only", "--from-key"],
    ...[`--order=${pick(["descend", "ASCEND", "up"])}`, `--consistency=${pick(["s", "l", "x"])}`],
    ...[`--sort-by=${pick(["KEY", "modify", "CREATE", "VERSION", "size"])}`, "--print-value-only"],
    ...["min-mod", "max-mod", "min-create", "max-create"].map(
      (each) => `--${each}-rev=${number()}`,
    ),
  ];
  const comparison = () =>
    chance(0.85)
      ? `${pick(["mod", "c", "ver", "value"])}("${pick(["a", "键", "\\xff"])}") ${pick(["=", "!=", "<", ">"])} "${pick(["0", "2"])}"`
      : pick([
          'mod("a")="1"',
          "mod(a) = 1",
          "a",
          'size("a") = "1"',
          'mod("a") = "x"',
          'c("a") > 1',
        ]);
  const request = () =>
    chance(0.9)
      ? pick([
          'put b "x\\ny"',
          "put 键 1 --prev-kv",
          "get foo --prefix",
          "get a",
          "del foo1 --prev-kv",
        ])
      : pick(["put a", "get", "delete a", 'put a "\\q"', "get a --nope"]);
  const part = (line) =>
    `${some([line, line], 0.6)
      .map((each) => `${each()}\n`)
      .join("")}\n`;
  const put = () => `put ${key()} ${key()} ${flags(["--prev-kv", `--lease=${lease()}`])}`;
  const get = () => `get ${range()} ${flags(getFlags(), 0.1)}`;
  const txn = () =>
    `txn ${flags(["-i"])} <<<'${part(comparison)}${part(request)}${part(request).slice(0, chance(0.9) ? -1 : -2)}'`;
  const watch = () => `watch ${range()} --rev=${pick(["1", "30", "60"])} ${flags(["--prev-kv"])}`;
  return [
    ...[put, put, put, put, get, get, get, get, get, txn, txn, txn, watch],
    () =>
      `put ${key()} ${pick(["--ignore-value", "v --ignore-lease", "-- -1", "<<<'two\nlines'", "</dev/null"])}`,
    () => `del ${range()} --range ${flags(["--prev-kv"], 0.5)}`,
    () => pick([`compact ${pick(["2", "25", "99999", "x"])} ${flags(["--physical"])}`, "defrag"]),
    () => `lease grant ${pick(["9000", "9000", "20000", "1.5", "9000000001"])}`,
    () => `lease ${pick(["timetolive", "timetolive --keys", "revoke"])} ${lease()}`,
    () => `lease ${pick(["list", `keep-alive ${lease()}`, `keep-alive --once ${lease()}`])}`,
    () =>
      `member ${pick(["list", "list --consistency=s", `promote ${member()}`, `remove ${member()}`])}`,
    () =>
      `member ${pick([`add d --learner --peer-urls=${url("$peer_d")}`, `update ${member()} --peer-urls=${url("$peer_e")}`])}`,
    () =>
      `endpoint ${pick(["health", "status", "hashkv", "hash --rev=99999"])} ${flags(["--cluster"])}`,
    () =>
      pick(["alarm list", "alarm disarm", "auth status", `move-leader ${pick(["$id_a", ...IDS])}`]),
    () =>
      `user add ${pick([`${name()}:pw`, `${name()} --no-password`, `${name()} --interactive=false <<<pw`])}`,
    () => `user ${pick([`get ${name()}`, `get ${name()} --detail`, "list", `delete ${name()}`])}`,
    () => `user ${pick(["grant-role", "grant-role", "revoke-role"])} ${name()} ${name()}`,
    () =>
      `role ${pick([`add ${name()}`, `add ${name()}`, `get ${name()}`, "list", `delete ${name()}`])}`,
    () =>
      `role grant-permission ${name()} ${pick(["read", "WRITE", "readwrite", "all"])} ${range()}`,
    () => `role ${pick([`revoke-permission ${name()} ${range()}`, `get ${name()}`])}`,
    () =>
      pick(["", "gett a", "l", "lease", "member nope", "get", "put", "del", "lock", "user add"]),
  ];
}

/** Commands that succeed in this order. Chance alone would not show each in every format. */
const TOUR = [
  ...["put t 1 --lease $lease", "put t 2 --prev-kv --ignore-lease", "get t", "watch t --rev 1"],
  ...["lease timetolive $lease --keys", "lease keep-alive --once $lease", "lease list"],
  ...["del t --prev-kv", "lease revoke $lease", "member list", "move-leader $id_a", "auth status"],
  ...["endpoint health", "endpoint status", "endpoint hashkv", "alarm list", "alarm disarm"],
  ...["member add d --learner --peer-urls $peer_d", "member update $id_d --peer-urls $peer_e"],
  ...["member remove $id_d", "role add r", "role grant-permission r write t --prefix"],
  ...["user add u:p", "user grant-role u r", "user get u", "user get u --detail", "user list"],
  ...["role list", "user revoke-role u r", "role revoke-permission r t --prefix"],
  ...["user passwd u --interactive=false <<<q", "user delete u", "role delete r"],
];
const tour = (format) => [
  "etcdctl lease grant 9000",
  ...TOUR.map((words) => `etcdctl -w ${format} ${words}`),
];

/** Commands whose order matters. An election's lease has a short TTL, so `elect` comes last. */
const FINALE = [
  "auth enable",
  ...["user add root:pw", "user add cy:old", "role add cy", "user grant-role cy cy"],
  ...["role grant-permission cy readwrite foo --prefix", "del foo foo9", "put foo 1"],
  ...[
    ...["put taken/0 older", "lock taken --ttl 9000"],
    "lock m --ttl 9000",
    "lock m --ttl 9000 -- sh -c 'echo $ETCD_LOCK_REV'",
    "lock m --ttl 9000 false",
    "lock m --ttl 9000 -- grep hi <<<hi",
  ],
  ...["watch foo --rev 99999", "watch b a", "watch foo --", "watch -i <<<nope", "-h put k v"],
  ...[
    "auth enable",
    "get foo",
    "--user cy:old get foo",
    "--user cy:old get a",
    "--user cy:x get a",
  ],
  ...["--user cy:old watch a", "--user cy --password old user list", "endpoint health"],
  ...["--user root:pw user passwd cy --interactive=false <<<new", "--user cy:new put foo 2"],
  ...["--user root:pw user get root --detail", "--user root:pw auth disable"],
  ...[
    "elect e",
    "elect e p -l",
    "elect e p",
    "put e/0 q",
    "elect e p",
    "elect -l e",
    "--endpoints= get a",
  ],
];

export function generatedCommands(seed, count) {
  const random = randomOf(seed);
  const { pick, chance } = random;
  const all = kinds(random);
  const maybe = (probability, items) => (chance(probability) ? pick(items) : "");
  const line = () => {
    const before = [
      maybe(0.1, ["--endpoints=$client_a"]),
      maybe(0.5, FORMATS),
      maybe(0.12, ["--hex"]),
    ];
    return [maybe(0.04, VARIABLES), "etcdctl", ...before, pick(all)(), maybe(0.12, MISTAKES)];
  };
  const lines = Array.from({ length: count }, () => line().filter(Boolean).join(" "));
  const formats = ["simple", "json", "fields", "table", "json --hex", "fields --hex"];
  return [...formats.flatMap(tour), ...lines, ...FINALE.map((words) => `etcdctl ${words}`)];
}
