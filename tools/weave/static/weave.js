// Excerpts: tabs by mouse and keyboard (arrows, Home, End), and a button that copies code only.
// Without this file the build view stands, whole and readable.
(() => {
  "use strict";

  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text; // a translated site has this table

  function show(figure, tab, focus) {
    figure.dataset.view = tab.dataset.view;
    for (const other of figure.querySelectorAll('[role="tab"]')) {
      const chosen = other === tab;
      other.setAttribute("aria-selected", String(chosen));
      other.tabIndex = chosen ? 0 : -1;
    }
    figure.querySelector('[role="tabpanel"]').setAttribute("aria-labelledby", tab.id);
    if (focus) tab.focus();
  }

  function wireTabs(figure) {
    const list = figure.querySelector('[role="tablist"]');
    if (!list) return;
    const tabs = [...list.querySelectorAll('[role="tab"]')];
    list.hidden = false;
    list.addEventListener("click", (event) => {
      const tab = event.target.closest('[role="tab"]');
      if (tab) show(figure, tab, false);
    });
    list.addEventListener("keydown", (event) => {
      const at = tabs.indexOf(document.activeElement);
      const to = { ArrowRight: at + 1, ArrowLeft: at - 1, Home: 0, End: tabs.length - 1 }[
        event.key
      ];
      if (to === undefined || at < 0) return;
      event.preventDefault();
      show(figure, tabs[(to + tabs.length) % tabs.length], true);
    });
  }

  // The code as the view shows it, less what is gone by then: no marks, no numbers, no gaps.
  function codeOf(figure) {
    const gone =
      figure.dataset.view === "before"
        ? ".x-add"
        : figure.classList.contains("x-retire")
          ? ".x-none"
          : ".x-del";
    return [...figure.querySelectorAll(".x-line:not(.x-gap)")]
      .filter((line) => !line.matches(gone))
      .map((line) => line.textContent)
      .join("");
  }

  function copy(text) {
    if (navigator.clipboard && window.isSecureContext) return navigator.clipboard.writeText(text);
    const area = document.createElement("textarea");
    area.value = text;
    area.setAttribute("readonly", "");
    area.style.position = "fixed";
    area.style.opacity = "0";
    document.body.append(area);
    area.select();
    const done = document.execCommand("copy");
    area.remove();
    return done ? Promise.resolve() : Promise.reject(new Error("copy refused"));
  }

  function copyOnClick(button, text, label) {
    label(_("Copy"));
    button.addEventListener("click", () => {
      copy(text())
        .then(
          () => _("Copied"),
          () => _("Failed"),
        )
        .then((word) => {
          label(word);
          setTimeout(() => label(_("Copy")), 1500);
        });
    });
  }

  function wireCopy(figure) {
    const button = document.createElement("button");
    button.type = "button";
    button.className = "x-copy";
    button.setAttribute("aria-label", _("Copy the code"));
    copyOnClick(
      button,
      () => codeOf(figure),
      (word) => (button.textContent = word),
    );
    figure.querySelector("figcaption").append(button);
  }

  // A session's lines are copied singly, because a command must wait for the previous one.
  function wireTypedLine(line) {
    const button = document.createElement("button");
    button.type = "button";
    button.className = "b-copy-line";
    button.setAttribute("aria-label", `${_("Copy")}: ${line.textContent}`);
    copyOnClick(
      button,
      () => line.textContent,
      (word) => (button.dataset.word = word),
    );
    line.after(button);
  }

  function wireComments(figure) {
    if (!figure.querySelector(".x-comment")) return;
    const button = document.createElement("button");
    button.type = "button";
    button.className = "x-comments";
    button.textContent = _("Show hidden comments");
    button.addEventListener("click", () => {
      const isShown = figure.classList.toggle("x-all-comments");
      button.textContent = isShown ? _("Hide comments") : _("Show hidden comments");
    });
    figure.querySelector("figcaption").append(button);
  }

  // The style sheet draws the marker's text, so the line's own text remains the code to copy.
  function foldLogCall(first) {
    const [, indent, name] = first.textContent.match(/^( *)([^(]*)/);
    const code = document.createElement("span");
    code.append(...first.childNodes);
    const hidden = [code];
    for (let line = first; (line = line.nextElementSibling)?.matches(".x-log-rest");)
      hidden.push(line);
    for (const part of hidden) part.classList.add("x-log-hidden");
    const marker = document.createElement("button");
    marker.type = "button";
    marker.className = "x-log-marker";
    marker.dataset.call = `${name}(…)`;
    marker.title = _("Show this log call");
    marker.style.marginLeft = `${indent.length}ch`;
    marker.addEventListener("click", () => {
      for (const part of hidden) part.classList.remove("x-log-hidden");
      first.closest("pre").focus({ preventScroll: true });
      marker.remove();
    });
    first.append(marker, code);
  }

  // Where lines wrap, the wrapped part must be indented further than the line's start.
  function noteIndentation(figure) {
    for (const line of figure.querySelectorAll(".x-line"))
      line.style.setProperty("--indent", line.textContent.search(/[^ ]/));
  }

  function start() {
    const isPhone = matchMedia("(max-width: 46em)").matches;
    for (const figure of document.querySelectorAll("figure.excerpt:has(> figcaption)")) {
      wireTabs(figure);
      wireComments(figure);
      wireCopy(figure);
      figure.querySelectorAll(".x-log").forEach(foldLogCall);
      if (isPhone || figure.closest(".branch-code")) noteIndentation(figure);
    }
    document.querySelectorAll(".b-session :is(.b-typed, .b-input)").forEach(wireTypedLine);
  }

  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", start);
  else start();
})();
