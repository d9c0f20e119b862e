const tokens = /("(?:\\.|[^"\\])*"?)(\s*:)?|-?\d[\d.eE+-]*|\b(?:true|false|null)\b/g;

/** Colours JSON, also when it is cut short. The pieces are text nodes, so nothing in them can become markup. */
export function Json({ text }: { text: string }) {
  if (!/^\s*(\{\s*["}]|\[\s*["{[\]\d-])/.test(text)) return <>{text}</>;
  const pieces = [];
  let end = 0;
  for (const { 0: all, 1: quoted, 2: colon, index } of text.matchAll(tokens)) {
    const token = quoted ?? all;
    const kind = colon ? "name" : quoted ? "text" : "literal";
    pieces.push(text.slice(end, index), <span class={`json-${kind}`}>{token}</span>);
    end = index + token.length;
  }
  return <>{[...pieces, text.slice(end)]}</>;
}
