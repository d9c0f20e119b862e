import { useRef, useState } from "preact/hooks";
import { apiUrl, stream, usePolled } from "../api";
import { bytes, hexDump, prettyJson, spacedHex, time } from "../format";
import { Dialog } from "../parts/forms";
import { Json } from "../parts/json";
import { Badge, Problem } from "../parts/layout";
import { LongTable } from "../parts/tables";
import { here, link, route } from "../route";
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

type Place = { partition: number; offset: number };

export const idOf = ({ partition, offset }: Place) => `${partition}.${offset}`;

/** The open record is part of the address. */
export const openRecord = (record?: Place) => location.replace(here({ record: record && idOf(record) }));

export const linkToRecord = (topic: string, place: Place, committed?: string) =>
  link("topics", {
    id: topic,
    from: "offset",
    at: place.offset,
    partition: place.partition,
    limit: 1,
    committed,
    record: idOf(place),
  });

export const noRecord = (topic: string, { partition, offset }: Place) =>
  `${topic}-${partition} has no record at offset ${offset}. It was deleted or compacted away, or is not committed.`;

type Shown = { topic: string; path: string };

/** Shows the record that the address names, even if it has since left the rows. */
export function OpenRecord({ topic, path, rows, id }: Shown & { rows: ShownRecord[]; id: string }) {
  const [partition, offset] = id.split(".").map(Number);
  const isIt = (record: ShownRecord) => idOf(record) === id;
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
    return found[0];
  }
  const { data, error } = usePolled<ShownRecord>(
    id,
    async (signal, last) => last ?? rows.find(isIt) ?? read(signal),
    0,
  );
  return data ? <RecordDialog topic={topic} path={path} record={data} /> : <Problem error={error} />;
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
            <a class="button" href={linkToRecord(topic, record, route().query.committed)}>
              Link to this record
            </a>
            <button onClick={close}>Close</button>
          </div>
        </div>
      )}
    </Dialog>
  );
}
