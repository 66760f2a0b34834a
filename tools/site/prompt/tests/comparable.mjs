// Removes from a command's output what may differ between the page and the real etcdctl.

/** IDs, addresses, times, and numbers that depend on when the log and the file were written. */
const MASKS = [
  [/(?<=Member |cluster ) +/g, ""],
  [/\b(?!7f{15}|f{16}|0{12}|9223372036854775|9007199254740993)([\da-f]{14,16}|\d{16,20})\b/g, "ID"],
  [/http:\/\/(127\.0\.0\.1|[a-e]):\d+/g, "URL"],
  [/\b[\d.]+[µm]s\b|(?<=took\W+)[\d.]+s|(?<="Took" : )0s|(?<=│ )0s|(?<="ts":")[^"]+/g, "TIME"],
  [/(?<=remaining\(|"ttl":|"TTL" : (?=\d+\n"GrantedTTL))\d+/g, "N"],
  [/(?<="(raft\w+|dbSize|dbSizeInUse|hash)" ?: ?)\d+/gi, "N"],
  [/[\d.]+ k?B(, | │ )[\d.]+ k?B\1\d+%|(?<=false(, | │ ))\d+\2\d+\2\d+|(?<=URL(, | │ ))\d+/g, "N"],
  [/,"stacktrace":.*/g, "}"],
];

/** Members are listed in the order of their IDs, which differ. Each row moves as a whole. */
const MEMBER_LISTS = [
  [/(?<="members":\[\{).*(?=\}\])/, "},{"],
  [/(?<=^ETCD_INITIAL_CLUSTER=").*(?=")/m, ","],
  [/(^(│ )?ID(,| │) (un)?started.*\n)+/m, /(?<=\n)/],
  [/(^"ID" : .*\n"Name" : (.+\n)+\n)+/m, /(?<=\n\n)/],
];

function withSortedMembers(text, [list, separator]) {
  const joint = typeof separator === "string" ? separator : "";
  return text.replace(list, (rows) => rows.split(separator).sort().join(joint));
}

export function comparable(lines, status) {
  const text = lines
    .join("\n")
    .replace(/^.*"msg":"retrying of unary invoker failed".*\n/gm, "")
    .replace(/\n*(Did you mean this\?|Run 'etcdctl --help')[^]*/, "")
    .replace(/(^|\n)Usage:\n[^]*?(?=\nError: |$)/, "")
    .replace(/^[┌│├└].*/gm, (row) => row.replace(/([ ─])\1+/g, "$1"));
  const masked = MASKS.reduce((all, [pattern, mask]) => all.replace(pattern, mask), text);
  return MEMBER_LISTS.reduce(withSortedMembers, `${masked.replace(/^\n/, "")}\nexit ${status}`);
}
