import { useContext, useState } from "preact/hooks";
import { apiUrl, type Paged, send, SessionContext, useApi } from "../api";
import { count, optionalNumber, pairList, plural, time } from "../format";
import { Action, Check, Dialog, Field, type Values, valuesOf } from "../parts/forms";
import { Badge, Missing, Problem } from "../parts/layout";
import { Table } from "../parts/tables";
import { unquoted } from "../pasted";
import { go, here, type Query, route } from "../route";
import { rescan, type ShownRecord, useScan } from "../scan";
import { Excerpt, idOf, isOfOne, isReplaced, noRecord, OpenRecord, openRecord, otherRecord } from "./record";

const pageSize = 50;

// Times are shown to the second, so Until includes its whole second. The API's `until` is the first time left out.
const secondMs = 1000;

function download(name: string, records: ShownRecord[]) {
  const href = URL.createObjectURL(new Blob([JSON.stringify(records, null, 2)], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

function Download({ topic, path, query, rows }: { topic: string; path: string; query: Query; rows: ShownRecord[] }) {
  const [open, setOpen] = useState(false);
  const all = (format: string) =>
    apiUrl(`${path}/export`, { ...query, cursor: null, limit: isOfOne(query) ? 1 : null, format });
  return (
    <>
      <button onClick={() => setOpen(true)}>Download</button>
      {open && (
        <Dialog title="Download records" onClose={() => setOpen(false)}>
          {(close) => (
            <div class="stack">
              {query.from !== "tail" && (
                <>
                  <p>
                    {isOfOne(query)
                      ? "This record, uncut."
                      : "All records that match the filter, uncut, from the oldest on and at most 100,000."}
                  </p>
                  <p class="muted">
                    <code>fastlog produce TOPIC --json --file FILE</code> imports JSON lines unchanged. CSV is for
                    spreadsheets: it has an apostrophe before each =, +, - or @ that could begin a formula, also inside
                    a value. For exact values, choose JSON lines.
                  </p>
                  <div class="row">
                    <a class="button" href={all("jsonl")} download onClick={close}>
                      JSON lines
                    </a>
                    <a class="button" href={all("csv")} download onClick={close}>
                      CSV
                    </a>
                  </div>
                </>
              )}
              <p>The {plural(rows.length, "record")} on this page, as shown.</p>
              <div class="row">
                <button onClick={() => download(`${topic}.json`, rows)}>JSON</button>
              </div>
              <div class="row end">
                <button onClick={close}>Close</button>
              </div>
            </div>
          )}
        </Dialog>
      )}
    </>
  );
}

export function Records({ topic, path, isCopy }: { topic: string; path: string; isCopy: boolean }) {
  const { id: _id, tab: _tab, record: opened, mark: _mark, givenUp: _givenUp, ...given } = route().query;
  const query: typeof given = { from: "newest", ...given };
  const searches = query.search || query.field;
  const filters = searches || query.since || query.until || query.from === "time";
  const url = apiUrl(path, query);
  const isTail = query.from === "tail";
  const goesBack = query.from === "newest";
  const [scan, stop] = useScan(url, isTail);
  const only = isOfOne(query) ? { partition: +query.partition!, offset: +query.at! } : undefined;
  // Reading from an offset that is gone gives the next record.
  const found = scan.records.filter((record) => !only || record.offset === only.offset);
  const rows = found
    .filter((record) => !only || !isReplaced(record))
    .toSorted((a, b) => (query.partition ? 0 : a.timestampMs - b.timestampMs) || a.offset - b.offset);
  if (isTail || goesBack) rows.reverse();
  const running = scan.state !== "done";
  return (
    <>
      <RecordFilter topic={topic} shown={url} />
      {opened && <OpenRecord key={opened} id={opened} topic={topic} path={path} rows={rows} />}
      <section class="card">
        <header>
          <div class="row muted">
            {isTail && scan.state === "reading" && <Badge tone="good">Live</Badge>}
            <span>
              {plural(rows.length, "record")}
              {filters && scan.total != null && ` found in ${count(scan.scanned)} of ${count(scan.total)} offsets`}
            </span>
            {running && !isTail && (
              <progress aria-label="Read so far" value={scan.scanned ?? 0} max={scan.total || 1} />
            )}
            {scan.skipped && <Badge tone="warn">Too fast to show them all</Badge>}
          </div>
          <div class="row">
            {running && <button onClick={() => stop()}>Stop</button>}
            {rows.length > 0 && <Download topic={topic} path={path} query={query} rows={rows} />}
            {!running && !only && scan.next && (
              <a class="button" href={here({ cursor: scan.next, record: null, mark: null })}>
                {searches || (filters && rows.length < pageSize) ? "Continue search" : goesBack ? "Older" : "Newer"}
              </a>
            )}
          </div>
        </header>
        <Problem error={scan.failure} retry={rescan} />
        <Missing title="Some records are not shown." reasons={scan.missing ?? []} />
        <Table
          label="Records"
          rows={rows}
          keyOf={idOf}
          empty={
            running
              ? isTail
                ? "Waiting for new records…"
                : "Reading…"
              : !scan.failure &&
                (only
                  ? (found.length ? otherRecord : noRecord)(topic, only)
                  : searches
                    ? "No record matches. Change the search, or widen the range."
                    : `No records here. Widen the range${isCopy ? "" : ", or produce one"}.`)
          }
          columns={[
            [
              "Offset",
              (record) => (
                <button class="opens" onClick={() => openRecord(record)}>
                  {record.offset}
                </button>
              ),
            ],
            ["Partition", (record) => record.partition],
            ["Time", (record) => <span class="muted">{time(record.timestampMs)}</span>],
            ["Key", (record) => <Excerpt data={record.key} length={48} />],
            ["Value", (record) => <Excerpt data={record.value} length={200} />, "rest"],
          ]}
        />
      </section>
    </>
  );
}

function RecordFilter({ topic, shown }: { topic: string; shown: string }) {
  function onSubmit(event: Event) {
    event.preventDefault();
    const { since, until, matchCase, ...values } = valuesOf(event.target as HTMLFormElement);
    const before = location.hash;
    go("topics", {
      id: topic,
      ...values,
      field: unquoted(values.field),
      since: since && Date.parse(since),
      until: until && Date.parse(until) + secondMs,
      ignoreCase: (values.search || values.field) && !matchCase,
    });
    if (location.hash === before) rescan();
  }
  return (
    <form class="stack tight" onSubmit={onSubmit}>
      <FilterFields key={shown} />
    </form>
  );
}

function FilterFields() {
  const { query } = route();
  // The API's from=time is the oldest record since a time.
  const since = query.from === "time" ? query.at : query.since;
  const [from, setFrom] = useState(query.from === "time" ? "oldest" : (query.from ?? "newest"));
  const [field, setField] = useState(query.field);
  const local = (ms?: string, shiftMs = 0) => ms && time(+ms + shiftMs).replace(" ", "T");
  return (
    <>
      <div class="filters">
        <Field
          label="Start at"
          name="from"
          initial={from}
          onValue={setFrom}
          options={{ newest: "Newest", oldest: "Oldest", offset: "Offset", tail: "Live tail" }}
        />
        {from === "offset" && (
          <Field
            label="Offset"
            name="at"
            type="number"
            min={0}
            initial={from === query.from ? query.at : ""}
            required
          />
        )}
        <Field label="Partition" name="partition" type="number" min={0} placeholder="All" initial={query.partition} />
        {from !== "tail" && (
          <>
            <Field label="From" name="since" type="datetime-local" step={1} initial={local(since)} />
            <Field label="Until" name="until" type="datetime-local" step={1} initial={local(query.until, -1)} />
            <Check label="Stop at the first newer record" name="stopEarly" initial={query.stopEarly === "true"} />
          </>
        )}
        <Check label="Show uncommitted" name="committed" value="false" initial={query.committed === "false"} />
      </div>
      <div class="filters">
        <Field
          label="Search in"
          name="in"
          initial={query.in}
          options={{ "": "Everything", key: "Key", value: "Value", header: "Headers" }}
        />
        <Field label="Field" name="field" placeholder="Such as customer.id" initial={field} onValue={setField} />
        <Field
          label="Search for"
          name="search"
          placeholder={field ? "The field's whole value" : "Any text"}
          initial={query.search}
        />
        <Check
          label="Match case"
          name="matchCase"
          initial={!!(query.search || query.field) && query.ignoreCase !== "true"}
        />
        <button>Show</button>
      </div>
    </>
  );
}

function SchemaHints({ topic }: { topic: string }) {
  const { data } = useApi<Paged<{ subject: string }>>("subjects", { search: `${topic}-`, size: 500 }, 0);
  const parts = ["key", "value"].filter((part) => data?.items.some(({ subject }) => subject === `${topic}-${part}`));
  return parts.map((part) => (
    <p class="notice warn">
      This topic's {part}s have a schema. Choose “Encode {part} by its schema”, or its consumers cannot decode the
      record.
    </p>
  ));
}

export function Produce({ topic, path }: { topic: string; path: string }) {
  const { schemas } = useContext(SessionContext);
  async function run({ key, value, headers, partition, hex, tombstone, keySubject, valueSubject }: Values) {
    const stored = await send<{ partition: number; offset: number }>("POST", path, {
      key: key || null,
      value: tombstone ? null : value,
      headerList: pairList(headers),
      partition: optionalNumber(partition),
      hex: !!hex,
      keySubject: keySubject && `${topic}-key`,
      valueSubject: valueSubject && `${topic}-value`,
    });
    rescan();
    return `Written to partition ${stored.partition} at offset ${stored.offset}.`;
  }
  return (
    <Action primary label="Produce" title="Produce a record" run={run}>
      <div class="pair">
        <Field label="Key" name="key" placeholder="None" data-exact />
        <Field label="Partition" name="partition" type="number" min={0} placeholder="By key" />
      </div>
      <Field label="Value" name="value" rows={5} />
      <Field label="Headers" name="headers" rows={2} hint="One name=value on each line." />
      {schemas && <SchemaHints topic={topic} />}
      <div class="pair">
        <Check name="hex" label="Key and value are hex" />
        <Check name="tombstone" label="Tombstone (null value)" />
        {schemas && (
          <>
            <Check name="keySubject" label="Encode key by its schema" />
            <Check name="valueSubject" label="Encode value by its schema" />
          </>
        )}
      </div>
    </Action>
  );
}
