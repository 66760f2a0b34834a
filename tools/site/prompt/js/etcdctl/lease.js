// The lease commands, and the renewal of a lease, which locks and elections use too.
import { fromBase64 } from "./bytes.js";
import { EXIT, fail, failAs, failure } from "./errors.js";
import { toggle } from "./flags.js";
import { fieldLines, headerFields, leaseField, quoteBytes } from "./formats.js";
import { hex, parseInteger } from "./go.js";

const RETRY_MS = 500;

function parseId(text) {
  const reword = (why) => `bad lease ID arg (${why}), expecting ID in Hex`;
  return parseInteger(text, 16, { status: EXIT.usage, reword });
}

const named = (id = 0n) => `lease ${hex(id, 16)}`;

const leaseFields = (response, flags) => [
  ...headerFields(response, flags),
  ...fieldLines({ ID: leaseField(response.ID, flags), TTL: response.TTL }),
];

/** Renews a lease at a third of its TTL. Returns when it is gone, or unrenewed for a whole TTL. */
export async function keepAlive(client, ID, onRenewed = () => {}) {
  const { context } = client;
  let deadline = context.clock.now + client.dialTimeout + 1000;
  while (context.clock.now < deadline) {
    const response = await client.call("/lease/keepalive", { ID }, deadline).catch(failure);
    if (response instanceof Error) {
      await context.sleep(RETRY_MS);
      continue;
    }
    if (!(response.TTL > 0)) return;
    onRenewed(response);
    const lifetime = Number(response.TTL) * 1000;
    deadline = context.clock.now + lifetime;
    await context.sleep(lifetime / 3);
  }
}

const grant = {
  usage: "SECONDS",
  async run(command) {
    const [text] = command.expect(1, "lease grant command needs TTL argument");
    const TTL = parseInteger(text, 10, { status: EXIT.usage, reword: (why) => `bad TTL (${why})` });
    const reword = (why) => `failed to grant lease (${why})`;
    command.show(await command.call("/lease/grant", { TTL }, reword), {
      simple: (response) => [`${named(response.ID)} granted with TTL(${response.TTL}s)`],
      fields: leaseFields,
      json: ({ header, ID, TTL }) => ({ ...header, ID, TTL, Error: "" }),
    });
  },
};

const revoke = {
  usage: "ID",
  async run(command) {
    const ID = parseId(command.expect(1, "lease revoke command needs 1 argument")[0]);
    const reword = (why) => `failed to revoke lease (${why})`;
    command.show(await command.call("/lease/revoke", { ID }, reword), {
      simple: () => [`${named(ID)} revoked`],
      fields: headerFields,
    });
  },
};

const timetolive = {
  usage: "ID",
  flags: { keys: toggle() },
  async run(command) {
    const [text] = command.expect(1, "lease timetolive command needs lease ID as argument");
    const client = await command.connect();
    const request = { ID: parseId(text), keys: command.flags.keys };
    const response = await client.call("/lease/timetolive", request).catch(failAs(EXIT.connection));
    const { header, ID = 0n, TTL = 0n, grantedTTL = 0n, keys } = response;
    const attached = request.keys
      ? `, attached keys([${(keys ?? []).map(fromBase64).join(" ")}])`
      : "";
    const state = `granted with TTL(${grantedTTL}s), remaining(${TTL}s)${attached}`;
    command.show(response, {
      simple: () => [`${named(ID)} ${TTL === -1n && !grantedTTL ? "already expired" : state}`],
      fields: () => [
        ...leaseFields(response, command.flags),
        ...fieldLines({ GrantedTTL: grantedTTL }),
        ...(keys ?? []).flatMap((key) => fieldLines({ Key: quoteBytes(key) })),
      ],
      json: () => ({ ...header, id: ID, ttl: TTL, "granted-ttl": grantedTTL, keys: keys ?? null }),
    });
  },
};

const list = {
  async run(command) {
    const client = await command.connect();
    const response = await client.call("/lease/leases", {}).catch(failAs(EXIT.connection));
    const ids = (response.leases ?? []).map((each) => each.ID);
    command.show(response, {
      simple: () => [`found ${ids.length} leases`, ...ids.map((id) => hex(id, 16))],
      fields: () => [
        ...headerFields(response, command.flags),
        ...ids.flatMap((id) => fieldLines({ ID: leaseField(id, command.flags) })),
      ],
      json: ({ header }) => ({ ...header, leases: ids.map((id) => ({ id })) }),
    });
  },
};

const RENEWAL = {
  simple: ({ ID, TTL }) => [`${named(ID)} keepalived with TTL(${TTL})`],
  fields: leaseFields,
  json: ({ header, ID, TTL }) => ({ ...header, ID, TTL }),
};

const renew = {
  usage: "ID",
  flags: { once: toggle() },
  async run(command) {
    const ID = parseId(command.expect(1, "lease keep-alive command needs lease ID as argument")[0]);
    const client = await command.connect();
    if (command.flags.once) {
      const response = await client.call("/lease/keepalive", { ID }).catch(failAs(EXIT.connection));
      if (!(response.TTL > 0)) fail("etcdserver: requested lease not found", EXIT.connection);
      return command.show(response, RENEWAL);
    }
    await keepAlive(client, ID, (response) => command.show(response, RENEWAL));
    if (command.isSimple) command.process.print(`${named(ID)} expired or revoked.`);
  },
};

export const lease = { commands: { grant, revoke, timetolive, list, "keep-alive": renew } };
