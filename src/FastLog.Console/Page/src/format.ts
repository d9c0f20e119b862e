type Figure = number | null | undefined;

const unknown = "–";
const rounded = (value: number) => `${+value.toFixed(value < 1 ? 2 : value < 100 ? 1 : 0)}`;

function scaled(value: Figure, units: [string, number][]) {
  if (value == null || value < 0) return unknown;
  const [unit, size] = units.findLast(([, size]) => value >= size) ?? units[0];
  return rounded(value / size) + unit;
}

export const count = (value: Figure) => value?.toLocaleString("en-US") ?? unknown;
/** A sum that may leave something out. */
export const atLeast = (value: Figure, isPartial: boolean) => (isPartial && value != null ? "≥ " : "") + count(value);
export const plural = (value: number, noun: string) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
export const compact = (value: Figure) =>
  scaled(
    value,
    ["", "k", "M", "G"].map((unit, at) => [unit, 1000 ** at]),
  );
export const bytes = (value: Figure) =>
  scaled(
    value,
    [" B", " KiB", " MiB", " GiB", " TiB"].map((unit, at) => [unit, 1024 ** at]),
  );
/** In decimal units, as disks are sold and as the brokers' sentences have them. */
export const rate = (bytesPerSecond: Figure) =>
  scaled(bytesPerSecond, Object.entries({ " B/s": 1, " KB/s": 1e3, " MB/s": 1e6 }));
export const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);
/** A finding may begin with the name of a topic or a key, which must keep its case. */
export const sentence = (text: string) =>
  (/^[a-z]+ (?!of )/.test(text) ? capital(text) : text) + (text.endsWith(".") ? "" : ".");
export const duration = (ms: Figure) =>
  scaled(ms, Object.entries({ " ms": 1, " s": 1e3, " min": 6e4, " h": 36e5, " d": 864e5 }));

/** How the number of a config is shown, if its name says that it is a time or a size. */
export const unitOf = (key: string) => (key.endsWith(".ms") ? duration : key.endsWith(".bytes") ? bytes : null);

/** Local time as 2026-12-24 18:30:00. */
export const time = (ms: number) => (ms < 0 ? unknown : new Date(ms).toLocaleString("sv-SE"));

export const sum = <T>(items: T[], of: (item: T) => number) => items.reduce((total, item) => total + of(item), 0);

export const optionalNumber = (text?: string) => (text ? Number(text) : undefined);

/** Reads lines of name=value, in their order. A name may be repeated. */
export function pairList(text: string) {
  const lines = text.split(/\r?\n/).filter((line) => line.trim());
  return lines.map((line) => {
    const at = line.indexOf("=");
    if (at < 1) throw new Error(`"${line}" is not name=value.`);
    return { name: line.slice(0, at).trim(), value: line.slice(at + 1).trim() };
  });
}

export const pairs = (text: string) => Object.fromEntries(pairList(text).map(({ name, value }) => [name, value]));

/** Indents JSON token by token: parsing and printing it would round large numbers. Other text stays as it is. */
export function prettyJson(text: string) {
  try {
    JSON.parse(text);
  } catch {
    return text;
  }
  let depth = 0;
  const newLine = (change: number) => "\n" + "  ".repeat(Math.min(32, (depth += change)));
  return text.replace(/"(?:\\.|[^"\\])*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    return token === "," ? token + newLine(0) : token === ":" ? ": " : token.trim();
  });
}

export const spacedHex = (hex: string) => hex.replace(/..(?!$)/g, "$& ");

export function hexDump(hex: string) {
  const letter = (byte: string) => (byte >= "20" && byte < "7f" ? String.fromCharCode(parseInt(byte, 16)) : ".");
  return (hex.match(/.{1,32}/g) ?? [])
    .map(
      (row, at) =>
        `${(at * 16).toString(16).padStart(4, "0")}  ${spacedHex(row).padEnd(47)}  ${row.replace(/../g, letter)}`,
    )
    .join("\n");
}
