// A tab of WebKitGTK, through standard WebDriver. The browser needs a display, which Xvfb
// provides.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Tab } from "./tab.mjs";

const TIMEOUT_MS = 240000;
const START_ATTEMPTS = 150; // 200 ms apart
// OpenGL in software would use more CPU time than the pages do.
const SETTINGS = {
  WEBKIT_DISABLE_COMPOSITING_MODE: "1",
  WEBKIT_SKIA_ENABLE_CPU_RENDERING: "1",
  NO_AT_BRIDGE: "1",
};

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

/** With GTK's usual padding, the browser's toolbar keeps the window wider than a phone. */
function makeHome() {
  const home = mkdtempSync(join(tmpdir(), "book-webkit-"));
  const settings = join(home, ".config/gtk-3.0");
  mkdirSync(settings, { recursive: true });
  writeFileSync(join(settings, "gtk.css"), "* { min-width: 0; padding: 0; margin: 0; }");
  return home;
}

export class WebKit extends Tab {
  programs = [];
  home = makeHome();

  static async start() {
    const tab = new WebKit();
    try {
      await tab.connect();
    } catch (error) {
      await tab.cleanUp();
      throw error;
    }
    return tab;
  }

  async launch(command, args, options) {
    const program = spawn(command, args, options);
    await once(program, "spawn");
    this.programs.unshift({ program, exit: once(program, "exit") });
    return program;
  }

  async connect() {
    const options = ["-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1400x1100x24"];
    const display = await this.launch("Xvfb", options, { stdio: ["ignore", "pipe", "ignore"] });
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const [number] = await Promise.race([
      once(display.stdout, "data", { signal }),
      once(display, "exit").then(() => Promise.reject(new Error("Xvfb exited at its start"))),
    ]);
    const [name, port] = [`:${String(number).trim()}`, await freePort()];
    const env = { ...SETTINGS, PATH: process.env.PATH, DISPLAY: name, HOME: this.home };
    this.browser = await this.launch("WebKitWebDriver", [`--port=${port}`], {
      stdio: "ignore",
      env,
    });
    this.address = `http://127.0.0.1:${port}`;
    for (let attempt = 0; attempt < START_ATTEMPTS; attempt += 1) {
      if (await fetch(`${this.address}/status`).catch(() => sleep(200))) break;
    }
    const timeouts = { script: TIMEOUT_MS, pageLoad: TIMEOUT_MS };
    const session = await this.send("/session", { capabilities: { alwaysMatch: { timeouts } } });
    this.address += `/session/${session.sessionId}`;
  }

  /** Sends a command of WebDriver, and returns its value. */
  async send(path, parameters, method = parameters ? "POST" : "GET") {
    const response = await fetch(this.address + path, { method, body: JSON.stringify(parameters) });
    const { value } = await response.json();
    if (!response.ok) throw new Error(`${value.error}: ${value.message}`);
    return value;
  }

  async wide(width) {
    await this.send("/window/rect", { width, height: 900 });
    await this.until((wanted) => innerWidth === wanted, 30, width);
  }

  /** Checks the result itself, because a command that follows too soon would reach the old page. */
  async goTo(url) {
    await this.send("/url", { url });
    const isLoaded = (wanted) =>
      location.pathname === new URL(wanted).pathname && document.readyState === "complete";
    await this.until(isLoaded, TIMEOUT_MS / 1000, url);
  }

  evaluate(expression) {
    return this.send("/execute/sync", { script: `return ${expression}`, args: [] });
  }

  end() {
    return this.send("", undefined, "DELETE").finally(() => this.cleanUp());
  }

  async cleanUp() {
    for (const { program, exit } of this.programs) {
      program.kill();
      await exit;
    }
    rmSync(this.home, { recursive: true, force: true, maxRetries: 3 });
  }
}
