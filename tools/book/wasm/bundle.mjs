// Makes one script that a browser loads from one that imports npm packages:
//
//   node tools/book/wasm/bundle.mjs ENTRY OUT
//
// Or the classic scripts for pages that are opened from the disk (see tools/site/play/disk):
//
//   node tools/book/wasm/bundle.mjs --disk FOLDER
//
// Beside each it puts NAME.licenses.txt: the licences of the packages within, in full.
import { readFile, readdir, writeFile } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const PLAY = join(ROOT, "tools/site/play");
const LICENSE = /^(licen[sc]e|copying)/i;

function refuse(message) {
  console.error(message);
  process.exit(2);
}

/** Of the packages that a bundle has something from: name, version, licence. */
async function licenses(inputs) {
  const folders = inputs.map((path) => /^(.*\bnode_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1]);
  const found = [...new Set(folders.filter(Boolean))].sort().map(async (folder) => {
    const { name, version, license } = JSON.parse(
      await readFile(join(ROOT, folder, "package.json"), "utf8"),
    );
    const file = (await readdir(join(ROOT, folder))).find((entry) => LICENSE.test(entry));
    if (!file && license !== "Apache-2.0")
      refuse(`${folder}: has no licence file; a script that is published may not contain it`);
    const text = file
      ? await readFile(join(ROOT, folder, file), "utf8")
      : "Apache License 2.0: https://www.apache.org/licenses/LICENSE-2.0";
    return `${name} ${version} (${license})\n\n${text.trim()}\n`;
  });
  return Promise.all(found);
}

/** By the path of each bundle, what went into it; undefined if a reason was said why not. */
async function bundle(how) {
  const { build } = await import("esbuild-wasm").catch(() =>
    refuse("esbuild-wasm is missing — run: npm ci"),
  );
  const made = await build({
    absWorkingDir: ROOT,
    bundle: true,
    minify: true,
    target: "es2022",
    metafile: true,
    legalComments: "none", // they are in the file beside it
    logLevel: "silent",
    ...how,
  }).catch(({ errors, message }) => {
    for (const { text, location: at } of errors ?? [{ text: message }])
      console.error(at ? `${at.file}:${at.line}: ${text}` : text);
  });
  return made?.metafile.outputs;
}

/** Has each script know the address that it has as a module in the site. */
const asInTheSite = {
  name: "as in the site",
  setup(build) {
    build.onResolve({ filter: /^\.\.\/zip\.js$/ }, () => ({
      path: join(PLAY, "js/exercises/zip.js"),
    }));
    build.onResolve(
      { filter: /\/(code_editor|compiler\/referee|evening\/workbench)\.js$/ },
      () => ({
        external: true, // nothing is compiled there
      }),
    );
    build.onLoad({ filter: /\/site\/play\/js\// }, async ({ path }) => {
      const address = `PLAYER + ${JSON.stringify(relative(join(PLAY, "js"), path))}`;
      const text = await readFile(path, "utf8");
      return { contents: text.replaceAll("import.meta.url", `(${address})`) };
    });
  },
};

const forTheDisk = (outdir) => ({
  entryPoints: {
    pages: join(PLAY, "disk/pages.js"),
    "exercises/worker": join(PLAY, "js/exercises/worker.js"),
    "compiler/runner": join(PLAY, "js/compiler/runner.js"),
  },
  outdir,
  format: "iife",
  banner: { js: '"use strict";' },
  inject: [join(PLAY, "disk/instead.js")],
  plugins: [asInTheSite],
});

async function addLicenses(out, inputs) {
  const texts = await licenses(inputs);
  if (!texts.length) return;
  const notice = `${basename(out)}.licenses.txt`;
  await writeFile(
    out,
    `/*! Contains packages under licences of their own: see ${notice} */\n${await readFile(out, "utf8")}`,
  );
  await writeFile(join(dirname(out), notice), texts.join(`\n${"-".repeat(72)}\n\n`));
}

const [entry, out] = process.argv.slice(2);
if (!out) refuse("use: node tools/book/wasm/bundle.mjs ENTRY OUT, or --disk FOLDER");
const made = await bundle(
  entry === "--disk"
    ? forTheDisk(resolve(out))
    : { entryPoints: [resolve(entry)], outfile: resolve(out), format: "esm" },
);
for (const [path, { inputs }] of Object.entries(made ?? {}))
  await addLicenses(resolve(ROOT, path), Object.keys(inputs));
process.exitCode = made ? 0 : 1;
