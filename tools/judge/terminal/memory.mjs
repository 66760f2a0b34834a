// Measures a running program's memory, as tools/book/common/memory.py does and explains.

import { readFileSync } from "node:fs";

function procFile(pid, name) {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    return ""; // the process has just exited
  }
}

/** Returns the bytes that the largest of a process and its descendants uses. */
export function usedBytes(pid) {
  const sizes = [...procFile(pid, "status").matchAll(/^(?:RssAnon|VmSwap):\s*(\d+) kB/gm)];
  const own = sizes.reduce((sum, [, size]) => sum + 1024 * size, 0);
  const children = procFile(pid, `task/${pid}/children`).match(/\d+/g) ?? [];
  return Math.max(own, ...children.map(usedBytes));
}
