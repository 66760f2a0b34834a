// A run in an address: which scene, from which position, and what its reader did then.
//
//   #play=lost_vote&at=14&do=campaign%202%0Astabilize
//
// Passing time does a thousand directives in a minute: then they are packed, &packed=…, where the
// browser can. In the playground another node than the book's may run; its name is there, too:
// &core=NAME

const LONG = 1000; // letters

/** What an address's fragment asks for, or null. Whatever is not as we write it is refused. */
export async function shared(fragment) {
  const asked = new URLSearchParams(fragment.replace(/^#/, ""));
  const scene = asked.get("play");
  const at = Number(asked.get("at") ?? 0);
  const core = asked.get("core") ?? "";
  if (!/^\w+$/.test(scene ?? "") || !/^[\w-]*$/.test(core)) return null;
  if (!Number.isInteger(at) || at < 0) return null;
  const text = asked.has("packed") ? await unpacked(asked.get("packed")) : (asked.get("do") ?? "");
  if (text === null) return null;
  const lines = text
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean);
  return { scene, at, lines, core };
}

/** The fragment for a run. */
export async function fragment({ scene, at, lines, core = "" }) {
  const text = lines.join("\n");
  const packs = text.length > LONG && "CompressionStream" in globalThis;
  const done = packs ? `&packed=${await packed(text)}` : `&do=${encodeURIComponent(text)}`;
  return `#play=${scene}&at=${at}${core && `&core=${core}`}${text && done}`;
}

/** Puts a run into the address bar, and returns the address. */
export async function showAddress(run) {
  // Without the query, whose search passage or source pane would displace the scene.
  history.replaceState(null, "", location.pathname + (await fragment(run)));
  return location.href;
}

const through = (data, stream) =>
  new Response(new Blob([data]).stream().pipeThrough(stream)).arrayBuffer();

async function packed(text) {
  const bytes = new Uint8Array(await through(text, new CompressionStream("deflate")));
  const letters = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return btoa(letters).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

async function unpacked(letters) {
  try {
    const binary = atob(letters.replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = Uint8Array.from(binary, (letter) => letter.charCodeAt(0));
    const text = await through(bytes, new DecompressionStream("deflate"));
    return new TextDecoder().decode(text);
  } catch {
    return null;
  }
}
