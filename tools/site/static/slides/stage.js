// Starts the players on slides (`stage` in bookext/deck_scene.py), each at its resting position.

{
  const LISTED_LINES = 4;
  /** Which events the list below a cluster prefers. The cluster itself shows the logs. */
  const WEIGHTS = { story: 7, crash: 4, restart: 4, note: 2.5, state: 2.5, drop: 2, send: 1 };
  const started = new Map(); // stage -> the promise of its start

  /** Resolves when the players' scripts have run or failed. file:// allows no modules. */
  const loaded = new Promise((done) => {
    addEventListener("DOMContentLoaded", () => {
      const module = document.querySelector('script[type="module"]');
      if (!module || location.protocol !== "file:") return done();
      const src = module.src.replace(/(.*_static\/play\/).*/, "$1disk/pages.js");
      const script = { src, onload: () => setTimeout(done), onerror: done };
      document.head.append(Object.assign(document.createElement("script"), script));
    });
  });

  /** Every player pauses when its slider is used. */
  const pause = (stage) =>
    stage.querySelector('.play-bar [type="range"]')?.dispatchEvent(new Event("input"));

  /** The list items for the lines that best explain how the run reached a position. */
  const keyLines = (run, position, cited, isQuestion) => {
    const lines = run.events.slice(0, position).map(({ kind, lane }, at) => {
      const line = at + 1;
      const isCurrent = line === position && kind !== "log";
      // The narration that has only just begun tells what happens next.
      const isSpoiler = isQuestion && !lane && line === position - 1;
      const usual = isSpoiler ? 0 : WEIGHTS[lane ? kind : "story"];
      return { line, weight: isCurrent || cited.includes(line) ? 99 : usual };
    });
    const rank = ({ line, weight }) => 6 * weight + line;
    return lines
      .filter(({ weight }) => weight)
      .sort((a, b) => rank(b) - rank(a))
      .slice(0, LISTED_LINES)
      .sort((a, b) => a.line - b.line)
      .map(({ line }) =>
        Object.assign(document.createElement("li"), { value: line, textContent: run.words(line) }),
      );
  };

  /** Where the previous slide left the same scene, or 0. Both titles link to that scene. */
  const questionPosition = (stage) => {
    const slide = stage.closest("section");
    const previous = slide.previousElementSibling;
    const [own, other] = [slide, previous].map((each) => each?.querySelector("h2 a")?.href);
    return own === other ? Number(previous?.querySelector(".s-stage")?.dataset.at ?? 0) : 0;
  };

  const startScene = async (stage, scene) => {
    scene.closest("figure").id = `stage-${[...started.keys()].indexOf(stage)}`;
    const outer = await scene.player();
    const player = outer?.player ?? outer; // a stand-in wraps the recording's player
    if (!player) return;
    scene.classList.add("shows-cluster");
    if (!player.isPlain) {
      const list = Object.assign(document.createElement("ol"), { className: "s-lines" });
      const cited = (stage.dataset.cited ?? "").split(" ").map(Number);
      const show = player.show.bind(player);
      player.show = (position) => {
        show(position);
        const isQuestion = position === Number(stage.dataset.at);
        list.replaceChildren(...keyLines(player.run, position, cited, isQuestion));
      };
      scene.append(list);
    }
    const to = Number(stage.dataset.at ?? player.notation.poster ?? player.run.length);
    player.begin(to);
    const asked = questionPosition(stage);
    scene.playback = { controls: player.controls, from: asked < to ? asked : 0, to };
    pause(stage); // ends the movement to that position
  };

  const start = async (stage, refit) => {
    await loaded;
    const element = stage.querySelector("raft-scene, cluster-run");
    if (!element.matches(":defined")) element.classList.add("still");
    else if (element.matches("raft-scene")) await startScene(stage, element);
    else element.querySelector(".cluster").classList.remove("is-caption-only");
    stage.addEventListener("toggle", refit, true);
    new ResizeObserver(() => {
      if (stage.scrollHeight > stage.clientHeight + 1) requestAnimationFrame(refit);
    }).observe(element);
  };

  /** Starts a stage once. `refit` is called when the player needs a different amount of space. */
  window.startStage = (stage, refit) => {
    if (!started.has(stage)) started.set(stage, start(stage, refit));
    return started.get(stage);
  };

  window.pauseStages = () => started.forEach((promise, stage) => pause(stage));
}
