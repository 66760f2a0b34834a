// The rules for JavaScript; its layout is prettier's affair. `./book test --only eslint`
import js from "@eslint/js";
import globals from "globals";

const LINE = 100;

const LITERALS = {
  selector: "CallExpression[callee.name=/^(N?_|[np]gettext)$/][arguments.0.type!=Literal]",
  message: "xgettext finds only literals: write one, or mark it with N_ and call translated.",
};

/** Scripts in `files` import nothing from these folders, neither at once nor later. */
const keptFrom = (files, folders, message) => ({
  files,
  rules: {
    "no-restricted-syntax": [
      "error",
      LITERALS,
      { selector: `Literal.source[value=/\\x2f(${folders.join("|")})\\x2f/]`, message },
    ],
  },
});

export default [
  { ignores: ["build/", "b/", "node_modules/", "practice/"] },
  js.configs.recommended,
  {
    languageOptions: { ecmaVersion: 2022, sourceType: "module" },
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      eqeqeq: "error",
      "no-implicit-globals": "error",
      "no-unused-vars": ["error", { caughtErrors: "none", ignoreRestSiblings: true }],
      "no-var": "error",
      "prefer-const": "error",
      // Exercises mark off what they report by control characters.
      "no-control-regex": "off",
      // Prettier breaks lines where it can. A message stays whole, so that it can be searched for.
      "max-len": [
        "error",
        {
          code: LINE,
          ignoreRegExpLiterals: true,
          ignoreStrings: true,
          ignoreTemplateLiterals: true,
          ignoreUrls: true,
        },
      ],
    },
  },
  {
    files: ["tools/site/play/**/*.js", "tools/site/cluster/*.js", "tools/raftcheck/page/*.js"],
    languageOptions: { globals: { ...globals.browser, ...globals.worker } },
  },
  { files: ["tools/site/prompt/js/view/*.js"], languageOptions: { globals: globals.browser } },
  {
    // Run by pages, their workers and Node.
    files: ["tools/{drawing,judge}/*.js", "tools/site/prompt/js/{,etcdctl/,shell/}*.js"],
    languageOptions: { globals: globals["shared-node-browser"] },
  },
  { files: ["tools/site/play/sw.js"], languageOptions: { globals: globals.serviceworker } },
  {
    files: ["tools/site/static/**/*.js", "tools/weave/static/**/*.js", "tools/book/serving/*.js"],
    languageOptions: { globals: globals.browser, sourceType: "script" },
  },
  {
    // Run by Node; page tests hand functions to a browser.
    files: ["**/*.mjs"],
    languageOptions: { globals: { ...globals.node, ...globals.browser } },
  },
  keptFrom(
    ["tools/drawing/**/*.{js,mjs}"],
    ["judge", "site", "book", "weave"],
    "The drawing knows nobody: move what it needs into tools/drawing.",
  ),
  keptFrom(
    ["tools/judge/**/*.{js,mjs}"],
    ["site", "book", "weave"],
    "The judge knows only the drawing: move what it needs into tools/judge.",
  ),
  keptFrom(
    ["tools/site/**/*.js"],
    ["terminal", "book", "weave"],
    "Pages know the drawing and the judge, and nothing that needs Node.",
  ),
];
