// The compiler's errors for a step. An error in the glue gets an explanation, because the reader
// has never seen that file.

import { _ } from "../../../../drawing/language.js";
import { compiler } from "../../../../judge/explain.js";

export function compileErrors(output) {
  const [first = ""] = /^.*\berror: .*/m.exec(output) ?? [];
  if (!first.includes("glue/bind.cpp")) return compiler(output);
  if (/constructor|Raft::Raft|private|protected/.test(first))
    return [
      _(
        "The host creates your node as Raft{host} and reads its members. Remove “private:”, “protected:” and any constructor from struct Raft.",
      ),
    ];
  return [
    _(
      "The host uses the given members of struct Raft. Keep their names and types, and keep “Host& host” first.",
    ),
    first.replace(/^.*?\berror: /, ""),
  ];
}
