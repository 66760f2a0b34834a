// The compiled products that an exercise needs before the page can grade it: see ../products.js.

import { _ } from "../../../../drawing/language.js";
import { need, needCurrent, stateOf } from "../products.js";

const packOf = ({ id, kind }) => (kind === "step" ? "evening" : `exercise/${id}`);

export const isCode = ({ kind }) => kind !== "predict" && kind !== "compose";

function productsOf(exercise) {
  if (isCode(exercise)) return ["scripts", "compiler", packOf(exercise)];
  if (exercise.task) return ["prompt"];
  if (exercise.pack) return [packOf(exercise)];
  return exercise.kind === "compose" ? ["node"] : [];
}

/** Resolves to true if the site lacks one of these products and cannot build it. */
export async function isUnavailable(exercise) {
  return (await Promise.all(productsOf(exercise).map(stateOf))).includes("absent");
}

/** Has the products built, and prepares the referee. `progress` gets {step, done, total}. */
export async function prepare(exercise, referee, progress) {
  const as =
    (step) =>
    ({ done, total, what }) =>
      progress({ step, done, total, what });
  const pack = (onProgress) => needCurrent(packOf(exercise), onProgress);
  const packStep = as(_("Building this exercise"));
  if (isCode(exercise)) {
    await need("compiler", as(_("Building the compiler's libraries (first time only)")));
    // The server builds the pack while the browser loads the compiler. A failure is reported below.
    const building = pack();
    building.catch(() => {});
    await referee.prepare(progress);
    await Promise.all([building, pack(packStep)]);
    await referee.warmUp?.(progress);
    return;
  }
  if (exercise.task) await need("prompt", as(_("Compiling the server")));
  else if (exercise.pack) await pack(packStep);
  else if (exercise.kind === "compose") await need("node", as(_("Compiling the Raft core")));
  await referee.prepare(progress);
}
