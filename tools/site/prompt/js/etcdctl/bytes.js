// Converts between text and bytes. Keys and values are bytes, which need not be UTF-8. As in
// Python's "surrogateescape", a byte 0xNN outside UTF-8 is the lone surrogate U+DCNN in a text.

const ESCAPED = 0xdc00;
const CHARACTER_OR_BYTE =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}|[\x80-\xff]/g;

/** Returns the text that stands for one byte. */
export const ofByte = (byte) => String.fromCharCode(byte < 0x80 ? byte : ESCAPED + byte);

/** Returns the byte for which a character stands, or null if it is an ordinary character. */
export const escapedByte = (character) =>
  /\p{Cs}/u.test(character) ? character.charCodeAt(0) - ESCAPED : null;

/** Returns the bytes of a text, as a string with one character for each byte. */
export const toBytes = (text) =>
  text.replace(/[^\0-\x7f]/gu, (character) => {
    const byte = escapedByte(character);
    return String.fromCharCode(...(byte ? [byte] : new TextEncoder().encode(character)));
  });

const fromBytes = (bytes) =>
  bytes.replace(CHARACTER_OR_BYTE, (found) =>
    found.length === 1 ? ofByte(found.charCodeAt(0)) : decodeURIComponent(hexOf(found, "%")),
  );

/** Writes each byte as `prefix` and two hexadecimal digits. */
export const hexOf = (bytes, prefix) =>
  bytes.replace(/[^]/g, (byte) => prefix + byte.charCodeAt(0).toString(16).padStart(2, "0"));

/** Joins escaped bytes that together are a character. */
export const normalized = (text) => fromBytes(toBytes(text));

/** Replaces the bytes outside UTF-8, as a terminal does. */
export const wellFormed = (text) => text.replace(/\p{Cs}/gu, "\ufffd");

export const toBase64 = (text) => btoa(toBytes(text));
export const fromBase64 = (base64 = "") => fromBytes(atob(base64));

/** The end of a range that has no end, and the smallest key. */
export const NUL = "\0";

/** Returns the first key after all the keys that have this prefix. */
export function prefixEnd(prefix) {
  const bytes = toBytes(prefix).replace(/\xff+$/, "");
  if (!bytes) return NUL;
  return fromBytes(bytes.slice(0, -1) + String.fromCharCode(bytes.at(-1).charCodeAt(0) + 1));
}
