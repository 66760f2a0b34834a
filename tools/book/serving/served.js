// server.py inlines this script into every page that `./book read` serves. It reloads the page
// after a rebuild, and shows in each chapter the progress of the reader's `./book own` tree.
{
  const { changes, version } = document.currentScript.dataset;
  let events = null;
  const reload = () => {
    if (!("notice" in document.body.dataset)) return location.reload();
    // A reload would keep the notice's scroll position and ignore the address's #anchor. A browser
    // loads an address with an anchor afresh only if it is at another address.
    const address = location.href;
    history.replaceState(null, "", changes);
    location.replace(address);
  };
  // A browser opens at most six connections to one server, so a hidden tab closes its connection.
  const listen = () => {
    events?.close();
    if (document.hidden) return;
    events = new EventSource(changes);
    events.onmessage = ({ data }) => {
      if (data !== version) reload();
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
    const fetchProgress = async () => {
      const answer = await fetch(`/__book/tree${location.pathname}`);
      if (answer.ok) words.textContent = await answer.text();
    };
    addEventListener("focus", fetchProgress); // the reader comes back from an editor
    fetchProgress();
  }
}
