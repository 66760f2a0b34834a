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

  /** Moves a player's slider, which also pauses the player. */
  const seek = (stage, position) => {
    const slider = stage.querySelector('.play-bar [type="range"]');
    if (!slider) return;
    slider.value = position ?? slider.value;
    slider.dispatchEvent(new Event("input"));
  };

  /** The list items for the lines that best explain how the run reached a position. */
  const keyLines = (run, position, cited) => {
    const lines = run.events.slice(0, position).map(({ kind, lane }, at) => {
      const line = at + 1;
      const isCurrent = line === position && kind !== "log";
      return {
        line,
        weight: isCurrent || cited.includes(line) ? 99 : WEIGHTS[lane ? kind : "story"],
      };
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

  /** A scene for beginners counts steps, which only its live player knows. Others count lines. */
  const restingPosition = ({ scene, run, notation }, at) => {
    if (!scene.matches("[plain], [open]")) return Number(at ?? run.length);
    return (at ? notation.steps?.[Math.max(0, at - 1)]?.to : notation.poster) ?? run.length;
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
        list.replaceChildren(...keyLines(player.run, position, cited));
      };
      scene.append(list);
    }
    player.begin(restingPosition(player, stage.dataset.at));
    seek(stage); // ends the movement to that position
    if (player.panel && "acts" in stage.dataset) player.panel.box.open = true;
  };

  const start = async (stage, refit) => {
    await loaded;
    const element = stage.querySelector("raft-scene, cluster-run");
    if (!element.matches(":defined")) element.classList.add("still");
    else if (element.matches("raft-scene")) await startScene(stage, element);
    else {
      element.querySelector(".cluster").classList.remove("is-caption-only");
      seek(stage, stage.dataset.at);
    }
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

  window.pauseStages = () => started.forEach((promise, stage) => seek(stage));
}
