import { useRef, useState } from "preact/hooks";
import { apiUrl, stream, usePolled } from "../api";
import { bytes, hexDump, prettyJson, spacedHex, time } from "../format";
import { Dialog } from "../parts/forms";
import { Json } from "../parts/json";
import { Badge, Problem } from "../parts/layout";
import { LongTable } from "../parts/tables";
import { here, link, type Query, route } from "../route";
import type { Data, ShownRecord, Step } from "../scan";
import { Resend } from "./resend";
import { schemaTypes } from "./schemas";

const binaryKind = ({ readable, size }: Data) => (!readable ? "hex" : size === 16 ? "UUID" : `int${8 * size}`);

export function Excerpt({ data, length = 1024 }: { data: Data | null; length?: number }) {
  if (!data || !(data.size || data.decoded)) return <i class="muted">{data ? "empty" : "null"}</i>;
  const json = data.decoded?.readable ?? data.decoded?.json;
  const text = json ?? data.text ?? data.readable ?? spacedHex(data.hex!.slice(0, length));
  return (
    <>
      {json ? (
        <Badge tone="good">{schemaTypes[data.decoded!.type!]}</Badge>
      ) : (
        data.hex && <Badge>{binaryKind(data)}</Badge>
      )}
      <code>
        <Json text={text.slice(0, length)} />
        {(data.cut || text.length > length) && "…"}
      </code>
    </>
  );
}

const hexOf = (text: string) =>
  Array.from(new TextEncoder().encode(text), (byte) => byte.toString(16).padStart(2, "0")).join("");

function Part({ title, data, url }: { title: string; data: Data | null; url: string }) {
  const decoded = data?.decoded;
  const text = decoded?.readable ?? decoded?.json ?? data?.text ?? data?.readable;
  const [asHex, setAsHex] = useState(text == null);
  const [copied, setCopied] = useState(false);
  const shown = useRef<HTMLPreElement>(null);
  if (!data || !(data.size || decoded))
    return (
      <h3>
        {title} <Excerpt data={data} />
      </h3>
    );
  const content = asHex ? (data.hex ?? hexOf(data.text!)) : text!;
  const isCut = decoded?.json && !asHex ? decoded.cut : data.cut;
  function copy() {
    // The copy has times as numbers, so that its schema can encode it again.
    if (navigator.clipboard)
      return navigator.clipboard.writeText(asHex ? content : (decoded?.json ?? content)).then(() => setCopied(true));
    // Browsers offer the clipboard only to localhost and HTTPS.
    getSelection()!.selectAllChildren(shown.current!);
    setCopied(document.execCommand("copy"));
  }
  return (
    <section aria-label={title}>
      <div class="row">
        <h3>
          {title} <span class="muted">{bytes(data.size)}</span>
        </h3>
        {text && <button onClick={() => setAsHex(!asHex)}>{asHex ? "Text" : "Hex"}</button>}
        {!isCut && <button onClick={copy}>{copied ? "Copied" : "Copy"}</button>}
        <a class="button" href={url} download>
          Download
        </a>
      </div>
      {decoded && (
        <p class="muted">
          {decoded.type && `${schemaTypes[decoded.type]} ${decoded.name ?? ""} · `}
          {decoded.schemaId && decoded.type ? (
            <a href={link("schemas", { schemaId: decoded.schemaId })}>Schema {decoded.schemaId}</a>
          ) : (
            `Schema ${decoded.schemaId ?? "named by a header"}`
          )}
          {decoded.error && ` · not decoded: ${decoded.error}`}
        </p>
      )}
      <pre ref={shown} tabIndex={0} class={asHex ? "" : "wrap"}>
        {asHex ? hexDump(content) : <Json text={prettyJson(content)} />}
      </pre>
      {isCut && <small>This is only the beginning. Download it to see all.</small>}
    </section>
  );
}

export type Place = { partition: number; offset: number };

export const idOf = ({ partition, offset }: Place) => `${partition}.${offset}`;

/** A hash of a record's time and content. A topic that is created again has other records at the same offsets. */
function markOf({ timestampMs, key, value }: ShownRecord) {
  const parts = [key, value].map((data) => data && `${data.size} ${(data.text ?? data.hex)?.slice(0, 1024)}`);
  const letters = [...`${timestampMs} ${parts}`];
  return (letters.reduce((hash, letter) => Math.imul(hash ^ letter.codePointAt(0)!, 16777619), 1) >>> 0).toString(36);
}

/** Whether a record is another one than the address was made for. */
export function isReplaced(record: ShownRecord) {
  const { mark } = route().query;
  return !!mark && mark !== markOf(record);
}

/** Whether the address is a link to one record. */
export const isOfOne = ({ from, partition, limit }: Query) => from === "offset" && partition != null && limit === "1";

/** The open record is part of the address. */
export function openRecord(record?: ShownRecord) {
  const { query } = route();
  const mark = record ? markOf(record) : isOfOne(query) ? query.mark : null;
  location.replace(here({ record: record && idOf(record), mark }));
}

export const linkToRecord = (topic: string, place: Place, more: Query) =>
  link("topics", {
    id: topic,
    from: "offset",
    at: place.offset,
    partition: place.partition,
    limit: 1,
    record: idOf(place),
    ...more,
  });

export const noRecord = (topic: string, { partition, offset }: Place) =>
  `${topic}-${partition} has no record at offset ${offset}. It was deleted or compacted away, or is not committed.`;

export const otherRecord = (topic: string, { partition, offset }: Place) =>
  `The record of this link is gone. ${topic}-${partition} has another one at offset ${offset} now, ` +
  "because the topic was created again or its log was truncated.";

type Shown = { topic: string; path: string };

/** Shows the record that the address names, even if it has since left the rows. */
export function OpenRecord({ topic, path, rows, id }: Shown & { rows: ShownRecord[]; id: string }) {
  const [partition, offset] = id.split(".").map(Number);
  const isIt = (record: ShownRecord) => idOf(record) === id;
  const isLinked = (record: ShownRecord) => isIt(record) && !isReplaced(record);
  async function read(signal: AbortSignal) {
    const query = { from: "offset", at: offset, partition, limit: 1, committed: route().query.committed };
    const found: ShownRecord[] = [];
    const reasons: string[] = [];
    for await (const step of stream<Step>(apiUrl(path, query), signal)) {
      if (step.error) throw new Error(step.error);
      found.push(...step.records.filter(isIt));
      reasons.push(...(step.missing ?? []));
    }
    if (!found.length) throw new Error(reasons[0] ?? noRecord(topic, { partition, offset }));
    if (isReplaced(found[0])) throw new Error(otherRecord(topic, found[0]));
    return found[0];
  }
  const { data, error } = usePolled<ShownRecord>(
    `${id} ${route().query.mark}`,
    async (signal, last) => (last && !isReplaced(last) ? last : (rows.find(isLinked) ?? read(signal))),
    0,
  );
  return data && !isReplaced(data) ? (
    <RecordDialog topic={topic} path={path} record={data} />
  ) : (
    <Problem error={error} />
  );
}

function RecordDialog({ topic, path, record }: Shown & { record: ShownRecord }) {
  const onClose = () => openRecord();
  const { partition, offset, headers, headersCount } = record;
  const url = apiUrl(`${path}/${partition}/${offset}`);
  return (
    <Dialog wide title={`Offset ${offset} of ${topic}-${partition}`} onClose={onClose}>
      {(close) => (
        <div class="stack">
          <p class="muted">
            {time(record.timestampMs)} · timestamp {record.timestampMs}
          </p>
          {record.timestampMs > Number(route().query.givenUp) && (
            <p class="notice warn">
              This record is newer than its dead letter. If the topic was created again since, it is not the original.
            </p>
          )}
          <Part title="Key" data={record.key} url={`${url}/key`} />
          <Part title="Value" data={record.value} url={`${url}/value`} />
          {headersCount > 0 && (
            <div class="card">
              <LongTable
                label="Headers"
                rows={headers}
                columns={[
                  ["Header", (header) => <Excerpt data={header.key} />, "wrap"],
                  ["Value", (header) => <Excerpt data={header.value} />, "wrap"],
                ]}
              />
            </div>
          )}
          {headersCount > headers.length && <small>{headersCount - headers.length} more headers are not shown.</small>}
          <div class="row end">
            <Resend topic={topic} path={`${path}/${partition}/${offset}`} record={record} onSent={onClose} />
            <a
              class="button"
              href={linkToRecord(topic, record, { committed: route().query.committed, mark: markOf(record) })}
            >
              Link to this record
            </a>
            <button onClick={close}>Close</button>
          </div>
        </div>
      )}
    </Dialog>
  );
}
