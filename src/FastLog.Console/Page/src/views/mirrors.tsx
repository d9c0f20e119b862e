import { get, lastHour, send, usePolled } from "../api";
import { compact, count, duration } from "../format";
import { Chart, steps } from "../parts/chart";
import { Action } from "../parts/forms";
import { Badge, Heading, Loaded, Missing, Stat, type Tone } from "../parts/layout";
import { type Column, List } from "../parts/tables";
import { link } from "../route";

type State = "Mirroring" | "Waiting" | "Paused" | "Failed" | "Switching" | "Switched";
export type Status = {
  name: string;
  state: State;
  partitions: number;
  lagRecords: number | null;
  lagMs: number | null;
  problems: string[];
  notices: string[];
  comparedMs: number | null;
};
type Sample = { atMs: number; lagRecords: number | null; lagMs: number | null };
type Details = { source: string; paused: boolean; status: Status; history: Sample[] };

const tones: Record<State, Tone> = {
  Mirroring: "good",
  Waiting: "warn",
  Paused: "warn",
  Failed: "bad",
  Switching: "warn",
  Switched: undefined,
};

/** Marks a topic that only its mirror may write to. */
export const CopyBadge = ({ state }: Status) => <Badge tone={tones[state]}>Copy: {state.toLowerCase()}</Badge>;

export const CopyNotice = ({ name, state, lagRecords, problems }: Status) => (
  <div class={`notice ${tones[state] === "good" ? "" : tones[state]}`} role="status">
    <div>
      <p>
        This topic is a read-only copy of mirror <a href={link("mirrors", { id: name })}>{name}</a>
        {lagRecords == null ? "" : `, with a lag of ${count(lagRecords)}`}. Its records, partitions and most configs
        follow the source until you switch.
      </p>
      {problems.slice(0, 3).map((problem) => (
        <p>{problem}</p>
      ))}
    </div>
  </div>
);

const columns = (title: string, section: string): Column<Status>[] => [
  [title, (row) => <a href={link(section, { id: row.name })}>{row.name}</a>],
  ["State", (row) => <Badge tone={tones[row.state]}>{row.state}</Badge>],
  ["Partitions", (row) => count(row.partitions), "number"],
  ["Lag", (row) => count(row.lagRecords), "number"],
  ["Behind", (row) => duration(row.lagMs), "number"],
  ["Problem", (row) => row.problems[0], "wrap"],
];

export const Mirrors = () => (
  <>
    <Heading title="Mirrors" about="What this cluster copies from others, offset for offset." />
    <List
      path="mirrors"
      label="mirrors"
      columns={columns("Mirror", "mirrors")}
      empty={
        <>
          No mirrors. <code>fastlog mirror create NAME --from HOST:PORT</code> starts one.
        </>
      }
    />
  </>
);

export function Mirror({ id }: { id: string }) {
  const path = `mirrors/${encodeURIComponent(id)}`;
  const answer = usePolled<Details>(path, async (signal, last) => {
    const state = await get<Details>(path, { afterMs: last?.history.at(-1)?.atMs }, signal);
    return { ...state, history: lastHour([...(last?.history ?? []), ...state.history]) };
  });
  const mirror = answer.data;
  const pause = (paused: boolean) => async () => {
    await send("PUT", path, { paused });
    return `Mirror ${id} is ${paused ? "paused" : "resumed"}.`;
  };
  return (
    <>
      <Heading title={id} parent="Mirrors" about={mirror && `From ${mirror.source}.`}>
        {(mirror?.paused || mirror?.status.state === "Failed") && (
          <Action label="Resume" run={pause(false)}>
            <p>It copies again, and failed partitions try again.</p>
          </Action>
        )}
        {mirror?.paused === false && mirror.status.state !== "Switched" && (
          <Action label="Pause" run={pause(true)}>
            <p>Nothing is copied until you resume it. What the source deletes meanwhile is missed.</p>
          </Action>
        )}
      </Heading>
      <Loaded answer={answer}>
        {({ status, history }) => (
          <>
            <Missing title="Not everything follows the source." reasons={status.problems} />
            <Missing title="Check this before you switch." reasons={status.notices} />
            <div class="stats">
              <Stat label="State" tone={tones[status.state]}>
                {status.state}
              </Stat>
              <Stat label="Partitions">{count(status.partitions)}</Stat>
              <Stat label="Lag in records">{count(status.lagRecords)}</Stat>
              <Stat label="Behind">{duration(status.lagMs)}</Stat>
              <Stat label="Since the last comparison">{duration(status.comparedMs)}</Stat>
            </div>
            {status.state !== "Switched" && (
              <div class="columns">
                <Chart title="Lag" samples={history} format={compact} series={{ Records: (at) => at.lagRecords }} />
                <Chart
                  title="Time behind"
                  samples={history}
                  format={duration}
                  incrs={steps.milliseconds}
                  series={{ Time: (at) => at.lagMs }}
                />
              </div>
            )}
            <List path={`${path}/topics`} label="topics" columns={columns("Topic", "topics")} empty="No topics." />
          </>
        )}
      </Loaded>
    </>
  );
}
