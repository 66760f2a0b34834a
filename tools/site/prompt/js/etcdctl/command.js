// One invocation of an etcdctl command: its arguments, its settings, its client and its output.
import { _ } from "../../../../drawing/language.js";
import { clientUrl, EPOCH } from "../cluster.js";
import { Client } from "./client.js";
import { EXIT, fail, failAs, failure, lack } from "./errors.js";
import { duration, lacking, list, string, toggle } from "./flags.js";
import { toJson } from "./go.js";

const LACKING = {
  toggles: ["debug", "insecure-transport", "insecure-discovery", "insecure-skip-tls-verify"],
  valued: [
    ...["cert", "key", "cacert", "auth-jwt-token", "discovery-srv-name"],
    ...["keepalive-time", "keepalive-timeout", "max-request-bytes", "max-recv-bytes"],
  ],
};

export const GLOBAL_FLAGS = {
  endpoints: list([clientUrl("a")]),
  "write-out": string("simple", "w"),
  hex: toggle(),
  user: string(),
  password: string(),
  "command-timeout": duration(5000),
  "dial-timeout": duration(2000),
  "discovery-srv": lacking(string("", "d")),
  ...Object.fromEntries(LACKING.toggles.map((name) => [name, lacking(toggle())])),
  ...Object.fromEntries(LACKING.valued.map((name) => [name, lacking(string())])),
};

const SHADOWED =
  "conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))";
const variableOf = (flag) => `ETCDCTL_${flag.toUpperCase().replaceAll("-", "_")}`;

export class Command {
  #found;
  #given;
  #credentials; // undefined until `configure` has run

  /** `found` and `parsed` are the results of `findCommand` and `parseFlags`. */
  constructor(process, found, { args, afterDashes, flags, given }) {
    Object.assign(this, { process, name: found.path.join(" "), args, afterDashes, flags });
    [this.#found, this.#given] = [found, given];
  }

  get isSimple() {
    return this.flags["write-out"] === "simple";
  }

  /** Returns the arguments if there are `count` of them, and fails with `message` otherwise. */
  expect(count, message) {
    return this.args.length === count ? this.args : fail(message, EXIT.usage);
  }

  deadline() {
    return this.process.cluster.now + this.flags["command-timeout"];
  }

  /** Returns a function that returns the milliseconds since now. */
  stopwatch() {
    const start = this.process.cluster.now;
    return () => this.process.cluster.now - start;
  }

  /** Reads the environment and the password. As in etcdctl, errors in the arguments come first. */
  async configure() {
    if (this.#credentials !== undefined) return;
    this.#readEnvironment();
    const { user, password, "write-out": format } = this.flags;
    const [name, attached] = password ? [user, password] : user.split(/:(.*)/s);
    if (user && attached === undefined && this.flags.cluster) {
      // etcdctl would ask for it twice.
      lack(_("This page lacks typed passwords with --cluster. Write --user NAME:PASSWORD."));
    }
    const secret = user && (attached ?? (await this.process.readPassword("Password: ")));
    this.#credentials = name && secret ? { name, password: secret } : null;
    if (format === "protobuf") lack(_("This page lacks the format protobuf."));
    if (!/^(simple|json|fields|table)$/.test(format))
      fail("unsupported output format", EXIT.feature);
  }

  #readEnvironment() {
    const { command, inherited } = this.#found;
    for (const [variable, text] of this.process.env) {
      if (!variable.startsWith("ETCDCTL_") || (text && command.variables?.includes(variable)))
        continue;
      const name = Object.keys(inherited).find((flag) => variableOf(flag) === variable);
      if (Object.hasOwn(this.#given, name)) {
        if (name === "endpoints") continue; // `./book shell` lets this flag win too
        this.#log("fatal", 86, SHADOWED, variable);
        fail("");
      }
      if (name && text) this.flags[name] = parseVariable(inherited[name], variable, text);
      else this.#log("warn", 94, "unrecognized environment variable", `${variable}=${text}`);
    }
  }

  #log(level, line, msg, variable) {
    const ts = new Date(EPOCH + this.process.cluster.now).toISOString();
    const caller = `flags/flag.go:${line}`;
    this.process.warn(JSON.stringify({ level, ts, caller, msg, "environment-variable": variable }));
  }

  /** Returns a client that has logged in. The endpoints `only` replace those of --endpoints. */
  async connect(only) {
    await this.configure();
    const { process, flags } = this;
    const endpoints = only ?? flags.endpoints;
    if (!endpoints.length) fail("etcdclient: no available endpoints", EXIT.connection);
    const dialTimeout = flags["dial-timeout"];
    const client = new Client(process, { endpoints, credentials: this.#credentials, dialTimeout });
    const deadline = dialTimeout > 0 ? process.cluster.now + dialTimeout : Infinity;
    await process.context
      .within((context) => client.logIn(context), deadline)
      .catch(failAs(EXIT.connection));
    return client;
  }

  /** Connects and calls. etcdctl sets the deadline before it reads ETCDCTL_COMMAND_TIMEOUT. */
  async call(path, request, reword) {
    const deadline = this.deadline();
    const client = await this.connect();
    return client.call(path, request, deadline).catch(failAs(EXIT.error, reword));
  }

  /** Prints a response. `formats` has a function for each format; that for JSON is optional. */
  show(response, formats) {
    const { process, flags } = this;
    const format = flags["write-out"];
    if (format === "json")
      return process.print(toJson(formats.json ? formats.json(response, flags) : response));
    if (!formats[format]) fail(`${format} not supported as output format`, EXIT.feature);
    for (const line of formats[format](response, flags)) process.print(line);
  }
}

function parseVariable(flag, variable, text) {
  try {
    if (!flag.isLacking) return flag.parse(text);
  } catch (error) {
    failure(error); // etcdctl continues with a value that the reader would not expect
  }
  return lack(
    _("This page lacks the setting {setting}. Remove it with unset.", {
      setting: `${variable}=${text}`,
    }),
  );
}
