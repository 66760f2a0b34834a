// Serves a site again at another address, with what a test of a stock browser cannot arrange in
// the browser itself: a record of script errors, and pages without their style sheets.
import { once } from "node:events";
import { createServer, get } from "node:http";
import { text } from "node:stream/consumers";

/** A site that was built without etcd's source gets this file, which is as long as raft.go. */
export const MADE_UP = "made_up.go";
const GO = {
  credit: "",
  declarations: [],
  licence: { url: "", text: "" },
  lines: Array(2200).fill('\t<span class="k">return</span> <span class="nx">value</span>'),
};

/** Runs first in every page. The errors outlast a navigation. */
function recordErrors() {
  const record = (what) => (sessionStorage.errors = `${sessionStorage.errors ?? ""}${what}; `);
  addEventListener("error", ({ message, filename }) => record(`${message} in ${filename}`));
  addEventListener("unhandledrejection", ({ reason }) => record(reason));
}

async function relay(root, { hasStyles = true, hasCompiler = false }) {
  const server = createServer((request, response) => {
    const url = new URL(request.url.slice(1), root);
    const send = (status, type, body) =>
      response.writeHead(status, { "Content-Type": `text/${type}; charset=utf-8` }).end(body);
    if (url.pathname.endsWith(".css") && !hasStyles) return send(200, "css", "");
    if (url.pathname.endsWith("/compiler.json") && !hasCompiler) return send(404, "plain", "");
    if (url.pathname.endsWith(`/${MADE_UP}.js`))
      return send(200, "javascript", `BOOK_ETCD = ${JSON.stringify({ [MADE_UP]: GO })}`);
    get(url, async (original) => {
      const { statusCode, headers } = original;
      if (!url.pathname.endsWith(".html"))
        return original.pipe(response.writeHead(statusCode, headers));
      const script = `<script>(${recordErrors})()</script>`;
      send(
        statusCode,
        "html",
        (await text(original)).replace("<head>", (head) => head + script),
      );
    }).on("error", () => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${server.address().port}/`;
}

/**
 * Returns new addresses of the site at `root`. `styled` and `bare` lack the compiler, which every
 * editor would start at a cost of many CPU seconds, and `bare` also lacks the style sheets.
 */
export const relays = async (root) => ({
  whole: await relay(root, { hasCompiler: true }),
  styled: await relay(root, {}),
  bare: await relay(root, { hasStyles: false }),
});
