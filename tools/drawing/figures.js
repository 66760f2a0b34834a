// Interactive figures: looks up a state in a recording, and draws it for the build or for a page.
//
// A recording (diagrams/recordings/NAME.json) has a state for every position of its controls.
// The script of a figure exports three functions, which get a view, {at, state, shared, stateAt}:
//
//   controls(view)      by name, the description of each control; see figure_controls.js
//   draw(view, width)   {height, parts}, where the height is the same for all states
//   sentence(view)      what the state shows, in words
//
// `stateAt({step: 0})` returns the state of a position that differs from `at` in these controls.
// A script that needs more than 600 px on a wide screen also exports that width as `WIDE`.

import * as btreePages from "./figure_btree_pages.js";
import * as cacheProgress from "./figure_cache_progress.js";
import * as clusterVersion from "./figure_cluster_version.js";
import * as historyPoints from "./figure_history_points.js";
import * as keyRevisions from "./figure_key_revisions.js";
import * as killMatrix from "./figure_kill_matrix.js";
import * as leaseCountdown from "./figure_lease_countdown.js";
import * as lockWaiters from "./figure_lock_waiters.js";
import * as plantedBug from "./figure_planted_bug.js";
import * as putFlames from "./figure_put_flames.js";
import * as putScaling from "./figure_put_scaling.js";
import * as quorumCheck from "./figure_quorum_check.js";
import * as revokedRole from "./figure_revoked_role.js";
import * as searchRuns from "./figure_search_runs.js";
import * as searchSteps from "./figure_search_steps.js";
import * as sharedChunks from "./figure_shared_chunks.js";
import * as slowApply from "./figure_slow_apply.js";
import * as slowWatchers from "./figure_slow_watchers.js";
import * as stalledLog from "./figure_stalled_log.js";
import * as tokenValidity from "./figure_token_validity.js";
import * as traceSteps from "./figure_trace_steps.js";
import * as unreadResponses from "./figure_unread_responses.js";
import * as walSectors from "./figure_wal_sectors.js";
import * as zeroedSector from "./figure_zeroed_sector.js";
import { controlsHtml } from "./figure_controls.js";
import { WIDTHS, figureSvg } from "./figure_parts.js";

export const FIGURES = {
  btree_pages: btreePages,
  cache_progress: cacheProgress,
  cluster_version: clusterVersion,
  history_points: historyPoints,
  key_revisions: keyRevisions,
  kill_matrix: killMatrix,
  lease_countdown: leaseCountdown,
  lock_waiters: lockWaiters,
  planted_bug: plantedBug,
  put_flames: putFlames,
  put_scaling: putScaling,
  quorum_check: quorumCheck,
  revoked_role: revokedRole,
  search_runs: searchRuns,
  search_steps: searchSteps,
  shared_chunks: sharedChunks,
  slow_apply: slowApply,
  slow_watchers: slowWatchers,
  stalled_log: stalledLog,
  token_validity: tokenValidity,
  trace_steps: traceSteps,
  unread_responses: unreadResponses,
  wal_sectors: walSectors,
  zeroed_sector: zeroedSector,
};

/** The position that is shown first: by the name of each control, its value. */
export const initialPosition = ({ controls }) =>
  Object.fromEntries(controls.map(({ name, initial }) => [name, initial]));

/** Everything that a page shows for one position of the controls. */
export function show(name, { controls, shared, states }, at, description) {
  const figure = FIGURES[name];
  const stateAt = (changes) =>
    states[JSON.stringify(controls.map((control) => ({ ...at, ...changes })[control.name]))];
  const view = { at, state: stateAt({}), shared, stateAt };
  const widths = { ...WIDTHS, wide: figure.WIDE ?? WIDTHS.wide };
  const [wide, narrow] = Object.entries(widths).map(([layout, width]) =>
    figureSvg(layout, width, figure.draw(view, width), description),
  );
  const sentence = figure.sentence(view);
  return { wide, narrow, width: widths.wide, sentence, controls: figure.controls(view) };
}

/** Handles the build's request for the initial state; see draw.mjs. */
export function initialView({ name, text, description }) {
  if (!Object.hasOwn(FIGURES, name))
    return { complaint: `no script draws ${name} — add one to tools/drawing/figures.js` };
  const recording = JSON.parse(text);
  const at = initialPosition(recording);
  const shown = show(name, recording, at, description);
  return { ...shown, controls: controlsHtml(name, shown.controls, recording.controls, at) };
}
