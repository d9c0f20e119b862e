import { Json } from "./json";

type Line = { sign: "+" | "-" | " "; text: string };

/** Beyond so many pairs of lines, all that lies between the first and the last change counts as changed. */
const pairsMax = 4_000_000;

/** Keeps the longest common subsequence of lines. */
function compare(before: string[], after: string[]): Line[] {
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && before[head] === after[head]) head++;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const [old, now] = [before, after].map((lines) => lines.slice(head, lines.length - tail));
  const isSmall = old.length * now.length <= pairsMax;
  const width = now.length + 1;
  const common = new Uint16Array(isSmall ? (old.length + 1) * width : 0);
  const commonAfter = (i: number, j: number) => common[i * width + j] ?? 0;
  for (let i = old.length - 1; isSmall && i >= 0; i--) {
    for (let j = now.length - 1; j >= 0; j--) {
      common[i * width + j] =
        old[i] === now[j] ? commonAfter(i + 1, j + 1) + 1 : Math.max(commonAfter(i + 1, j), commonAfter(i, j + 1));
    }
  }
  const same = (text: string): Line => ({ sign: " ", text });
  const lines = after.slice(0, head).map(same);
  for (let i = 0, j = 0; i < old.length || j < now.length;) {
    if (old[i] === now[j]) {
      lines.push(same(old[i++]));
      j++;
    } else if (j === now.length || (i < old.length && commonAfter(i + 1, j) >= commonAfter(i, j + 1))) {
      lines.push({ sign: "-", text: old[i++] });
    } else {
      lines.push({ sign: "+", text: now[j++] });
    }
  }
  return lines.concat(after.slice(after.length - tail).map(same));
}

/** A text, with the lines marked that differ from an earlier one. */
export function Diff({ label, before, after }: { label: string; before?: string; after: string }) {
  return (
    <pre class="source" role="group" aria-label={label} tabIndex={0}>
      {before == null ? (
        <Json text={after} />
      ) : (
        compare(before.split("\n"), after.split("\n")).map(({ sign, text }) => {
          const line = `${sign} ${text}\n`;
          return sign === "+" ? <ins class="good">{line}</ins> : sign === "-" ? <del class="bad">{line}</del> : line;
        })
      )}
    </pre>
  );
}
