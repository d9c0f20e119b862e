import { get, lastHour, type Paged, send, usePolled } from "../api";
import { capital, compact, count, duration, plural, time } from "../format";
import { Chart, steps } from "../parts/chart";
import { Action } from "../parts/forms";
import { AclNote, Badge, Bar, Finding, Heading, Loaded, Missing, Stat, Tabs } from "../parts/layout";
import { type Column, Filter, List, PagedTable, Table } from "../parts/tables";
import { go, link, route } from "../route";
import { Backlogs } from "./backlogs";
import { Configs } from "./configs";
import { DeadLetters, type Queue, QueueFigures } from "./queue";
import { Reset } from "./reset";
import { type GroupFinding, noteOf, type Standing, timeBehind, toneOf, Trend } from "./standing";

type GroupRow = {
  id: string;
  type: string;
  state: string;
  members: number | null;
  topics: string[];
  lag: number | null;
  missing: number;
  standing: Standing | null;
};
export type TopicPartition = { topic: string; partition: number };
type LagRow = TopicPartition &
  Record<"committed" | "end" | "lag" | "behindMs" | "inFlight" | "uncommitted", number | null> &
  Record<"clientId" | "problem", string | null>;
type Sample = Record<"total" | "behindMs", number | null> & {
  atMs: number;
  partitions: Record<string, number>;
  isPartial: boolean;
};
type GroupDetails = {
  group: GroupRow;
  partitions: Paged<LagRow>;
  history: Sample[];
  queue: Queue | null;
  coordinator: number | null;
  protocolType: string;
  assignor: string;
  findings: GroupFinding[];
  rebalances: Rebalance[];
};
type Rebalance = { atMs: number; memberId: string | null; reason: string };
type Member = {
  memberId: string;
  instanceId: string | null;
  clientId: string;
  host: string;
  assignment: TopicPartition[];
  streams: { activeTasks: string[]; standbyTasks: string[] } | null;
};

const some = (names: string[], max: number) =>
  names.slice(0, max).join(", ") + (names.length > max ? ` and ${names.length - max} more` : "") || "–";

export const partitionNames = (partitions: TopicPartition[]) =>
  some(
    partitions.map(({ topic, partition }) => `${topic}-${partition}`),
    30,
  );

export const GroupState = ({ state }: { state: string }) => (
  <Badge tone={state === "Stable" ? "good" : state === "Empty" ? undefined : "warn"}>{state}</Badge>
);

const lagOf = ({ lag, missing }: GroupRow) =>
  count(lag) + (missing > 0 ? ` (without ${plural(missing, "partition")})` : "");

const sorts = { "": "Most time behind first", lag: "Most records behind first", name: "By name" };

export const Groups = () => (
  <>
    <Heading title="Groups" about="Time behind is the age of the oldest record that a group has not read." />
    <List<GroupRow>
      label="groups"
      path="groups"
      query={{ sort: route().query.sort ?? "behind" }}
      tools={<Filter name="sort" label="Sort" options={sorts} />}
      periodMs={10_000}
      empty={
        <>
          No groups yet. Start a consumer: <code>fastlog consume TOPIC --group NAME</code>
        </>
      }
      columns={[
        ["Group", ({ id }) => <a href={link("groups", { id })}>{id}</a>, "wrap"],
        ["Time behind", (group) => <b>{timeBehind(group.standing)}</b>, "number"],
        ["Trend", Trend, "wrap"],
        [
          "State",
          (group) => (
            <>
              <GroupState {...group} />
              <small>{group.type} group</small>
            </>
          ),
        ],
        ["Topics", (group) => some(group.topics, 3), "wrap"],
        ["Members", (group) => count(group.members), "number"],
        ["Lag in records", lagOf, "number"],
      ]}
    />
    <Backlogs />
  </>
);

export function Group({ id }: { id: string }) {
  const { page, sort = "behind" } = route().query;
  const answer = usePolled<GroupDetails>(`${page} ${sort}`, async (signal, last) => {
    const state = await get<GroupDetails>("group", { id, page, sort, afterMs: last?.history.at(-1)?.atMs }, signal);
    return { ...state, history: lastHour([...(last?.history ?? []), ...state.history]) };
  });
  const group = answer.data?.group;
  async function remove() {
    await send("DELETE", "group", undefined, { id });
    go("groups");
    return `Deleted ${id}.`;
  }
  return (
    <>
      <Heading
        parent="Groups"
        title={id}
        about={
          group && (
            <>
              <GroupState {...group} /> {group.type} group · {plural(group.members ?? 0, "member")} · lag {lagOf(group)}
            </>
          )
        }
      >
        {group && (
          <Action label="Delete" title={`Delete ${id}`} confirm={id} run={remove}>
            <p>The group's offsets are deleted with it. Its members must have stopped.</p>
          </Action>
        )}
      </Heading>
      <Loaded answer={answer}>
        {(state) => (
          <>
            <Summary {...state} />
            <Tabs
              keep={{ id }}
              tabs={{
                Lag: <Lag {...state} />,
                Members: <Members id={id} hasTasks={state.group.type === "streams"} />,
                ...(state.group.type === "share"
                  ? { "Dead letters": <DeadLetters id={id} /> }
                  : { Rebalances: <Rebalances {...state} /> }),
                "Reset offsets": <Reset id={id} topics={state.group.topics} />,
                Configuration: <Configs type="group" name={id} />,
              }}
            />
          </>
        )}
      </Loaded>
    </>
  );
}

const protocols: Record<string, string> = {
  classic: "the clients assign",
  consumer: "KIP-848",
  share: "KIP-932",
  streams: "KIP-1071",
};

const Summary = ({ group: { standing, type }, coordinator, protocolType, assignor, findings }: GroupDetails) => (
  <>
    {findings.length > 0 && (
      <section class="card" aria-label="Findings">
        {findings.map(({ reason, advice }) => (
          <Finding tone="warn" label="Warning" title={reason} advice={advice} />
        ))}
      </section>
    )}
    <div class="stats">
      <Stat label="Time behind" note="oldest unread record">
        {timeBehind(standing)}
      </Stat>
      {standing && (
        <Stat label="Trend" tone={toneOf(standing)} note={noteOf(standing)}>
          {capital(standing.label)}
        </Stat>
      )}
      {coordinator !== null && (
        <Stat label="Coordinator" href={link("cluster", { id: coordinator })}>
          Broker {coordinator}
        </Stat>
      )}
      <Stat
        label="Protocol"
        note={["", "consumer", type].includes(protocolType) ? protocols[type] : `for ${protocolType}`}
      >
        {type}
      </Stat>
      <Stat label="Assignor">{assignor || "–"}</Stat>
    </div>
  </>
);

const Rebalances = ({ rebalances }: GroupDetails) => (
  <section class="card">
    <Table
      label="Rebalances"
      rows={rebalances}
      empty="The coordinator reports none. It remembers the last 20 since it took the group over."
      columns={[
        ["Time", (row) => time(row.atMs)],
        [
          "Reason",
          (row) => (
            <>
              {capital(row.reason)}
              <small>{row.memberId}</small>
            </>
          ),
          "rest",
        ],
      ]}
    />
  </section>
);

const inFlight: Column<LagRow> = ["In flight", (row) => count(row.inFlight), "number"];

function behindOf({ committed, end, lag, uncommitted, behindMs }: LagRow) {
  if (committed !== null && end !== null && committed > end) {
    return "beyond the end";
  }
  // Records with timestamps in the future are unread and have no age.
  return (lag ?? uncommitted) === 0 ? "caught up" : duration(behindMs);
}

/** No samples are taken while a leader is silent. The charts then end with a gap, and not with an old figure. */
function upToNow(history: Sample[], { missing, lag }: GroupRow): Sample[] {
  const last = history.at(-1);
  if (!last || last.isPartial || (missing === 0 && lag !== null)) return history;
  const atMs = Math.max(Date.now(), last.atMs + 1);
  return [...history, { atMs, total: null, behindMs: null, partitions: {}, isPartial: false }];
}

function Lag({ group, partitions, history, queue }: GroupDetails) {
  const samples = upToNow(history, group);
  const totals = {
    Records: (at: Sample) => (at.isPartial ? null : at.total),
    ...(samples.some((at) => at.isPartial) && { "At least": (at: Sample) => (at.isPartial ? at.total : null) }),
  };
  const furthest = Object.keys(history.at(-1)?.partitions ?? {})
    .slice(0, 6)
    .sort();
  const lagMax = Math.max(...partitions.items.map((row) => row.lag ?? 0));
  return (
    <>
      <Missing
        title="The lag of some partitions is not known."
        reasons={partitions.items.flatMap((row) => row.problem ?? [])}
      />
      {queue && <QueueFigures id={group.id} {...queue} />}
      {history.length > 0 && (
        <div class="columns">
          <Chart
            title="Time behind"
            samples={samples}
            format={duration}
            incrs={steps.milliseconds}
            series={{ "Oldest unread record": (at) => at.behindMs }}
          />
          <Chart title="Total lag" samples={samples} format={compact} series={totals} />
          <Chart
            title="Partitions furthest behind"
            samples={samples}
            format={compact}
            series={Object.fromEntries(furthest.map((name) => [name, (at: Sample) => at.partitions[name] ?? null]))}
          />
        </div>
      )}
      <section class="card">
        <header>
          <h2>Partitions</h2>
          <Filter name="sort" label="Sort" options={sorts} />
        </header>
        <PagedTable
          label="Lag by partition"
          paged={partitions}
          empty="The group has no offsets yet. They appear when a member commits."
          columns={[
            [
              "Partition",
              ({ topic, partition, committed }) => (
                <a href={link("topics", { id: topic, partition, from: "offset", at: committed ?? 0 })}>
                  {topic}-{partition}
                </a>
              ),
            ],
            group.type === "share" ? inFlight : ["Consumer", (row) => row.clientId ?? "–"],
            [group.type === "share" ? "Start offset" : "Committed", (row) => count(row.committed), "number"],
            ["End offset", (row) => count(row.end), "number"],
            [
              "Lag",
              (row) => (
                <>
                  <b>{count(row.lag)}</b> <Bar share={(row.lag ?? 0) / lagMax} />
                  {!!row.uncommitted && <small>{count(row.uncommitted)} without a commit</small>}
                </>
              ),
              "number",
            ],
            ["Time behind", behindOf, "number"],
          ]}
        />
      </section>
      <AclNote />
    </>
  );
}

const tasks: Column<Member>[] = [
  ["Active tasks", (member) => some(member.streams?.activeTasks ?? [], 12), "wrap"],
  ["Standby tasks", (member) => some(member.streams?.standbyTasks ?? [], 12), "wrap"],
];

function RemoveMember({ id, member }: { id: string; member: Member }) {
  async function run() {
    await send("DELETE", "group/members", undefined, { id, member: member.memberId });
    return `Removed ${member.clientId} from ${id}.`;
  }
  return (
    <Action label="Remove" title={`Remove ${member.instanceId ?? member.clientId}`} run={run}>
      <p>
        The other members get its partitions, and read again what it has not committed. If its consumer still runs, it
        joins again.
      </p>
    </Action>
  );
}

const Members = ({ id, hasTasks }: { id: string; hasTasks: boolean }) => (
  <List<Member>
    label="members"
    path="group/members"
    keyOf={(member) => member.memberId}
    query={{ id }}
    empty="The group has no members. Start a consumer with this group id."
    columns={[
      [
        "Member",
        (member) => (
          <>
            <b>{member.clientId}</b>
            <small>{member.instanceId ?? member.memberId}</small>
          </>
        ),
        "wrap",
      ],
      ["Host", (member) => member.host],
      ["Assignment", (member) => partitionNames(member.assignment), "wrap"],
      ...(hasTasks ? tasks : []),
      ["Actions", (member) => <RemoveMember id={id} member={member} />, "actions"],
    ]}
  />
);
