// What a WebAssembly trap means for a C++ program, and where it happened.

import { N_ } from "../../../../drawing/language.js";
import { TOO_DEEP } from "../../../../judge/place.js";

const TRAPS = [
  [/unreachable/, N_("it aborted or dereferenced a null pointer")],
  [/divide by zero/, N_("it divided by zero")],
  [/out of bounds/, N_("invalid memory access")],
  [/call stack|recursion/i, TOO_DEEP],
];

export const describeTrap = (trap) => TRAPS.find(([sign]) => sign.test(trap))?.[1] ?? trap;

/** Matches the function names in a stack trace, which lists the innermost call first. */
const CALL = /^(?:\s*at )?(?:program\.wasm\.)?(.+?)(?: \(wasm:|@.*wasm-function)/gm;
export const callsIn = (stack = "") =>
  [...stack.matchAll(CALL)].map(([, name]) => name).filter((name) => name !== "abort");
