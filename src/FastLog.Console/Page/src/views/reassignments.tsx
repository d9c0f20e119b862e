import { useContext } from "preact/hooks";
import { get, type Paged, refresh, RightsContext, useApi } from "../api";
import { bytes, count, duration, plural, sum } from "../format";
import { Action, Field, type Values } from "../parts/forms";
import { Badge, Card, Heading, Loaded, Missing, Replicas } from "../parts/layout";
import { type Confirm, Preview, PreviewedAction } from "../parts/preview";
import { type Column, LongTable, PagedTable } from "../parts/tables";
import { go, link, route } from "../route";
import { Balancing, Cordon } from "./balancing";

type Move = {
  topic: string;
  partition: number;
  replicas: number[];
  newReplicas: number[];
  leader: number;
  newLeader: number;
  copyBytes: number;
  error: string | null;
};
type Share = Record<
  "broker" | "replicas" | "newReplicas" | "leaders" | "newLeaders" | "sizeBytes" | "newSizeBytes",
  number
>;
type Plan = {
  partitions: Move[];
  brokers: Share[];
  deletedTopics: string[];
  uncordons: number | null;
  preview: string;
};
type LastMove = {
  running: boolean;
  partitions: number;
  failed: number;
  copyBytes: number;
  error: string | null;
  cordoned: number | null;
  interrupted: boolean;
};
type Forecast = { bytesPerSecond: number; leftMs: number };

const change = (before: string, after: string) =>
  before === after ? (
    before
  ) : (
    <>
      <span class="muted">{before} →</span> <b>{after}</b>
    </>
  );

const amount = (size: number) => (size < 0 ? "an unknown amount" : bytes(size));

const moveColumns: Column<Move>[] = [
  [
    "Partition",
    (move) => (
      <a href={link("topics", { id: move.topic, tab: "partitions" })}>
        {move.topic}-{move.partition}
      </a>
    ),
  ],
  ["Replicas now", (move) => <Replicas ids={move.replicas} />],
  ["Replicas after", (move) => <Replicas ids={move.newReplicas} />],
  ["Leader", (move) => change(move.leader < 0 ? "none" : `${move.leader}`, `${move.newLeader}`)],
  ["To copy", (move) => (move.error ? <Badge tone="bad">{move.error}</Badge> : bytes(move.copyBytes)), "number"],
];

export const Reassignments = () => (
  <>
    <Heading
      title="Reassignments"
      about="Move replicas and leaders between brokers. You see the plan before anything moves."
    >
      {useContext(RightsContext)?.alter !== false && (
        <>
          <a class="button" href={link("reassignments", { plan: "leaders" })} onClick={refresh}>
            Plan preferred leaders
          </a>
          <a class="button" href={link("reassignments", { plan: "balance" })} onClick={refresh}>
            Plan a balance
          </a>
        </>
      )}
    </Heading>
    {!route().query.plan && <Balancing />}
    {route().query.plan ? <Planned key={location.hash} /> : <Progress />}
  </>
);

function Planned() {
  return (
    <Preview read={() => get<Plan>("reassignments/plan", route().query)}>
      {({ partitions, brokers, deletedTopics, uncordons }, confirm) => (
        <>
          <Blocked partitions={partitions} />
          <NeededBy topics={deletedTopics} />
          <LeftCordoned />
          <Card
            title="Preview"
            tools={<Start planned={partitions} deletedTopics={deletedTopics} uncordons={uncordons} confirm={confirm} />}
          >
            <LongTable
              label="Planned moves"
              rows={partitions.toSorted((a, b) => +!a.error - +!b.error)}
              columns={moveColumns}
              empty="Nothing needs to move."
            />
          </Card>
          <Card title="Brokers afterwards">
            <LongTable
              label="Brokers"
              rows={brokers}
              columns={[
                ["Broker", (share) => `Broker ${share.broker}`],
                ["Replicas", (share) => change(count(share.replicas), count(share.newReplicas)), "number"],
                ["Leaders", (share) => change(count(share.leaders), count(share.newLeaders)), "number"],
                ["Size", (share) => change(bytes(share.sizeBytes), bytes(share.newSizeBytes)), "number"],
              ]}
            />
          </Card>
        </>
      )}
    </Preview>
  );
}

function Blocked({ partitions }: { partitions: Move[] }) {
  const blocked = partitions.filter((move) => move.error);
  const { plan, broker } = route().query;
  if (!blocked.length) return null;
  return (
    <p class="notice warn">
      {count(blocked.length)} of {plural(partitions.length, "partition")} cannot move
      {plan === "drain" && `, so broker ${broker} will not be empty`}.
    </p>
  );
}

function NeededBy({ topics }: { topics: string[] }) {
  const title = `These deleted topics do not move, and cannot be restored without broker ${route().query.broker}:`;
  return <Missing title={title} reasons={topics} />;
}

function StillCordoned({ id }: { id: number }) {
  const { data } = useApi<{ broker: { cordoned: boolean } }>(`brokers/${id}`);
  if (!data?.broker.cordoned) return null;
  return (
    <div class="notice">
      <p>Broker {id} is still cordoned, so it gets no new replicas.</p>
      <Cordon id={id} cordoned />
    </div>
  );
}

/** A drain that fails leaves the user at its preview, and its way back may have nothing to move. */
function LeftCordoned() {
  const last = useApi<{ last: LastMove | null }>("reassignments").data?.last;
  return last && !last.running && last.cordoned !== null ? <StillCordoned id={last.cordoned} /> : null;
}

type StartProps = Pick<Plan, "deletedTopics" | "uncordons"> & { planned: Move[]; confirm: Confirm };

function Start({ planned, deletedTopics, uncordons, confirm }: StartProps) {
  const partitions = planned.filter((move) => !move.error);
  if (!partitions.length) return null;
  const copyBytes = partitions.some((move) => move.copyBytes < 0) ? -1 : sum(partitions, (move) => move.copyBytes);
  const summary = `${plural(partitions.length, "partition")}, ${amount(copyBytes)} to copy`;
  const shrinking = partitions.find((move) => move.newReplicas.length < move.replicas.length);
  const { plan, broker } = route().query;
  async function run({ throttle }: Values) {
    await confirm("POST", "reassignments", {
      // Those that cannot move go along, so that the result counts them.
      partitions: planned,
      throttleBytesPerSecond: throttle ? Math.ceil(+throttle * 2 ** 20) : null,
      drains: plan === "drain" ? Number(broker) : null,
      uncordons,
      ignoresDeletedTopics: deletedTopics.length > 0,
    });
    go("reassignments");
  }
  return (
    <div class="row">
      <span class="muted">{summary}</span>
      <Action primary needs="alter" label="Start" title="Start the reassignment" confirm={shrinking?.topic} run={run}>
        <p>{summary}. The moves go on when you close this page.</p>
        <Blocked partitions={planned} />
        <NeededBy topics={deletedTopics} />
        {plan === "drain" && !planned.some((move) => move.newReplicas.includes(Number(broker))) && (
          <p>Broker {broker} will be cordoned, so that it gets no new replicas.</p>
        )}
        {uncordons !== null && <p>Broker {uncordons} will be uncordoned, so that it gets new replicas again.</p>}
        {shrinking && (
          <p class="notice warn">
            {shrinking.topic}-{shrinking.partition} will have fewer replicas.
          </p>
        )}
        <Field
          label="Throttle in MiB/s"
          name="throttle"
          type="number"
          min={0}
          step="any"
          placeholder="No limit"
          hint="For each broker. It is removed when the moves are done."
        />
      </Action>
    </div>
  );
}

type Cancellation = { partitions: Move[]; preview: string };

function CancelMoves() {
  const path = "reassignments/cancellation";
  async function run(shown: Cancellation, confirm: Confirm) {
    const { partitions } = await confirm<{ partitions: Move[] }>("POST", path, shown.partitions);
    return `Cancelled ${plural(partitions.filter((move) => !move.error).length, "move")}.`;
  }
  const label = "Cancel moves";
  return (
    <PreviewedAction needs="alter" label={label} title={label} read={() => get<Cancellation>(path)} run={run}>
      {({ partitions }) => (
        <p>This puts {plural(partitions.length, "moving partition")} back on the old replicas, whoever moves them.</p>
      )}
    </PreviewedAction>
  );
}

function Progress() {
  const answer = useApi<{ moving: Paged<Move>; copyBytes: number; last: LastMove | null; forecast: Forecast | null }>(
    "reassignments",
    { page: route().query.page },
    2000,
  );
  return (
    <Loaded answer={answer}>
      {({ moving, copyBytes, last, forecast }) => (
        <>
          {last && !last.running && (
            <div class={last.error ? "notice warn" : "notice good"}>
              <p>
                {last.interrupted
                  ? `The last reassignment was interrupted: ${last.error}`
                  : `The last reassignment moved ${count(last.partitions - last.failed)} of ${plural(last.partitions, "partition")}. ${last.error ?? ""}`}
              </p>
              {last.failed < last.partitions && (
                <a class="button" href={link("reassignments", { plan: "undo" })}>
                  Plan the way back
                </a>
              )}
            </div>
          )}
          {last && !last.running && last.cordoned !== null && <StillCordoned id={last.cordoned} />}
          <Card
            title="Moving now"
            tools={
              moving.total > 0 && (
                <div class="row">
                  {last?.running && last.copyBytes >= 0 && copyBytes >= 0 && (
                    <progress
                      aria-label="Copied"
                      max={last.copyBytes || 1}
                      value={Math.max(0, last.copyBytes - copyBytes)}
                    />
                  )}
                  <span class="muted">
                    {plural(moving.total, "partition")}, {amount(copyBytes)} left ·{" "}
                    {forecast
                      ? `${bytes(forecast.bytesPerSecond)}/s, about ${duration(forecast.leftMs)} to go`
                      : "no progress seen lately"}
                  </span>
                  <CancelMoves />
                </div>
              )
            }
          >
            <PagedTable
              label="Moving partitions"
              paged={moving}
              columns={moveColumns}
              empty={
                last?.running
                  ? "Finishing…"
                  : "Nothing is moving. Plan a balance here, drain a broker from its page, or reassign a topic from its partitions."
              }
            />
          </Card>
        </>
      )}
    </Loaded>
  );
}
