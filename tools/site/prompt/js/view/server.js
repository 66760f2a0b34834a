// Downloads and compiles the server's module, which all prompts of a page share.
import { fetched } from "../../../play/js/fetched.js";
import { gunzipped } from "../../../play/js/gunzip.js";

let server;

export async function compiledServer() {
  server ??= await WebAssembly.compile(
    await gunzipped(await fetched("raftetcd.wasm.gz", "arrayBuffer")),
  );
  return server;
}
