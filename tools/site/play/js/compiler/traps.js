// What a WebAssembly trap means for a C++ program, and where it happened.

import { N_ } from "../../../../drawing/language.js";
import { REASONS, TOO_DEEP } from "../../../../judge/place.js";

// Each engine has its own words for a trap.
const TRAPS = [
  [
    /unreachable|null function|call.* to (a )?null/i,
    N_("it aborted or dereferenced a null pointer"),
  ],
  [/(divide|division|remainder) by zero/i, N_("it divided by zero")],
  [/out of bounds/i, N_("invalid memory access")],
  [/call stack|recursion/i, TOO_DEEP],
];

const CALLER = / \(evaluating '.*/; // WebKit appends the JavaScript that called the program

// Every abort is the same trap, but the standard library prints its reason first.
const ABORT = /\b\w+ was thrown in -fno-exceptions mode.*|[Aa]ssertion (?:.* )?failed: .*/;
const ABORTS = [
  [/^Assertion/, N_("an assert failed")],
  [/key not found/, N_("a map does not contain the key that was passed to at()")],
  [/disengaged|bad_optional_access/, N_("a value was taken from an empty std::optional")],
  [/bad_variant_access/, N_("std::get asked for a type that the std::variant does not hold")],
  [/bad_function_call/, N_("an empty std::function was called")],
  // With 32 bits, a growing container may reach its largest size before the memory is used up.
  [
    /length_error|bad_array_new_length/,
    N_("a container became too large, perhaps by an endless loop or a negative size"),
  ],
  ...REASONS,
  [/./, N_("the standard library rejected a call")],
];

/** `said` is the program's output up to the trap. */
export function describeTrap(trap, said = "") {
  const meaning = (table, text) => table.find(([sign]) => sign.test(text))?.[1];
  const [reason = ""] = ABORT.exec(said.trimEnd().split("\n").at(-1)) ?? [];
  return meaning(ABORTS, reason) ?? meaning(TRAPS, trap) ?? trap.replace(CALLER, "");
}

/** Matches the function names in a stack trace, which lists the innermost call first. */
const CALL = /^(?:\s*at )?(?:program\.wasm\.)?(.+?)(?: \(wasm:|@.*wasm-function)/gm;
export const callsIn = (stack = "") =>
  [...stack.matchAll(CALL)].map(([, name]) => name).filter((name) => name !== "abort");

/** Returns the position in the module of each call in a stack trace. */
export const offsetsIn = (stack = "") =>
  [...stack.matchAll(/wasm-function\[\d+\]:(0x[\da-f]+)/g)].map(([, offset]) => Number(offset));
