// Draws the revision that a watch cache has reached, and the one that a consistent list needs.
// diagrams/figures/cache_progress.cpp records the states.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { tracks } from "./figure_tracks.js";
import { _, joinSentences, ngettext } from "./language.js";

const FIRST = 41;
const REVISIONS = 3;

export const controls = ({ at }) => ({
  step: {
    label: _("Time"),
    value: [_("one write"), _("two more writes"), _("a list arrives"), _("etcd responds")][at.step],
  },
  pod: buttons(_("Revision 42 writes"), at.pod, [_("a Node"), _("another Pod")]),
});

const podsIn = ({ pods }) => ngettext("{count} Pod", "{count} Pods", pods);

export function draw({ at, state }, width) {
  const t = tracks(width, REVISIONS, ["etcd", _("Cache"), _("List")]);
  const [etcd, cache, required] = [state.etcd, state.cache, state.required].map(
    (revision) => revision - FIRST + 1,
  );
  const written = ["Pod", at.pod ? "Pod" : "Node", "Deployment"].slice(0, etcd);
  const list = state.isAnswered
    ? t.bar(2, 0, required, "f-green", _("answered with {pods}", { pods: podsIn(state) }))
    : t.bar(2, 0, required, "f-amber", _("waits for revision {required}", state));
  const parts = [
    written.map((kind, i) => t.bar(0, i, i + 1, kind === "Pod" ? "f-blue" : "f-grey", kind)),
    t.bar(1, 0, cache, "f-blue", podsIn(state)),
    cache < etcd ? t.bar(1, cache, etcd, "f-absent", _("unknown")) : "",
    state.required ? list : "",
    t.axis(
      draws
        .fromTo(0, REVISIONS - 1)
        .map((i) => [i + 0.5, _("rev. {revision}", { revision: FIRST + i })]),
    ),
  ];
  return t.finish(parts, [
    ["f-blue", _("Pods")],
    ["f-grey", _("other resources, which send the cache no event")],
  ]);
}

export function sentence({ at, state }) {
  const now = _("etcd is at revision {etcd}, and the cache at {cache}.", state);
  if (!state.required) {
    const kind = at.pod ? "Pod" : "Node";
    return joinSentences(
      now,
      at.step ? _("The cache cannot tell that revision 42 wrote a {kind}.", { kind }) : "",
    );
  }
  return joinSentences(
    now,
    state.isAnswered
      ? _("etcd’s confirmation has followed all events, so the list returns {pods}.", {
          pods: podsIn(state),
        })
      : _("The list waits, and the API server asks etcd to confirm the watcher’s progress."),
  );
}
