// The parts that the commands share in the formats simple, fields and table. Each returns lines.
import { fromBase64, hexOf } from "./bytes.js";
import { hex, quote } from "./go.js";

/** A key and its value in the simple format. */
export const pairLines = (kv, flags) =>
  [kv.key, kv.value].map((each = "") => (flags.hex ? hexOf(atob(each), "\\x") : fromBase64(each)));

/** Writes {Name: value} in the fields format. A missing value is a zero that JSON omitted. */
export const fieldLines = (values, prefix = "") =>
  Object.entries(values).map(([name, value]) => `"${prefix}${name}" : ${value ?? 0}`);

export const quoteBytes = (base64) => quote(fromBase64(base64));
export const leaseField = (id = 0n, flags) => (flags.hex ? hex(id, 16) : id);
export const memberField = (id = 0n, flags) => (flags.hex ? hex(id) : id);

export const headerFields = ({ header = {} }, flags) =>
  fieldLines({
    ClusterID: memberField(header.cluster_id, flags),
    MemberID: memberField(header.member_id, flags),
    ...(header.revision > 0 && { Revision: header.revision }),
    RaftTerm: header.raft_term,
  });

export const pairFields = (kv, flags, prefix) =>
  fieldLines(
    {
      Key: quoteBytes(kv.key),
      CreateRevision: kv.create_revision,
      ModRevision: kv.mod_revision,
      Version: kv.version,
      Value: quoteBytes(kv.value),
      Lease: leaseField(kv.lease, flags),
    },
    prefix,
  );

/** The formats simple and table for rows of cells. */
export const tabular = (titles, rows) => ({
  simple: () => rows.map((row) => row.join(", ")),
  table: () => tableLines(titles, rows),
});

export function tableLines(titles, rows) {
  const cells = rows.map((row) => row.map((cell) => String(cell).trim()));
  const widths = titles.map((title, i) => Math.max(title.length, ...cells.map((r) => r[i].length)));
  const rule = ([left, middle, right]) =>
    left + widths.map((width) => "─".repeat(width + 2)).join(middle) + right;
  const line = (row) => `│ ${row.map((cell, i) => cell.padStart(widths[i])).join(" │ ")} │`;
  const centered = titles.map((title, i) =>
    title.padEnd(Math.ceil((widths[i] + title.length) / 2)),
  );
  const body = cells.length ? [rule("├┼┤"), ...cells.map(line)] : [];
  return [rule("┌┬┐"), line(centered), ...body, rule("└┴┘")];
}

/** Writes a size in decimal units, with one decimal place below ten. */
export function formatSize(size = 0n) {
  const bytes = Number(size);
  if (bytes < 10) return `${bytes} B`;
  const power = Math.floor(Math.log10(bytes) / 3);
  const amount = Math.round((bytes / 1000 ** power) * 10) / 10;
  // Go rounds a half to the even neighbour.
  const whole = amount % 2 === 0.5 ? Math.floor(amount) : Math.round(amount);
  return `${amount < 10 ? amount.toFixed(1) : whole} ${["B", "kB", "MB", "GB", "TB", "PB", "EB"][power]}`;
}
