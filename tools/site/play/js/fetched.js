// A file that stands beside the player's: read is "text", "json" or "arrayBuffer".
// Unlike a script's address, its address has no version, so the server must confirm a cached copy.

export async function fetched(path, read) {
  const response = await fetch(new URL(path, import.meta.url), { cache: "no-cache" });
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  return response[read]();
}
