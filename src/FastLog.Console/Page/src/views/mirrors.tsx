import { send, useApi } from "../api";
import { count, duration } from "../format";
import { Action } from "../parts/forms";
import { Badge, Heading, Loaded, Missing, Stat, type Tone } from "../parts/layout";
import { type Column, List } from "../parts/tables";
import { link } from "../route";

type State = "Mirroring" | "Waiting" | "Paused" | "Failed" | "Switching" | "Switched";
type Status = {
  name: string;
  state: State;
  partitions: number;
  lagRecords: number | null;
  lagMs: number | null;
  problems: string[];
};

const tones: Record<State, Tone> = {
  Mirroring: "good",
  Waiting: "warn",
  Paused: "warn",
  Failed: "bad",
  Switching: "warn",
  Switched: undefined,
};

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
  const answer = useApi<{ source: string; paused: boolean; status: Status }>(path);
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
        {({ status }) => (
          <>
            <Missing title="Not everything follows the source." reasons={status.problems} />
            <div class="stats">
              <Stat label="State" tone={tones[status.state]}>
                {status.state}
              </Stat>
              <Stat label="Partitions">{count(status.partitions)}</Stat>
              <Stat label="Lag in records">{count(status.lagRecords)}</Stat>
              <Stat label="Behind">{duration(status.lagMs)}</Stat>
            </div>
            <List path={`${path}/topics`} label="topics" columns={columns("Topic", "topics")} empty="No topics." />
          </>
        )}
      </Loaded>
    </>
  );
}
