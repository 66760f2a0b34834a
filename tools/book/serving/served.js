// On every page that `./book read` serves: a rebuild reloads it, and a chapter says how far a tree
// of the reader's own is there. It stands in the page itself; server.py puts it there.
{
  const { changes, version } = document.currentScript.dataset;
  let events = null;
  // A browser opens at most six connections to one server, so a hidden tab gives up its own.
  const listen = () => {
    events?.close();
    if (document.hidden) return;
    events = new EventSource(changes);
    events.onmessage = ({ data }) => {
      if (data !== version) location.reload();
    };
  };
  document.addEventListener("visibilitychange", listen);
  listen();

  const opening = document.querySelector(".chapter-number");
  if (opening) {
    const words = document.createElement("span");
    words.className = "chapter-part";
    words.title = "./book own status";
    opening.append(words);
    const ask = async () => {
      const answer = await fetch(`/__book/tree${location.pathname}`);
      if (answer.ok) words.textContent = await answer.text();
    };
    addEventListener("focus", ask); // the reader comes back from an editor
    ask();
  }
}
