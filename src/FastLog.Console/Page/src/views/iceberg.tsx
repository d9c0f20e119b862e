import { useApi } from "../api";
import { count, time } from "../format";
import { Loaded, Missing, Stat, type Tone } from "../parts/layout";

type State = "Starting" | "Running" | "Paused" | "Failing" | "NoWriter";
type Report = {
  name: string;
  state: State;
  lag: number | null;
  rows: number;
  rejected: number;
  lastCommitMs: number | null;
  location: string | null;
  problems: string[];
};

const tones: Record<State, Tone> = {
  Starting: undefined,
  Running: "good",
  Paused: "warn",
  Failing: "bad",
  NoWriter: "bad",
};

const IcebergTable = ({ name, state, lag, rows, rejected, lastCommitMs, location, problems }: Report) => (
  <section class="stack" aria-label={`Table ${name}`}>
    <div>
      <h2>Table {name}</h2>
      <p class="muted">{location}</p>
    </div>
    <Missing title="This table needs attention." reasons={problems} />
    <div class="stats">
      <Stat label="State" tone={tones[state]}>
        {state === "NoWriter" ? "No writer" : state}
      </Stat>
      <Stat label="Lag">{count(lag)}</Stat>
      <Stat label="Rows">{count(rows)}</Stat>
      <Stat label="Rejected" tone={rejected ? "warn" : undefined}>
        {count(rejected)}
      </Stat>
    </div>
    <p class="muted">
      {lastCommitMs == null ? "No commit yet." : `Last commit: ${time(lastCommitMs)}.`}
      {rejected > 0 && ` Table ${name}_rejected has the rejected records with their reasons.`}
    </p>
  </section>
);

export function IcebergTables({ topic, path }: { topic: string; path: string }) {
  const answer = useApi<Report[]>(path);
  const none = (
    <p class="empty">
      This topic has no Iceberg table. <code>fastlog table create {topic}</code> starts one.
    </p>
  );
  return <Loaded answer={answer}>{(tables) => (tables.length ? tables.map(IcebergTable) : none)}</Loaded>;
}
