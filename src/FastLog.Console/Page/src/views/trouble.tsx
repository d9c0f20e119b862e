import { bytes, count, duration } from "../format";
import { Badge, Heading, Tabs } from "../parts/layout";
import { type Column, Filter, List } from "../parts/tables";
import { link, route } from "../route";

type Subject = Record<"user" | "clientId" | "host" | "topic", string | null> & {
  request: string;
  count: number;
  lastMs: number;
};

type ErrorRow = Subject & { error: string; losesWrites: boolean; message: string };

const phases = ["memory", "quota", "handling", "disk", "replicas", "coordinator", "socket"] as const;

type Slowest = Record<`${(typeof phases)[number] | "total"}Ms` | "requestBytes" | "responseBytes", number>;
type SlowRow = Subject & { brokerId: number; cause: string; slowest: Slowest };

const who: Column<Subject>[] = [
  [
    "Client",
    (row) => (
      <>
        <b>{row.clientId || "–"}</b>
        <small>{`${row.user} at ${row.host}`}</small>
      </>
    ),
    "wrap",
  ],
  [
    "Request",
    (row) => (
      <>
        {row.request}
        <small>{row.topic}</small>
      </>
    ),
    "wrap",
  ],
];

const when: Column<Subject>[] = [
  ["Count", (row) => count(row.count), "number"],
  ["Last", (row) => `${duration(Math.max(0, Date.now() - row.lastMs))} ago`, "number"],
];

const errorColumns: Column<ErrorRow>[] = [
  ...who,
  [
    "Error",
    (row) => (
      <>
        <b>{row.error}</b> {row.losesWrites && <Badge tone="bad">Writes are lost</Badge>}
        <small>{row.message}</small>
      </>
    ),
    "wrap",
  ],
  ...when,
];

const timesOf = (slowest: Slowest) =>
  phases
    .filter((phase) => slowest[`${phase}Ms`] >= 1)
    .map((phase) => `${phase} ${duration(slowest[`${phase}Ms`])}`)
    .join(", ");

const slowColumns: Column<SlowRow>[] = [
  ...who,
  [
    "Cause",
    (row) => (
      <>
        <b>{row.cause}</b>
        <small>{timesOf(row.slowest)}</small>
      </>
    ),
    "wrap",
  ],
  ["Slowest", (row) => duration(row.slowest.totalMs), "number"],
  ["Size", (row) => bytes(row.slowest.requestBytes + row.slowest.responseBytes), "number"],
  ["Broker", (row) => row.brokerId, "number"],
  ...when,
];

export function Trouble() {
  const { topic, user, minutes } = route().query;
  const query = { topic, user, minutes };
  const only = [topic && `topic ${topic}`, user].filter(Boolean).join(" and ");
  return (
    <>
      <Heading title="Trouble" about={`Which clients were refused or slow, and why${only && `, for ${only}`}.`}>
        {only && <a href={link("trouble")}>Show all</a>}
        <Filter name="minutes" label="Time" options={{ "": "Last hour", 5: "Last 5 minutes" }} />
      </Heading>
      <Tabs
        keep={query}
        tabs={{
          Refused: (
            <List
              label="refusals"
              path="trouble/errors"
              query={query}
              columns={errorColumns}
              empty="No client was refused."
            />
          ),
          Slow: (
            <List
              label="slow requests"
              path="trouble/slow"
              query={query}
              columns={slowColumns}
              empty="No request took 100 ms or more. A fetch that waits for records does not count."
            />
          ),
          Routine: (
            <List
              label="routine errors"
              path="trouble/errors"
              query={{ ...query, routine: "true" }}
              columns={errorColumns}
              empty="No client got an error that it deals with by itself, such as NOT_LEADER_OR_FOLLOWER."
            />
          ),
        }}
      />
    </>
  );
}
