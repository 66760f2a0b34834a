// An exercise whose answer is a script for the etcdctl prompt: its seed, its referee, and the
// button that opens its prompt. The prompt's scripts are fetched when the reader needs them.

import { _ } from "../../../../drawing/language.js";
import { varied, variedScript } from "../../../../judge/seeds.js";
import { FILE } from "../../../../judge/verdict.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { need } from "../products.js";
import { Panel } from "./panel.js";
import { TextEditor } from "./text_editor.js";

/** Returns the exercise for the seed in the page's address, and varies the texts of its article. */
export function withSeed(original, article) {
  const seed = Number(/^\d{1,15}$/.exec(new URLSearchParams(location.search).get("seed")));
  if (!seed) return original;
  const exercise = { ...original, seed, savedAs: `seed-${seed}/${original.id}` };
  for (const part of article.querySelectorAll(".brief, .hint .folded")) {
    const texts = document.createTreeWalker(part, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) texts.currentNode.data = varied(texts.currentNode.data, exercise);
  }
  // The solution and the terminal's commands belong to the public exercise.
  for (const part of article.querySelectorAll(":scope > :is(.solution, .highlight-console)"))
    part.style.display = "none";
  const note = _("This is variant {seed}, whose answer is saved separately.", { seed });
  article.querySelector(".brief").before(make("p", { class: "ex-notice" }, note));
  return { ...exercise, files: { [FILE]: variedScript(original.files[FILE], exercise) } };
}

class Replayer {
  constructor(exercise) {
    this.exercise = exercise;
  }

  async prepare() {
    const { compiledServer } = await import("../../../prompt/js/view/server.js");
    [this.module, this.checker, this.view] = await Promise.all([
      compiledServer(),
      import("../../../prompt/js/replay/check.js"),
      import("../../../prompt/js/view/exercise.js"),
    ]);
  }

  verdict(files) {
    return this.checker.checkScript(this.module, this.exercise, files);
  }
}

export function scriptPanel(place, card) {
  const referee = new Replayer(card.exercise);
  let prompt = null;
  const open = async () => {
    const status = new BuildStatus();
    box.replaceChildren(status.box);
    const building = _("The server is being compiled, which takes a few minutes.");
    await status.run(building, async (onProgress) => {
      await need("prompt", onProgress);
      status.progress(_("Starting the servers …"), {});
      await referee.prepare();
    });
    prompt = new referee.view.ExercisePrompt(referee.module, card.exercise, panel.editor);
    await prompt.replay();
    box.replaceChildren(prompt.element);
    prompt.console.field.focus();
  };
  const box = make("div", { class: "prompt-box" });
  box.append(button(_("Open the prompt"), open, { class: "prompt-open" }));
  place.append(box);
  const panel = new Panel(place, card, referee, TextEditor);
  panel.onChange = () => prompt?.drawStatus();
  panel.onVerdict = ({ run, story }, files) => {
    if (run) prompt?.show(run, files[FILE]);
    if (story?.isTraced) panel.report.why.replaceChildren(referee.view.pathOf(story));
  };
}
