// The backslash escapes of $'…', printf and echo -e.
import { _ } from "../../../../drawing/language.js";
import { normalized, ofByte } from "../etcdctl/bytes.js";
import { lack } from "../etcdctl/errors.js";
import { escapeOf } from "../etcdctl/go.js";

/** Replaces the escapes. In echo, an octal escape starts with 0, and quotes are not escaped. */
export function unescaped(text, { isEcho = false } = {}) {
  const octals = isEcho ? "0[0-7]{0,3}" : "[0-7]{1,3}";
  const escape = new RegExp(`\\\\(?:x(\\p{AHex}{1,2})|(${octals})|([^]))`, "gu");
  const replaced = text.replace(escape, (all, byte, octal, letter) => {
    if (!letter) return ofByte(byte ? parseInt(byte, 16) : parseInt(octal, 8) % 256);
    if (/[ceEuUx]/.test(letter)) lack(_("This page lacks the escape {escape}.", { escape: all }));
    return escapeOf(letter) ?? (/['"?]/.test(letter) && !isEcho ? letter : all);
  });
  return normalized(replaced);
}
