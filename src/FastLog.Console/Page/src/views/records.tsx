import { useEffect, useRef, useState } from "preact/hooks";
import { apiUrl, type Failure, send, stream } from "../api";
import { count, optionalNumber, pairs, plural, time } from "../format";
import { Action, Check, Field, type Values, valuesOf } from "../parts/forms";
import { Badge, Missing, Problem } from "../parts/layout";
import { Table } from "../parts/tables";
import { go, here, route } from "../route";
import { Excerpt, RecordDialog, type ShownRecord } from "./record";

type Step = {
  records: ShownRecord[];
  scanned?: number;
  total?: number;
  next?: string;
  skipped?: boolean;
  error?: string;
  missing?: string[];
};
type Scan = Step & { state: "starting" | "reading" | "done"; failure?: Failure };

const tailRecordsMax = 200;

const rescan = () => dispatchEvent(new Event("rescan"));

function useScan(url: string, isTail: boolean) {
  const [scan, setScan] = useState<Scan>({ records: [], state: "starting" });
  const reading = useRef(new AbortController());
  function stop(failure?: Failure) {
    reading.current.abort();
    setScan((scan) => ({ ...scan, state: "done", failure }));
  }
  async function start() {
    reading.current.abort();
    const { signal } = (reading.current = new AbortController());
    setScan({ records: [], state: "starting" });
    try {
      for await (const step of stream<Step>(url, signal)) {
        if (step.error) throw new Error(step.error);
        setScan((scan) => ({
          ...step,
          state: "reading",
          skipped: scan.skipped || step.skipped,
          records: [...scan.records, ...step.records].slice(-tailRecordsMax),
        }));
      }
      stop();
    } catch (failure) {
      if (!signal.aborted) stop(failure as Failure);
    }
  }
  useEffect(() => {
    const restart = () => (!isTail || reading.current.signal.aborted) && start();
    start();
    addEventListener("rescan", restart);
    return () => {
      reading.current.abort();
      removeEventListener("rescan", restart);
    };
  }, [url]);
  return [scan, stop] as const;
}

function download(name: string, records: ShownRecord[]) {
  const href = URL.createObjectURL(new Blob([JSON.stringify(records, null, 2)], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}

export function Records({ topic, path }: { topic: string; path: string }) {
  const { id: _id, tab: _tab, ...query } = route().query;
  const url = apiUrl(path, query);
  const isTail = query.from === "tail";
  const goesBack = (query.from ?? "newest") === "newest" && !query.search;
  const [scan, stop] = useScan(url, isTail);
  const [opened, open] = useState<ShownRecord | null>(null);
  const rows = scan.records.toSorted(
    (a, b) => (query.partition ? 0 : a.timestampMs - b.timestampMs) || a.offset - b.offset,
  );
  if (isTail || goesBack) rows.reverse();
  const running = scan.state !== "done";
  return (
    <>
      <RecordFilter topic={topic} />
      <section class="card">
        <header>
          <div class="row muted">
            {isTail && scan.state === "reading" && <Badge tone="good">Live</Badge>}
            <span>
              {plural(rows.length, "record")}
              {query.search && scan.total != null && ` found in ${count(scan.scanned)} of ${count(scan.total)} offsets`}
            </span>
            {running && !isTail && (
              <progress aria-label="Read so far" value={scan.scanned ?? 0} max={scan.total || 1} />
            )}
            {scan.skipped && <Badge tone="warn">Too fast to show them all</Badge>}
          </div>
          <div class="row">
            {running && <button onClick={() => stop()}>Stop</button>}
            {rows.length > 0 && <button onClick={() => download(`${topic}.json`, rows)}>Download</button>}
            {!running && scan.next && (
              <a class="button" href={here({ cursor: scan.next })}>
                {query.search ? "Continue search" : goesBack ? "Older" : "Newer"}
              </a>
            )}
          </div>
        </header>
        <Problem error={scan.failure} retry={rescan} />
        <Missing title="Records of some partitions are not shown." reasons={scan.missing ?? []} />
        <Table
          label="Records"
          rows={rows}
          keyOf={(record) => `${record.partition}/${record.offset}`}
          empty={
            running
              ? isTail
                ? "Waiting for new records…"
                : "Reading…"
              : !scan.failure && "No records here. Widen the range, or produce one."
          }
          columns={[
            [
              "Offset",
              (record) => (
                <button class="opens" onClick={() => open(record)}>
                  {record.offset}
                </button>
              ),
            ],
            ["Partition", (record) => record.partition],
            ["Time", (record) => <span class="muted">{time(record.timestampMs)}</span>],
            ["Key", (record) => <Excerpt data={record.key} length={28} />],
            ["Value", (record) => <Excerpt data={record.value} length={200} />, "clip"],
          ]}
        />
      </section>
      {opened && <RecordDialog topic={topic} path={path} record={opened} onClose={() => open(null)} />}
    </>
  );
}

function RecordFilter({ topic }: { topic: string }) {
  function onSubmit(event: Event) {
    event.preventDefault();
    const { since, until, ...values } = valuesOf(event.target as HTMLFormElement);
    const before = location.hash;
    // A search reads forwards.
    const from = values.search && values.from === "newest" ? "oldest" : values.from;
    go("topics", {
      id: topic,
      ...values,
      from,
      at: since ? Date.parse(since) : values.at,
      until: until && Date.parse(until),
    });
    if (location.hash === before) rescan();
  }
  return (
    <form class="filters" onSubmit={onSubmit}>
      <FilterFields key={location.hash} />
      <button>Show</button>
    </form>
  );
}

function FilterFields() {
  const { query } = route();
  const [from, setFrom] = useState(query.from ?? "newest");
  const at = from === query.from ? query.at : undefined;
  const local = (ms?: string) => ms && time(+ms).replace(" ", "T");
  return (
    <>
      <Field
        label="Start at"
        name="from"
        initial={from}
        onValue={setFrom}
        options={{ newest: "Newest", oldest: "Oldest", offset: "Offset", time: "Time range", tail: "Live tail" }}
      />
      {from === "offset" && <Field label="Offset" name="at" type="number" min={0} initial={at} required />}
      {from === "time" && (
        <>
          <Field label="From" name="since" type="datetime-local" step={1} initial={local(at)} required />
          <Field label="Until" name="until" type="datetime-local" step={1} initial={local(query.until)} />
        </>
      )}
      <Field label="Partition" name="partition" type="number" min={0} placeholder="All" initial={query.partition} />
      <Field label="Search for" name="search" placeholder="Exact text" initial={query.search} />
      <Field
        label="Search in"
        name="in"
        initial={query.in}
        options={{ "": "Everything", key: "Key", value: "Value", header: "Headers" }}
      />
      <Check label="Committed only" name="committed" initial={!!query.committed} />
    </>
  );
}

export function Produce({ path }: { path: string }) {
  async function run({ key, value, headers, partition, hex, tombstone }: Values) {
    const stored = await send<{ partition: number; offset: number }>("POST", path, {
      key: key || null,
      value: tombstone ? null : value,
      headers: pairs(headers),
      partition: optionalNumber(partition),
      hex: !!hex,
    });
    rescan();
    return `Written to partition ${stored.partition} at offset ${stored.offset}.`;
  }
  return (
    <Action primary label="Produce" title="Produce a record" run={run}>
      <div class="pair">
        <Field label="Key" name="key" placeholder="None" />
        <Field label="Partition" name="partition" type="number" min={0} placeholder="By key" />
      </div>
      <Field label="Value" name="value" rows={5} />
      <Field label="Headers" name="headers" rows={2} hint="One name=value on each line." />
      <div class="pair">
        <Check name="hex" label="Key and value are hex" />
        <Check name="tombstone" label="Tombstone (null value)" />
      </div>
    </Action>
  );
}
