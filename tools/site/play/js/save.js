// Downloads files, copies text to the clipboard, and lets the reader choose a file to open.

export function download(name, data, type = "text/plain;charset=utf-8") {
  const address = URL.createObjectURL(new Blob([data], { type }));
  const link = document.createElement("a");
  link.href = address;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(address), 10000);
}

/** Resolves to {name, bytes} of the chosen file. Never resolves if the reader cancels. */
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

/** Copies a text to the clipboard, and returns whether that succeeded. */
export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
