// Handing something to the reader, a file or a text for the clipboard; and taking a file.

export function download(name, data, type = "text/plain;charset=utf-8") {
  const address = URL.createObjectURL(new Blob([data], { type }));
  const link = document.createElement("a");
  link.href = address;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(address), 10000);
}

/** {name, bytes} of a file that the reader chooses; who chooses none is never heard of again. */
export function chosen(accept) {
  return new Promise((done, fail) => {
    const input = document.createElement("input");
    Object.assign(input, { type: "file", accept });
    input.addEventListener("change", () => {
      const [file] = input.files;
      file
        .arrayBuffer()
        .then((data) => done({ name: file.name, bytes: new Uint8Array(data) }), fail);
    });
    input.click();
  });
}

/** True if it is on the clipboard now. */
export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}

let hasAsked = false;

/** Asks the browser to keep the site's storage, unless it is Firefox, which opens a dialog. */
export function askToPersist() {
  const { storage, userAgent } = globalThis.navigator ?? {};
  if (hasAsked || !storage?.persist || userAgent.includes("Firefox/")) return;
  hasAsked = true;
  storage.persist().catch(() => {});
}
