// Puts a button under each session that the page can play. The prompt's scripts and the server are
// fetched only after the click. No page has the button in its HTML, so print and copies of the book
// without the server show no dead control.
import { _ } from "../../../../drawing/language.js";
import { BuildStatus } from "../../../play/js/build_status.js";
import { button, make } from "../../../play/js/dom.js";
import { need, stateOf } from "../../../play/js/products.js";

async function load(onProgress, status) {
  await need("prompt", onProgress);
  status.progress(_("Starting the servers …"), {});
  const server = import("./server.js").then(({ compiledServer }) => compiledServer());
  return Promise.all([import("./prompt.js"), server]);
}

async function open(box, session, blocks) {
  const status = new BuildStatus();
  box.replaceChildren(status.box);
  const building = _("The server is being compiled, which takes a few minutes.");
  const [{ Prompt }, server] = await status.run(building, (onProgress) => load(onProgress, status));
  const prompt = new Prompt(server, session, blocks);
  await prompt.start();
  box.replaceChildren(prompt.element);
  return prompt;
}

async function offer(launcher, blocks) {
  const session = JSON.parse(launcher.dataset.session);
  if (!session.playable) return;
  const box = make("div", { class: "prompt-box" });
  if ((await stateOf("prompt")) === "absent") {
    if (!session.inPage) return;
    box.append(make("p", {}, _("This copy of the book was built without the prompt.")));
  } else if (session.isOpen) {
    box.classList.add("is-open");
    for (const block of blocks) block.classList.add("prompt-replaced");
    open(box, session, []);
  } else {
    const onClick = async () => (await open(box, session, blocks)).show();
    box.append(button(_("Run this session in the page"), onClick, { class: "prompt-open" }));
  }
  // The last block may be in a closed answer, and the button must be outside it.
  let last = blocks.at(-1);
  while (!last.parentElement.contains(launcher)) last = last.parentElement;
  last.after(box);
}

const sessions = [];
for (const part of document.querySelectorAll("article :is(.b-launcher, .b-shell)")) {
  if (part.matches(".b-launcher")) sessions.push([part, []]);
  else sessions.at(-1)[1].push(part);
}
for (const [launcher, blocks] of sessions) offer(launcher, blocks);
