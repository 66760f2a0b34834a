// node play_sessions.mjs FILE: plays the list of sessions in a JSON file at the page's prompt, and
// prints, as JSON, the lines that appear under each command. The check `prompt-sessions` compares
// them with the pages.
import { readFileSync } from "node:fs";
import { Reader } from "./reader.mjs";

const INTERRUPT = "^C";
const PATIENCE_MS = 120_000;
const READING_MS = 5000;

async function play(reader, { text, output, typed }) {
  const { shell, cluster } = reader;
  reader.events = [];
  const screen = () => reader.events.slice(text.split("\n").length).map((event) => event.text);
  shell.enter(text);
  for (const index of typed) {
    const isDue = () => output[index] === INTERRUPT && screen().length >= index;
    await cluster.advance(PATIENCE_MS, () => shell.state !== "busy" || isDue());
    if (shell.state === "ready") break;
    if (output[index] === INTERRUPT) {
      await cluster.advance(100);
      reader.events.push({ text: INTERRUPT });
      shell.interrupt();
    } else {
      shell.enter(output[index]);
    }
  }
  await shell.settle(PATIENCE_MS);
  if (shell.state !== "ready") {
    const lines = [...screen(), "(the prompt did not return)"];
    await reader.interrupt();
    return lines;
  }
  // A reader needs a moment for the next line, and a job's output may come later still.
  await cluster.advance(READING_MS);
  if (shell.jobs.length) await cluster.advance(PATIENCE_MS, () => screen().length >= output.length);
  return screen();
}

const printed = [];
for (const session of JSON.parse(readFileSync(process.argv[2], "utf8"))) {
  const reader = await Reader.boot(session);
  printed.push([]);
  for (const command of session.commands) printed.at(-1).push(await play(reader, command));
}
console.log(JSON.stringify(printed));
