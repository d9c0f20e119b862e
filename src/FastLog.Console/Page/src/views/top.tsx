import { type Paged, useApi } from "../api";
import { bytes, compact, count, duration, plural, rate } from "../format";
import { Badge, Bar, Card, Heading, Loaded, Missing, Tabs } from "../parts/layout";
import { type Column, Filter, PagedTable, Table } from "../parts/tables";
import { here, link, route } from "../route";

type Figure = `${"bytesIn" | "recordsIn" | "bytesOut" | "recordsOut" | "replicationBytes" | "requests"}PerSecond`;
type Moment = "lastWrittenMs" | "lastReadMs";

type Row = Record<Figure | Moment | "errorsPerSecond", number | null> &
  Partial<Record<"topic" | "user" | "clientId" | "host", string>> & { partition?: number; isPartial: boolean };

type Usage = { rows: Paged<Row>; unknownBrokers: { brokerId: number; reason: string }[]; hidesOtherUsers: boolean };

type Key = Record<"key" | "readable" | "format", string | null> & { records: number; bytes: number };
type Sample = { records: number; bytes: number; fromMs: number; toMs: number; keys: Key[] };

const figure = (title: string, name: Figure, show: (value: number) => string): Column<Row> => [
  title,
  (row) => (row[name] === null ? "unknown" : (row.isPartial ? "≥ " : "") + show(row[name])),
  "number",
];

const ago = (title: string, name: Moment): Column<Row> => [
  title,
  (row) => {
    const atMs = row[name];
    if (atMs === null) return row.isPartial ? "unknown" : "–";
    return `${row.isPartial ? "≤ " : ""}${duration(Math.max(0, Date.now() - atMs))} ago`;
  },
  "number",
];

const errors: Column<Row> = [
  "Errors/s",
  ({ errorsPerSecond, isPartial, topic, user }) => {
    if (!errorsPerSecond) return errorsPerSecond === null ? "unknown" : "0";
    return <a href={link("trouble", { topic, user })}>{(isPartial ? "≥ " : "") + compact(errorsPerSecond)}</a>;
  },
  "number",
];

const figures = [
  figure("In", "bytesInPerSecond", rate),
  figure("Records in/s", "recordsInPerSecond", compact),
  figure("Out", "bytesOutPerSecond", rate),
  figure("Records out/s", "recordsOutPerSecond", compact),
  figure("Replication", "replicationBytesPerSecond", rate),
  figure("Requests/s", "requestsPerSecond", compact),
  errors,
];

const figuresAndTimes = [...figures, ago("Last write", "lastWrittenMs"), ago("Last read", "lastReadMs")];

const columns: Record<string, Column<Row>[]> = {
  Topic: [["Topic", ({ topic }) => <a href={here({ topic, tab: "clients" })}>{topic}</a>, "wrap"], ...figuresAndTimes],
  Partition: [
    ["Partition", (row) => `${row.topic}-${row.partition}`, "wrap"],
    ...figures,
    ["Keys", ({ topic, partition }) => <a href={here({ topic, partition })}>Sample keys</a>],
  ],
  User: [["User", ({ user }) => <a href={here({ user, tab: "topics" })}>{user}</a>, "wrap"], ...figuresAndTimes],
  Client: [
    [
      "Client",
      (row) => (
        <>
          <b>{row.clientId || "–"}</b>
          <small>{row.host ? `${row.user} at ${row.host}` : row.user}</small>
        </>
      ),
      "wrap",
    ],
    ...figuresAndTimes,
  ],
};

export function Top() {
  const { topic, user, sort, seconds } = route().query;
  const only = [topic && `topic ${topic}`, user].filter(Boolean).join(" and ");
  return (
    <>
      <Heading title="Top" about={only ? `The present load of ${only}.` : "Who causes the load now, on all brokers."}>
        {only && <a href={link("top")}>Show all</a>}
        <Filter
          name="sort"
          label="Order"
          options={{ "": "By bytes", Records: "By records", Requests: "By requests", Errors: "By errors" }}
        />
        <Filter name="seconds" label="Time" options={{ "": "Last 10 seconds", 60: "Last minute" }} />
      </Heading>
      <Tabs
        keep={{ topic, user, sort, seconds }}
        tabs={{
          Topics: <Rows by="Topic" />,
          ...(!user && { Partitions: <Rows by="Partition" /> }),
          Users: <Rows by="User" />,
          Clients: <Rows by="Client" />,
        }}
      />
    </>
  );
}

function Rows({ by }: { by: string }) {
  const { topic, user, sort, seconds, page, partition } = route().query;
  return (
    <Loaded answer={useApi<Usage>("top", { by, topic, user, sort, seconds, page })}>
      {({ rows, unknownBrokers, hidesOtherUsers }) => (
        <>
          <Missing
            title="The load of some brokers is unknown."
            reasons={unknownBrokers.map(({ brokerId, reason }) => `Broker ${brokerId}: ${reason}.`)}
          />
          {topic && partition && <Keys key={partition} topic={topic} partition={partition} />}
          <section class="card">
            <PagedTable label="usage" paged={rows} columns={columns[by]} empty="Nothing was counted lately." />
            {hidesOtherUsers && (by === "User" || by === "Client") && (
              <footer class="muted">You see only your own clients. Other users take Describe on the cluster.</footer>
            )}
          </section>
        </>
      )}
    </Loaded>
  );
}

function KeyText({ key, readable, format }: Key) {
  if (!key) return <span class="muted">{key === null ? "no key" : "empty"}</span>;
  return (
    <>
      {format && <Badge>{format}</Badge>}
      {readable ?? key}
    </>
  );
}

const Keys = ({ topic, partition }: { topic: string; partition: string }) => (
  <Card title={`Heaviest keys of ${topic}-${partition}`}>
    <Loaded answer={useApi<Sample>("top/keys", { topic, partition, sort: route().query.sort }, 0)}>
      {(sample) => (
        <>
          <Table
            label="keys"
            rows={sample.keys}
            empty="The partition has no records."
            columns={[
              ["Key", KeyText, "wrap"],
              ["Records", (row) => count(row.records), "number"],
              ["Size", (row) => bytes(row.bytes), "number"],
              ["Share of bytes", (row) => <Bar share={row.bytes / sample.bytes} />],
            ]}
          />
          <footer class="muted">
            A sample of {plural(sample.records, "newest record")}, over {duration(sample.toMs - sample.fromMs)}.
          </footer>
        </>
      )}
    </Loaded>
  </Card>
);
