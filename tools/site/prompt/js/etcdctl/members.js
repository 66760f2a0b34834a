// The commands member and move-leader.
import { _ } from "../../../../drawing/language.js";
import { EXIT, fail, lack } from "./errors.js";
import { string, toggle } from "./flags.js";
import { fieldLines, headerFields, memberField, tabular } from "./formats.js";
import { hex, parseInteger, quote } from "./go.js";
import { isSerializable } from "./kv.js";

const TITLES = ["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"];
const NO_URLS = "member peer urls not provided";

function memberId(command) {
  const [text] = command.expect(1, "member ID is not provided");
  const reword = (why) => `bad member ID arg (${why}), expecting ID in Hex`;
  return parseInteger(text, 16, { isSigned: false, status: EXIT.usage, reword });
}

/** Rejects a peer URL as etcd's client does before it sends a request. */
function checkUrl(url) {
  if (/^[\d.]+:\d+$/.test(url)) {
    fail(`parse ${quote(url)}: first path segment in URL cannot contain colon`);
  }
  const [, host, path] = /^https?:\/\/([\w.-]*(?::\d*)?)(\/[\w./-]*)?$/.exec(url) ?? [];
  if (host === undefined) {
    if (!/^([\w.-]*|(?!http|unix)[a-z][a-z\d.-]*:(\d+|\/\/[\w.-]+:\d+))$/.test(url)) {
      lack(_("This page lacks peer URLs that are not of the form http://HOST:PORT."));
    }
    fail(`URL scheme must be http, https, unix, or unixs: ${url}`);
  }
  if (!host.includes(":")) fail(`URL address does not have the form "host:port": ${url}`);
  if (path) fail(`URL must not contain a path: ${url}`);
}

async function callWithUrls(command, path, request) {
  const peerURLs = (command.flags["peer-urls"] || fail(NO_URLS, EXIT.usage)).split(",");
  const deadline = command.deadline();
  const client = await command.connect();
  peerURLs.forEach(checkUrl);
  return client.call(path, { ...request, peerURLs }, deadline);
}

/** With --hex, the JSON of the member commands has its IDs in hexadecimal. */
function json(response, flags) {
  if (!flags.hex) return response;
  const { header, member, members = [] } = response;
  const inHex = (each) => ({ ...each, ID: hex(each.ID) });
  return {
    header: { ...header, cluster_id: hex(header.cluster_id), member_id: hex(header.member_id) },
    member: member && inHex(member),
    members: members.map(inHex),
  };
}

function showChange(command, response, id, what) {
  const [member, cluster] = [id, response.header.cluster_id].map((each) => hex(each).padStart(16));
  command.show(response, { simple: () => [`Member ${member} ${what} cluster ${cluster}`], json });
}

async function add(command) {
  const { args, flags } = command;
  if (!args.length) fail("member name not provided", EXIT.usage);
  const hints = args
    .filter((arg) => /^http/i.test(arg))
    .map((url) => `did you mean --peer-urls=${url}`);
  const [name] = command.expect(1, ["too many arguments", ...hints].join(", "));
  const response = await callWithUrls(command, "/cluster/member/add", { isLearner: flags.learner });
  const { member: added, members } = response;
  showChange(command, response, added.ID, added.isLearner ? "added as learner to" : "added to");
  if (!command.isSimple) return;
  const peers = members.flatMap((each) =>
    each.peerURLs.map((url) => `${each.ID === added.ID ? name : (each.name ?? "")}=${url}`),
  );
  command.process.print(`
ETCD_NAME=${quote(name)}
ETCD_INITIAL_CLUSTER=${quote(peers.join())}
ETCD_INITIAL_ADVERTISE_PEER_URLS=${quote(flags["peer-urls"])}
ETCD_INITIAL_CLUSTER_STATE="existing"`);
}

async function update(command) {
  const ID = memberId(command);
  showChange(
    command,
    await callWithUrls(command, "/cluster/member/update", { ID }),
    ID,
    "updated in",
  );
}

const changeById = (path, what) => async (command) => {
  const ID = memberId(command);
  showChange(command, await command.call(`/cluster/member/${path}`, { ID }), ID, what);
};

async function list(command) {
  const linearizable = !isSerializable(command.flags.consistency, "l");
  const response = await command.call("/cluster/member/list", { linearizable });
  const empty = { name: "", peerURLs: [], clientURLs: [], isLearner: false };
  const members = (response.members ?? []).map((each) => ({ ...empty, ...each }));
  const rows = members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => {
    const status = name ? "started" : "unstarted";
    return [hex(ID), status, name, peerURLs.join(), clientURLs.join(), isLearner];
  });
  const fieldsOf = ({ ID, name, peerURLs, clientURLs, isLearner }) => [
    ...fieldLines({ ID: memberField(ID, command.flags), Name: quote(name) }),
    ...peerURLs.flatMap((url) => fieldLines({ PeerURL: quote(url) })),
    ...clientURLs.flatMap((url) => fieldLines({ ClientURL: quote(url) })),
    ...fieldLines({ IsLearner: isLearner }),
    "",
  ];
  const fields = () => [...headerFields(response, command.flags), ...members.flatMap(fieldsOf)];
  command.show(response, { ...tabular(TITLES, rows), fields, json });
}

export const member = {
  commands: {
    add: { usage: "NAME", flags: { "peer-urls": string(), learner: toggle() }, run: add },
    remove: { usage: "ID", run: changeById("remove", "removed from") },
    update: { usage: "ID", flags: { "peer-urls": string() }, run: update },
    promote: { usage: "ID", run: changeById("promote", "promoted in") },
    list: { flags: { consistency: string("l") }, run: list },
  },
};

export const moveLeader = {
  usage: "ID",
  async run(command) {
    const [text] = command.expect(1, "move-leader command needs 1 argument");
    const targetID = parseInteger(text, 16, { isSigned: false, status: EXIT.usage });
    const { endpoints } = await command.connect();
    const deadline = command.deadline();
    for (const endpoint of endpoints) {
      const client = await command.connect([endpoint]);
      const { header, leader } = await client.call("/maintenance/status", {}, deadline);
      if (header.member_id !== leader) continue;
      const response = await client.call(
        "/maintenance/transfer-leadership",
        { targetID },
        deadline,
      );
      const simple = () => [`Leadership transferred from ${hex(leader)} to ${hex(targetID)}`];
      return command.show(response, { simple });
    }
    fail(`no leader endpoint given at [${endpoints.join(" ")}]`, EXIT.usage);
  },
};
