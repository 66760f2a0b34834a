// The commands auth, user and role.
import { fromBase64, NUL, prefixEnd } from "./bytes.js";
import { EXIT, fail, failure } from "./errors.js";
import { string, toggle } from "./flags.js";
import { fieldLines, headerFields, quoteBytes } from "./formats.js";
import { quote } from "./go.js";
import { keyRange } from "./kv.js";

const NO_ARGUMENTS = "command does not accept any arguments";
const PERMISSIONS = ["READ", "WRITE", "READWRITE"];

/** Sends a request without a deadline, as all the commands for users and roles do. */
const send = async (command, path, request = {}) =>
  (await command.connect()).call(`/auth/${path}`, request);

async function change(command, path, request, confirmation) {
  const response = await send(command, path, request);
  command.show(response, { simple: () => [confirmation], fields: headerFields });
}

async function enable(command) {
  command.expect(0, `auth enable ${NO_ARGUMENTS}`);
  const deadline = command.deadline();
  const client = await command.connect();
  const call = (path, request = {}) => client.call(`/auth/${path}`, request, deadline);
  await call("enable").catch(async (error) => {
    if (!failure(error).message.endsWith("root user does not have root role")) throw error;
    await call("role/add", { name: "root" });
    await call("user/grant", { user: "root", role: "root" });
    await call("enable");
  });
  command.process.print("Authentication Enabled");
}

async function disable(command) {
  command.expect(0, `auth disable ${NO_ARGUMENTS}`);
  await command.call("/auth/disable", {});
  command.process.print("Authentication Disabled");
}

async function status(command) {
  command.expect(0, `auth status ${NO_ARGUMENTS}`);
  command.show(await command.call("/auth/status", {}), {
    simple: ({ enabled = false, authRevision = 0 }) => [
      `Authentication Status: ${enabled}`,
      `AuthRevision: ${authRevision}`,
    ],
  });
}

export const auth = {
  commands: { enable: { run: enable }, disable: { run: disable }, status: { run: status } },
};

// Roles

const nameOf = (command, kind) =>
  command.expect(1, `${command.name} command requires ${kind} name as its argument`)[0];

const rangeText = (key, end) => (end === NUL ? `[${key}, <open ended>` : `[${key}, ${end})`);

function permissionLine(permission) {
  const [key, end] = [permission.key, permission.range_end].map(fromBase64);
  if (!end) return `\t${key}`;
  return `\t${rangeText(key, end)}${key && prefixEnd(key) === end ? ` (prefix ${key})` : ""}`;
}

function showRole(command, name, response) {
  const granted = (response.perm ?? []).map((each) => ({ permType: "READ", ...each }));
  const lines = (type) =>
    name === "root" && !granted.length
      ? [`\t${rangeText("", NUL)}`]
      : granted.filter(({ permType }) => permType.includes(type)).map(permissionLine);
  command.show(response, {
    simple: () => [`Role ${name}`, "KV Read:", ...lines("READ"), "KV Write:", ...lines("WRITE")],
    fields: () => [
      ...headerFields(response, command.flags),
      ...granted.flatMap(({ permType, key, range_end: end }) =>
        fieldLines({ PermType: ` ${permType}`, Key: quoteBytes(key), RangeEnd: quoteBytes(end) }),
      ),
    ],
    json: () => ({
      header: response.header,
      perm: response.perm?.map(({ permType = "READ", ...range }) => ({
        permType: PERMISSIONS.indexOf(permType) || undefined,
        ...range,
      })),
    }),
  });
}

/** Returns the key and the end of a permission's range. */
function permittedRange([key, end], { prefix, "from-key": fromKey }) {
  if (key && end !== undefined) {
    if (!prefix && !fromKey) return [key, end];
    fail(`unexpected endkey argument with --${prefix ? "prefix" : "from-key"} flag`, EXIT.usage);
  }
  if (prefix && fromKey) fail("--from-key and --prefix flags are mutually exclusive", EXIT.usage);
  if (prefix) return [key || NUL, prefixEnd(key)];
  return [key || NUL, fromKey ? NUL : ""];
}

function grantPermission(command) {
  const [name, type, ...range] = command.args;
  if (!range.length) {
    const needs = "role name, permission type, and key [endkey]";
    fail(`role grant command requires ${needs} as its argument`, EXIT.usage);
  }
  const permType = type.toUpperCase();
  if (!PERMISSIONS.includes(permType)) fail(`invalid permission type: ${type}`, EXIT.usage);
  const perm = { permType, ...keyRange(...permittedRange(range, command.flags)) };
  return change(command, "role/grant", { name, perm }, `Role ${name} updated`);
}

function revokePermission(command) {
  const [role, ...range] = command.args;
  if (!range.length) {
    fail(`${command.name} command requires role name and key [endkey] as its argument`, EXIT.usage);
  }
  const [key, end] = permittedRange(range, command.flags);
  const what = end ? `range ${rangeText(range[0], end)}` : `key ${range[0]}`;
  const confirmation = `Permission of ${what} is revoked from role ${role}`;
  return change(command, "role/revoke", { role, ...keyRange(key, end) }, confirmation);
}

function addRole(command) {
  const name = nameOf(command, "role");
  return change(command, "role/add", { name }, `Role ${name} created`);
}

function deleteRole(command) {
  const role = nameOf(command, "role");
  return change(command, "role/delete", { role }, `Role ${role} deleted`);
}

async function getRole(command) {
  const role = nameOf(command, "role");
  showRole(command, role, await send(command, "role/get", { role }));
}

async function listRoles(command) {
  command.expect(0, "role list command requires no arguments");
  command.show(await send(command, "role/list"), {
    simple: ({ roles = [] }) => roles,
    fields: (response, flags) => [
      ...headerFields(response, flags),
      ['"Roles" :', ...(response.roles ?? []).map(quote)].join(" "),
    ],
  });
}

const RANGE_FLAGS = { prefix: toggle(), "from-key": toggle() };

export const role = {
  commands: {
    add: { usage: "ROLE", run: addRole },
    delete: { usage: "ROLE", run: deleteRole },
    get: { usage: "ROLE", run: getRole },
    list: { run: listRoles },
    "grant-permission": {
      usage: "ROLE read|write|readwrite KEY [RANGE_END]",
      flags: RANGE_FLAGS,
      run: grantPermission,
    },
    "revoke-permission": {
      usage: "ROLE KEY [RANGE_END]",
      flags: RANGE_FLAGS,
      run: revokePermission,
    },
  },
};

// Users

async function readNewPassword({ flags, process }, name) {
  if (!flags.interactive) return /\S+/.exec(await process.readLine())?.[0] ?? "";
  const password = await process.readPassword(`Password of ${name}: `);
  if (!password) fail("empty password", EXIT.usage);
  const again = await process.readPassword(`Type password of ${name} again for confirmation: `);
  return password === again ? password : fail("given passwords are different", EXIT.usage);
}

async function newUser(command) {
  const name = nameOf(command, "user");
  const { "no-password": hasNone, "new-user-password": password } = command.flags;
  if (hasNone) return { name, options: { no_password: true } };
  if (password) return { name, password, options: {} };
  const [before, after] = name.split(/:(.*)/s);
  if (after !== undefined && !before) fail("empty user name is not allowed", EXIT.usage);
  return { name: before, password: after ?? (await readNewPassword(command, name)), options: {} };
}

async function addUser(command) {
  const request = await newUser(command);
  await change(command, "user/add", request, `User ${request.name} created`);
}

function deleteUser(command) {
  const name = nameOf(command, "user");
  return change(command, "user/delete", { name }, `User ${name} deleted`);
}

async function getUser(command) {
  const name = nameOf(command, "user");
  const client = await command.connect();
  const response = await client.call("/auth/user/get", { name });
  const { roles = [] } = response;
  if (!command.flags.detail) {
    return command.show(response, {
      simple: () => [`User: ${name}`, ["Roles:", ...roles].join(" ")],
    });
  }
  command.process.print(`User: ${name}`);
  for (const role of roles) {
    command.process.print("");
    showRole(command, role, await client.call("/auth/role/get", { role }));
  }
}

async function listUsers(command) {
  command.expect(0, "user list command requires no arguments");
  command.show(await send(command, "user/list"), { simple: ({ users = [] }) => users });
}

async function changePassword(command) {
  const name = nameOf(command, "user");
  const password = await readNewPassword(command, name);
  await change(command, "user/changepw", { name, password }, "Password updated");
}

function grantRole(command) {
  const needs = "user grant command requires user name and role name as its argument";
  const [user, role] = command.expect(2, needs);
  return change(command, "user/grant", { user, role }, `Role ${role} is granted to user ${user}`);
}

function revokeRole(command) {
  const needs = "user revoke-role requires user name and role name as its argument";
  const [name, role] = command.expect(2, needs);
  return change(
    command,
    "user/revoke",
    { name, role },
    `Role ${role} is revoked from user ${name}`,
  );
}

export const user = {
  commands: {
    add: {
      usage: "USER[:PASSWORD]",
      flags: { interactive: toggle(true), "new-user-password": string(), "no-password": toggle() },
      run: addUser,
    },
    delete: { usage: "USER", run: deleteUser },
    get: { usage: "USER", flags: { detail: toggle() }, run: getUser },
    list: { run: listUsers },
    passwd: { usage: "USER", flags: { interactive: toggle(true) }, run: changePassword },
    "grant-role": { usage: "USER ROLE", run: grantRole },
    "revoke-role": { usage: "USER ROLE", run: revokeRole },
  },
};
