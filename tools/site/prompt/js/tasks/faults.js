// For the tasks that inject their own faults, or that need every member.
import { _ } from "../../../../drawing/language.js";

/** Refuses the commands that take a member away. With an option, `cut` is the text tool. */
export function refuseFaults(name, [first = ""]) {
  const isFault = ["crash", "stop", "cut"].includes(name) && !first.startsWith("-");
  return isFault ? _("{name}: in this exercise, you cannot take a member away", { name }) : "";
}
