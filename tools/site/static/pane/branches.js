// Our function, etcd's, and a table of their branches: selecting a row marks its branch in both.
// A row's links give etcd's lines. Its second cell quotes our code, with an ellipsis for any text.
(() => {
  "use strict";

  function quotes(row, line) {
    const parts = row.cells[1].textContent.replace(/\s+/g, " ").trim().split("…");
    return parts.every((part) => line.textContent.includes(part.trim()));
  }

  function linksTo(row, line) {
    const number = Number(line.dataset.n);
    return [...row.querySelectorAll("a[href*='#L']")].some(({ hash }) => {
      const [first, last = first] = hash.match(/\d+/g).map(Number);
      return first <= number && number <= last;
    });
  }

  for (const [index, box] of document.querySelectorAll(".b-compare").entries()) {
    const lines = box.querySelectorAll(".x-line");
    const repeated = globalThis.BOOK_PANE.make("pre", { className: "branch-lines" });
    for (const row of box.querySelectorAll("tbody tr")) {
      const choice = globalThis.BOOK_PANE.make("input", {
        type: "radio",
        name: `branches-${index}`,
        ariaLabel: row.cells[0].textContent.trim(),
      });
      row.cells[0].prepend(choice);
      // The arrow keys also cause a click on the radio button that they select.
      row.addEventListener("click", () => {
        choice.checked = true;
        for (const line of lines) {
          const belongs = line.closest(".x-etcd") ? linksTo : quotes;
          line.classList.toggle("is-marked", belongs(row, line));
        }
        const marked = [...box.querySelectorAll(".x-etcd .is-marked")];
        repeated.replaceChildren(...marked.map((line) => line.dataset.n + line.textContent));
        row.cells[0].append(repeated);
      });
    }
    box.querySelector("tbody tr").click();
  }
})();
