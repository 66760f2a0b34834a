// Describes a trace in sentences, for the transcript and for screen readers.

import { _, listed, translated, withRemark } from "./language.js";
import { textOf, translateText } from "./texts.js";
import { complete } from "./trace.js";

// Translators: {who} and {to} are names of threads or nodes, {on} of channels; {text} is a value.
const WORDS = {
  call: (it) => (it.text ? _("{who} calls {text}", it) : _("{who} calls", it)),
  return: (it) => (it.text ? _("{who} returns {text}", it) : _("{who} returns", it)),
  note: ({ who, text }) => (who ? _("{who}: {text}", { who, text }) : text),
  park: (it) => withRemark(it.on ? _("{who} waits on {on}", it) : _("{who} waits", it), it.text),
  wake: (it) => withRemark(it.on ? _("{who} wakes with {on}", it) : _("{who} wakes", it), it.text),
  handoff: (it) => _("{who} hands {text} to {to} on {on}", valued(it)),
  buffer: (it) => _("{who} puts {text} into the buffer of {on}", valued(it)),
  take: (it) => _("{who} takes {text} from the buffer of {on}", valued(it)),
  close: (it) => withRemark(_("{who} closes {on}", it), it.text),
  drop: (it) => loss(valued(it)),
  state: (it) => withRemark(change({ ...it, state: translated(it.state) }), it.text),
  log: (it) => withRemark(logWords(it), it.text),
  send: (it) => (it.text ? _("{who} sends {text} to {to}", it) : _("{who} sends to {to}", it)),
  arrive: (it) => (it.text ? _("{who} receives {text}", it) : _("{who} receives", it)),
  crash: (it) => withRemark(_("{who} crashes", it), it.text),
  restart: (it) => withRemark(_("{who} restarts", it), it.text),
};

const valued = (it) => ({ ...it, text: it.text || _("a value") });

const change = (it) =>
  it.term ? _("{who} becomes {state} in term {term}", it) : _("{who} becomes {state}", it);

function loss(it) {
  if (!it.to) return it.on ? _("{who} loses {text} on {on}", it) : _("{who} loses {text}", it);
  return it.on
    ? _("{who} loses {text}, sent to {to} on {on}", it)
    : _("{who} loses {text}, sent to {to}", it);
}

function logWords({ who, log, first, commit }) {
  const facts = { who, first, commit, terms: log.join(" "), index: first - 1 };
  if (log.length)
    return _("{who} has a log with terms {terms} from index {first}, committed to {commit}", facts);
  return first > 1
    ? _("{who} has an empty log after index {index}, committed to {commit}", facts)
    : _("{who} has an empty log, committed to {commit}", facts);
}

/** One event of a trace, without its number. */
export function sentence({ lanes }, raw) {
  const event = complete(raw);
  const named = (id) => (id ? translateText(lanes.find((lane) => lane.id === id).label) : "");
  return WORDS[event.kind]({
    ...event,
    text: textOf(event),
    who: named(event.lane),
    to: named(event.to),
    on: listed(event.channels),
  });
}

const channelWords = (channel) =>
  channel.capacity ? _("{name} (buffer of {capacity})", channel) : _("{name} (no buffer)", channel);

/** The whole trace as text: title, lanes, channels, one numbered line for each event. */
export function transcript(trace) {
  const { title, lanes, channels, events } = trace;
  const names = listed(lanes.map(({ label }) => translateText(label)));
  const lines = [translateText(title), _("lanes: {names}", { names })];
  if (channels.length)
    lines.push(_("channels: {names}", { names: listed(channels.map(channelWords)) }));
  const width = String(events.at(-1).seq).length;
  lines.push(
    ...events.map((event) => `${String(event.seq).padStart(width)}  ${sentence(trace, event)}`),
  );
  return `${lines.join("\n")}\n`;
}
