// The commands endpoint, defrag and alarm.
import { _ } from "../../../../drawing/language.js";
import { EXIT, fail, failAs, failure, lack } from "./errors.js";
import { integer, toggle } from "./flags.js";
import {
  fieldLines,
  formatSize,
  headerFields,
  memberField,
  tableLines,
  tabular,
} from "./formats.js";
import { formatDuration, hex, quote } from "./go.js";
import { keyRange } from "./kv.js";

const ALARMS = ["NONE", "NOSPACE", "CORRUPT"];
const STATUS_TITLES = [
  ...["ENDPOINT", "ID", "VERSION", "STORAGE VERSION", "DB SIZE", "IN USE", "PERCENTAGE NOT IN USE"],
  ...[
    "QUOTA",
    "IS LEADER",
    "IS LEARNER",
    "RAFT TERM",
    "RAFT INDEX",
    "RAFT APPLIED INDEX",
    "ERRORS",
  ],
  ...["DOWNGRADE TARGET VERSION", "DOWNGRADE ENABLED"],
];

async function endpointsOf(command) {
  await command.configure();
  const { cluster, endpoints } = command.flags;
  // Unlike the other commands, these take a space for a part of the address.
  if (!cluster && endpoints.some((each) => each !== each.trim()))
    lack(_("This page lacks spaces in the endpoints of this command. Remove them."));
  if (!cluster) return endpoints;
  const client = await command.connect().catch(failAs(EXIT.error));
  const reword = (why) => `failed to fetch endpoints from etcd cluster member list: ${why}`;
  const { members } = await client
    .call("/cluster/member/list", { linearizable: true }, command.deadline())
    .catch(failAs(EXIT.error, reword));
  return members.flatMap((member) => member.clientURLs ?? []);
}

/** Asks the endpoints in turn. Returns the [endpoint, response] pairs and the last Failure. */
async function askEach(command, path, request, what) {
  const outcome = { responses: [], error: null };
  for (const endpoint of await endpointsOf(command)) {
    const client = await command.connect([endpoint]);
    try {
      outcome.responses.push([endpoint, await client.call(path, request, command.deadline())]);
    } catch (error) {
      outcome.error = failure(error);
      command.process.warn(`Failed to get the ${what} of endpoint ${endpoint} (${error.message})`);
    }
  }
  return outcome;
}

/** Go writes an empty list as null. */
const orNull = (items) => (items.length ? items : null);

const statusRow = ([endpoint, status]) => [
  endpoint,
  hex(status.header.member_id),
  status.version,
  status.storageVersion ?? "",
  formatSize(status.dbSize),
  formatSize(status.dbSizeInUse),
  `${100n - ((status.dbSizeInUse ?? 0n) * 100n) / (status.dbSize ?? 1n)}%`,
  formatSize(status.dbSizeQuota),
  status.leader === status.header.member_id,
  status.isLearner ?? false,
  ...[status.raftTerm, status.raftIndex, status.raftAppliedIndex].map((number) => number ?? 0),
  (status.errors ?? []).join(", "),
  status.downgradeInfo?.targetVersion ?? "",
  status.downgradeInfo?.enabled ?? false,
];

const statusFields = ([endpoint, status], flags) => [
  ...headerFields(status, flags),
  ...fieldLines({
    Version: quote(status.version),
    StorageVersion: quote(status.storageVersion ?? ""),
    DBSize: status.dbSize,
    DBSizeInUse: status.dbSizeInUse,
    DBSizeQuota: status.dbSizeQuota,
    Leader: status.leader,
    IsLearner: status.isLearner ?? false,
    RaftIndex: status.raftIndex,
    RaftAppliedIndex: status.raftAppliedIndex,
    Errors: `[${(status.errors ?? []).join(" ")}]`,
    Endpoint: quote(endpoint),
    DowngradeTargetVersion: quote(status.downgradeInfo?.targetVersion ?? ""),
    DowngradeEnabled: status.downgradeInfo?.enabled ?? false,
  }),
  "",
];

async function status(command) {
  const { responses, error } = await askEach(command, "/maintenance/status", {}, "status");
  command.show(responses, {
    ...tabular(STATUS_TITLES, responses.map(statusRow)),
    fields: () => responses.flatMap((each) => statusFields(each, command.flags)),
    json: () => orNull(responses.map(([Endpoint, Status]) => ({ Endpoint, Status }))),
  });
  return error ? EXIT.error : 0;
}

async function hashkv(command) {
  const request = { revision: command.flags.rev };
  const { responses, error } = await askEach(command, "/maintenance/hashkv", request, "hash");
  const rows = responses.map(([endpoint, each]) => [
    endpoint,
    each.hash ?? 0,
    each.hash_revision ?? 0,
  ]);
  const fieldsOf = ([endpoint, each]) => [
    ...headerFields(each, command.flags),
    ...fieldLines({ Endpoint: quote(endpoint), Hash: each.hash, HashRevision: each.hash_revision }),
    "",
  ];
  command.show(responses, {
    ...tabular(["ENDPOINT", "HASH", "HASH REVISION"], rows),
    fields: () => responses.flatMap(fieldsOf),
    json: () => orNull(responses.map(([Endpoint, HashKV]) => ({ Endpoint, HashKV }))),
  });
  if (error) throw error;
}

/** An endpoint is healthy if it answers a linearizable read and has no alarm. */
async function healthOf(command, endpoint) {
  const client = await command.connect([endpoint]).catch(failure);
  if (client instanceof Error) return { endpoint, health: false, took: "", error: client.message };
  const [elapsed, deadline] = [command.stopwatch(), command.deadline()];
  const read = await client.call("/kv/range", keyRange("health"), deadline).catch(failure);
  const took = formatDuration(elapsed());
  const result = (error) => ({ endpoint, health: !error, took, error });
  if (read instanceof Error && !read.message.endsWith("permission denied"))
    return result(read.message);
  const listed = await client.call("/maintenance/alarm", {}, deadline).catch(failure);
  if (listed instanceof Error) return result("Unable to fetch the alarm list");
  const names = listed.alarms?.map(({ alarm }) => `${alarm} `).join("");
  return result(names && `Active Alarm(s): ${names}`);
}

async function health(command) {
  const endpoints = await endpointsOf(command);
  const results = []; // in the order of completion
  await Promise.all(endpoints.map(async (each) => results.push(await healthOf(command, each))));
  const rows = results.map(({ endpoint, health, took, error = "" }) => [
    endpoint,
    health,
    took,
    error,
  ]);
  if (command.isSimple) {
    const { print, warn } = command.process;
    for (const { endpoint, took, error } of results) {
      if (error) warn(`${endpoint} is unhealthy: failed to commit proposal: ${error}`);
      else print(`${endpoint} is healthy: successfully committed proposal: took = ${took}`);
    }
  } else {
    const fieldsOf = ([endpoint, Health, Took, Error]) =>
      fieldLines({ Endpoint: quote(endpoint), Health, Took, Error });
    command.show(orNull(results), {
      table: () => tableLines(["ENDPOINT", "HEALTH", "TOOK", "ERROR"], rows),
      fields: () => rows.flatMap((row) => [...fieldsOf(row), ""]),
    });
  }
  if (results.some(({ error }) => error)) fail("unhealthy cluster");
}

export const endpoint = {
  flags: { cluster: toggle() },
  commands: {
    health: { run: health },
    status: { run: status },
    hashkv: { flags: { rev: integer() }, run: hashkv },
  },
};

export const defrag = {
  flags: { cluster: toggle() },
  async run(command) {
    const { print, warn } = command.process;
    let exitStatus = 0;
    for (const endpoint of await endpointsOf(command)) {
      const client = await command.connect([endpoint]);
      const elapsed = command.stopwatch();
      const result = await client
        .call("/maintenance/defragment", {}, command.deadline())
        .catch(failure);
      const what = `etcd member[${endpoint}]. took ${formatDuration(elapsed())}`;
      if (result instanceof Error) {
        warn(`Failed to defragment ${what}. (${result.message})`);
        exitStatus = EXIT.error;
      } else {
        print(`Finished defragmenting ${what}`);
      }
    }
    return exitStatus;
  },
};

const ALARM_FORMATS = {
  simple: ({ alarms = [] }) =>
    alarms.map((each) => `memberID:${each.memberID} alarm:${each.alarm}`),
  fields: (response, flags) => [
    ...headerFields(response, flags),
    ...(response.alarms ?? []).flatMap(({ memberID, alarm }) => [
      ...fieldLines({ MemberID: memberField(memberID, flags), AlarmType: alarm }),
      "",
    ]),
  ],
  json: ({ header, alarms }) => ({
    header,
    alarms: alarms?.map((each) => ({ ...each, alarm: ALARMS.indexOf(each.alarm) })),
  }),
};

async function listAlarms(command) {
  command.expect(0, "alarm list command accepts no arguments");
  command.show(await command.call("/maintenance/alarm", {}), ALARM_FORMATS);
}

async function disarm(command) {
  command.expect(0, "alarm disarm command accepts no arguments");
  const deadline = command.deadline();
  const client = await command.connect();
  const call = async (request) =>
    (await client.call("/maintenance/alarm", request, deadline)).alarms ?? [];
  const alarms = [];
  for (const each of await call({}))
    alarms.push(...(await call({ ...each, action: "DEACTIVATE" })));
  command.show(alarms.length ? { alarms } : {}, ALARM_FORMATS);
}

export const alarm = { commands: { list: { run: listAlarms }, disarm: { run: disarm } } };
