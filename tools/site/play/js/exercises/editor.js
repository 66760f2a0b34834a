// The code editor: CodeMirror with what C++ needs, for several files that share one view. This is
// what tools/book/wasm/bundle.mjs makes _static/play/compiler/editor.js of; nothing else imports
// it.

import { pgettext } from "../../../../drawing/language.js";

import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { cpp } from "@codemirror/lang-cpp";
import { bracketMatching, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { highlightSelectionMatches, search, searchKeymap } from "@codemirror/search";
import { EditorState, Prec, StateEffect, StateField } from "@codemirror/state";
import {
  Decoration,
  drawSelection,
  EditorView,
  highlightActiveLine,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import { tagHighlighter, tags } from "@lezer/highlight";

/**
 * The classes that the book's own listings have, so that their colours hold here, light and dark.
 */
const listing = tagHighlighter([
  { tag: tags.comment, class: "c1" },
  { tag: [tags.keyword, tags.typeName, tags.modifier], class: "k" },
  { tag: tags.processingInstruction, class: "cp" },
  { tag: [tags.string, tags.character], class: "s" },
  { tag: [tags.number, tags.bool, tags.null], class: "mi" },
  {
    tag: [tags.definition(tags.typeName), tags.function(tags.definition(tags.variableName))],
    class: "nf",
  },
]);

/** What CodeMirror says itself, by its own words for it. */
const PHRASES = {
  Find: pgettext("editor", "Find"),
  Replace: pgettext("editor", "Replace"),
  next: pgettext("editor", "next"),
  previous: pgettext("editor", "previous"),
  all: pgettext("editor", "all"),
  "match case": pgettext("editor", "match case"),
  regexp: pgettext("editor", "regexp"),
  "by word": pgettext("editor", "by word"),
  replace: pgettext("editor", "replace"),
  "replace all": pgettext("editor", "replace all"),
  close: pgettext("editor", "close"),
  "current match": pgettext("editor", "current match"),
  "on line": pgettext("editor", "on line"),
  "Go to line": pgettext("editor", "Go to line"),
  go: pgettext("editor", "go"),
};

const TODO = Decoration.mark({ class: "cm-todo" });
const todos = EditorView.decorations.compute(["doc"], ({ doc }) =>
  Decoration.set(
    [...doc.toString().matchAll(/\/\/ (?:TODO|Your turn).*/g)].map(({ 0: text, index }) =>
      TODO.range(index, index + text.length),
    ),
  ),
);

const PLANTED = Decoration.line({ class: "cm-planted" });
const plant = StateEffect.define();
/** The lines of a deliberate bug. They stay marked while the reader edits the file. */
const planted = StateField.define({
  create: () => Decoration.none,
  update: (lines, { changes, effects }) =>
    effects.find((effect) => effect.is(plant))?.value ?? lines.map(changes),
  provide: (field) => EditorView.decorations.from(field),
});

const CODE = /\.[ch]pp$/;

export class Files {
  /**
   * `attributes` are for the element that the reader types in; `begin`, the words where a reader
   * begins; `reads`, files to look at, by name.
   */
  constructor(parent, files, { reads = {}, attributes, begin, changed, check }) {
    Object.assign(this, { begin, reads });
    this.extensions = (path) => [
      EditorState.readOnly.of(path in reads),
      Prec.highest(keymap.of([{ key: "Mod-Enter", run: () => (check(), true) }])),
      EditorState.phrases.of(PHRASES),
      planted,
      lineNumbers(),
      lintGutter(),
      history(),
      drawSelection(),
      highlightActiveLine(),
      indentOnInput(),
      bracketMatching(),
      search({ top: true }),
      highlightSelectionMatches(),
      EditorState.tabSize.of(2),
      EditorView.scrollHandler.of(scrollOnlyInside),
      keymap.of([...searchKeymap, ...defaultKeymap, ...historyKeymap, indentWithTab]),
      CODE.test(path) ? [cpp(), syntaxHighlighting(listing), todos] : EditorView.lineWrapping,
      EditorView.contentAttributes.of({ ...attributes, "aria-label": path }),
      EditorView.updateListener.of((update) => {
        this.states[this.shown] = update.state;
        if (update.docChanged) changed();
      }),
    ];
    this.states = {};
    [this.shown] = Object.keys(files);
    this.put({ ...files, ...reads }, { parent });
  }

  /** What the reader wrote. */
  get files() {
    return Object.fromEntries(
      Object.entries(this.states)
        .filter(([path]) => !(path in this.reads))
        .map(([path, state]) => [path, state.doc.toString()]),
    );
  }

  /** Other texts; what was undone before stays undone. */
  put(files, { parent } = {}) {
    for (const [path, doc] of Object.entries(files)) {
      const anchor = Math.max(doc.indexOf(this.begin), 0);
      this.states[path] = EditorState.create({
        doc,
        selection: { anchor },
        extensions: this.extensions(path),
      });
    }
    if (parent) this.view = new EditorView({ state: this.states[this.shown], parent });
    this.show(this.shown);
  }

  show(path) {
    this.shown = path;
    this.view.setState(this.states[path]);
    this.view.dispatch({ effects: centred(this.view.state.selection.main.head) });
  }

  focus() {
    this.view.focus();
  }

  /** Line and column are counted from 1; what is beyond the end is the end. */
  goTo(path, line, column = 1) {
    if (path !== this.shown) this.show(path);
    this.focus();
    const anchor = place(this.states[path].doc, line, column);
    this.view.dispatch({ selection: { anchor }, effects: centred(anchor) });
  }

  /** Moves the cursor to an offset, and its line near the top, without taking the focus. */
  jump(anchor) {
    const effects = EditorView.scrollIntoView(anchor, { y: "start", yMargin: 70 });
    this.view.dispatch({ selection: { anchor }, effects });
  }

  /** Like `jump`, but to a line of the file that is shown. */
  jumpToLine(line) {
    this.jump(place(this.view.state.doc, line, 1));
  }

  /** Centres the cursor's line if the editor has shrunk and hidden it. The page does not scroll. */
  revealCursor() {
    const { scrollDOM, state } = this.view;
    const { top, bottom } = this.view.lineBlockAt(state.selection.main.head);
    if (top < scrollDOM.scrollTop || bottom > scrollDOM.scrollTop + 0.8 * scrollDOM.clientHeight)
      scrollDOM.scrollTop = top - scrollDOM.clientHeight / 2;
  }

  /** Marks `count` lines of the file that is shown as a deliberate bug. */
  markBug(line, count) {
    const { doc } = this.view.state;
    const lines = Array.from({ length: count }, (_, i) => PLANTED.range(place(doc, line + i, 1)));
    this.view.dispatch({ effects: plant.of(Decoration.set(lines)) });
  }

  /** [{file, line, column, severity, message}] at their lines, and none that was there before. */
  mark(diagnostics) {
    for (const path of Object.keys(this.states)) {
      const { doc } = this.states[path];
      const mine = diagnostics
        .filter(({ file }) => file === path)
        .map(({ line, column, severity, message }) => {
          const from = place(doc, line, column);
          return { from, to: wordEnd(doc, from), severity, message };
        });
      const change = setDiagnostics(this.states[path], mine);
      if (path === this.shown) this.view.dispatch(change);
      else this.states[path] = this.states[path].update(change).state;
    }
  }
}

const centred = (at) => EditorView.scrollIntoView(at, { y: "center" });

/** An editor that the reader is not working in must not scroll the page to itself. */
function scrollOnlyInside(view, { head }) {
  if (view.hasFocus) return false;
  view.scrollDOM.scrollTop = view.lineBlockAt(head).top - view.scrollDOM.clientHeight / 8;
  return true;
}

function place(doc, line, column) {
  const { from, to } = doc.line(Math.max(1, Math.min(line, doc.lines)));
  return Math.min(from + Math.max(column, 1) - 1, to);
}

/** A diagnostic points at a letter; what is underlined is its word, or that letter. */
function wordEnd(doc, from) {
  const { text, from: start, to } = doc.lineAt(from);
  const [word] = /^\w*/.exec(text.slice(from - start));
  return Math.min(from + Math.max(word.length, 1), to);
}
