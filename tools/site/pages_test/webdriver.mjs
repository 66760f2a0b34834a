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

async function startDisplay() {
  const options = ["-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "1400x1100x24"];
  const display = spawn("Xvfb", options, { stdio: ["ignore", "pipe", "ignore"] });
  const [number] = await once(display.stdout, "data", { signal: AbortSignal.timeout(TIMEOUT_MS) });
  return { display, name: `:${String(number).trim()}` };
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
  static async start() {
    const [{ display, name }, port] = await Promise.all([startDisplay(), freePort()]);
    const home = makeHome();
    const env = { ...SETTINGS, PATH: process.env.PATH, DISPLAY: name, HOME: home };
    const browser = spawn("WebKitWebDriver", [`--port=${port}`], { stdio: "ignore", env });
    const address = `http://127.0.0.1:${port}`;
    const tab = Object.assign(new WebKit(), { display, home, browser, address });
    for (let attempt = 0; attempt < START_ATTEMPTS; attempt += 1) {
      if (await fetch(`${address}/status`).catch(() => sleep(200))) break;
    }
    const timeouts = { script: TIMEOUT_MS, pageLoad: TIMEOUT_MS };
    const session = await tab.send("/session", { capabilities: { alwaysMatch: { timeouts } } });
    tab.address += `/session/${session.sessionId}`;
    return tab;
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

  async end() {
    await this.send("", undefined, "DELETE");
    for (const program of [this.browser, this.display]) {
      program.kill();
      await once(program, "exit");
    }
    rmSync(this.home, { recursive: true, force: true, maxRetries: 3 });
  }
}
