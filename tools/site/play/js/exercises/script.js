// An exercise whose answer is a script for the etcdctl prompt: its referee, and the button that
// opens its prompt. The prompt's scripts are fetched when the reader needs them.

import { _ } from "../../../../drawing/language.js";
import { FILE } from "../../../../judge/verdict.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { need } from "../products.js";
import { Panel } from "./panel.js";
import { TextEditor } from "./text_editor.js";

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
