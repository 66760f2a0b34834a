// The common forms of echo, printf, grep and cut, which feed etcdctl or pick from its output.
import { onlyAs } from "./builtins.js";
import { unescaped } from "./escapes.js";

function echo(args, { write }) {
  let options = "";
  while (/^-[neE]+$/.test(args[0])) options += args.shift();
  const text = args.join(" ");
  write(/e[^E]*$/.test(options) ? unescaped(text, { isEcho: true }) : text);
  if (!options.includes("n")) write("\n");
}

function printf([format = "-", ...values], { write }) {
  const parts = format.split(/(%.?)/s);
  const isKnown = (part) => !part.startsWith("%") || /^%[s%]$/.test(part);
  if (format.startsWith("-") || !parts.every(isKnown)) onlyAs("printf 'TEXT %s\\n' [VALUE…]");
  const filled = (part) =>
    part === "%s" ? (values.shift() ?? "") : unescaped(part.replace("%%", "%"));
  do write(parts.map(filled).join(""));
  while (values.length && parts.includes("%s"));
}

async function eachLine({ readLine }, use) {
  for (let line; (line = await readLine());) use(line.replace(/\n$/, ""));
}

/** Accepts only the patterns that mean the same to grep and to JavaScript. */
async function grep(args, process) {
  let options = "";
  while (/^-[Eiov]+$/.test(args[0])) options += args.shift();
  const [pattern] = args;
  const atom = /(?:[^\\[\]^$*+?(){}|]|\[\^?[\w -]+\])/.source;
  const portable = new RegExp(
    `^(?!-)\\^?(?:${atom}${options.includes("E") ? "[*+?]" : "\\*"}?)+\\$?$`,
  );
  const usage = "grep [-Eiov] PATTERN";
  if (args.length !== 1 || !portable.test(pattern) || /o.*v|v.*o/.test(options)) onlyAs(usage);
  let expression;
  try {
    expression = new RegExp(pattern, options.includes("i") ? "gisu" : "gsu");
  } catch {
    onlyAs(usage);
  }
  let status = 1;
  await eachLine(process, (line) => {
    const found = line.match(expression);
    if (Boolean(found) === options.includes("v")) return;
    status = 0;
    for (const text of options.includes("o") ? found.filter(Boolean) : [line]) process.print(text);
  });
  return status;
}

export async function cutFields(args, process) {
  const [, delimiter, first, isOpen] =
    /^-d\0?([ -~\t])\0-f\0?([1-9]\d*)(-?)$/.exec(args.join("\0")) ??
    onlyAs("cut -d CHARACTER -f FIELD");
  await eachLine(process, (line) => {
    const fields = line.split(delimiter);
    const chosen = fields.slice(first - 1, isOpen ? undefined : Number(first));
    process.print(fields.length === 1 ? line : chosen.join(delimiter));
  });
}

export const TEXT_TOOLS = {
  echo,
  printf,
  grep,
  egrep: (args, process) => grep(["-E", ...args], process),
};
