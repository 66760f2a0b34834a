// Records the calls of the page's etcdctl and of the real program in one notation: the name of the
// call, and for a transaction the number of its comparisons and the operations of each branch.
import { once } from "node:events";
import { connect, createServer } from "node:http2";

/** The gRPC methods whose route at the gateway has another name. */
const ROUTES = {
  ...{ Compact: "compaction", MoveLeader: "transfer-leadership" },
  ...{ AuthEnable: "enable", AuthDisable: "disable", AuthStatus: "status" },
  ...{ UserChangePassword: "userchangepw", UserGrantRole: "usergrant" },
  ...{ UserRevokeRole: "userrevoke", RoleGrantPermission: "rolegrant" },
  RoleRevokePermission: "rolerevoke",
};
const OPERATIONS = [undefined, "request_range", "request_put", "request_delete_range"]; // by field
const GRPC_PREFIX_BYTES = 5;
// The real client renews a lease on one stream, in a race with the command's other calls.
const RENEWAL = "leasekeepalive";

const described = (name, { compare = [], success = [], failure = [] }) =>
  name === "txn"
    ? `txn: ${compare.length} ? ${success.flatMap(Object.keys)} : ${failure.flatMap(Object.keys)}`
    : name;

/** Returns the fields of a protobuf message that consists only of messages, as [number, bytes]. */
function fieldsOf(bytes) {
  const fields = [];
  for (let at = 0; at < bytes.length;) {
    const number = bytes[at++] >> 3;
    let length = 0;
    for (let shift = 0, hasMore = true; hasMore; shift += 7) {
      length |= (bytes[at] & 0x7f) << shift;
      hasMore = bytes[at++] > 0x7f;
    }
    fields.push([number, bytes.subarray(at, (at += length))]);
  }
  return fields;
}

function transactionOf(bytes) {
  const fields = fieldsOf(bytes.subarray(GRPC_PREFIX_BYTES));
  const part = (wanted) => fields.filter(([number]) => number === wanted).map(([, each]) => each);
  const branch = (number) => part(number).map((each) => ({ [OPERATIONS[each[0] >> 3]]: {} }));
  return { compare: part(1), success: branch(2), failure: branch(3) };
}

/** Returns a list to which each call of the page's etcdctl is appended. */
export function recordPage(cluster) {
  const [calls, open] = [[], cluster.open.bind(cluster)];
  cluster.open = (member, path, request, options = {}) => {
    const name = path.replace(/^\/(kv|cluster|maintenance|auth)\b|\//g, "");
    const isOfShell = !("story" in options);
    if (!isOfShell && name !== RENEWAL) calls.push(described(name, request));
    return open(member, path, request, options);
  };
  return calls;
}

/** Starts a gRPC relay to `target` on a free local port. Returns {url, calls, close()}. */
export async function recordingRelay(target) {
  const [calls, upstream] = [[], connect(target)];
  const server = createServer().on("stream", (stream, headers) => {
    const method = headers[":path"].split("/").at(-1);
    const name = ROUTES[method] ?? method.toLowerCase();
    if (name === "txn") {
      const chunks = [];
      stream.on("data", (chunk) => chunks.push(chunk));
      stream.on("end", () => calls.push(described(name, transactionOf(Buffer.concat(chunks)))));
    } else if (name !== RENEWAL) calls.push(name);
    forward(stream, upstream.request(headers));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const close = () => [upstream, server].forEach((each) => each.close());
  return { url: `http://127.0.0.1:${server.address().port}`, calls, close };
}

function forward(stream, request) {
  let trailers;
  request.on("trailers", (received) => (trailers = received));
  request.on("response", (headers) => {
    if (stream.destroyed) return;
    const isOnlyStatus = "grpc-status" in headers;
    stream.respond(headers, { endStream: isOnlyStatus, waitForTrailers: !isOnlyStatus });
    if (!isOnlyStatus) request.pipe(stream);
  });
  stream.on("wantTrailers", () => stream.sendTrailers(trailers ?? {}));
  stream.on("close", () => request.destroy());
  // A client that exits resets its streams. Any other failure shows in the command's output.
  for (const each of [stream, request]) each.on("error", () => stream.destroy());
  stream.pipe(request);
}
