import { get, type Paged, send, useApi } from "../api";
import { atLeast, bytes, compact, count, duration, optionalNumber, pairs, plural } from "../format";
import { Action, Check, Field, type Values } from "../parts/forms";
import { Badge, Card, Heading, Loaded, Replicas, Tabs } from "../parts/layout";
import { type Confirm, PreviewedAction } from "../parts/preview";
import { type Column, Filter, List, PagedTable, Table } from "../parts/tables";
import { go, link, route } from "../route";
import { rescan } from "../scan";
import { type ClusterState, countTroubles, type Troubles } from "./cluster";
import { Configs } from "./configs";
import { DeletedTopics, DeleteTopic, WasDeleted } from "./deleted";
import { GroupState } from "./groups";
import { IcebergTables } from "./iceberg";
import { CopyBadge, CopyNotice, type Status as MirrorStatus } from "./mirrors";
import { Produce, Records } from "./records";

type TopicRow = Troubles & {
  name: string;
  internal: boolean;
  partitions: number;
  replicas: number;
  sizeBytes: number | null;
  records: number | null;
  recordsPerSecond: number | null;
  remoteBytes?: number;
  mirror?: MirrorStatus;
};
type UploadLag = { sizeInBytes: number; ageMs: number };
type Consumer = { id: string; type: string; state: string; lag: number | null; isPartial: boolean };
type Partition = {
  partition: number;
  leader: number;
  replicas: number[];
  isr: number[];
  startOffset: number | null;
  endOffset: number | null;
  sizeBytes: number | null;
  tiers?: { localStartOffset: number; remoteBytes: number; uploadLag: UploadLag | null; pendingAgeMs: number | null };
};
type TopicState = { topic: TopicRow; partitions: Paged<Partition>; silent: number[] };

const sizeOf = ({ sizeBytes, remoteBytes }: TopicRow) =>
  remoteBytes == null ? bytes(sizeBytes) : `${bytes(sizeBytes)} local, ${bytes(remoteBytes)} remote`;

const lagOf = (lag?: UploadLag | null) =>
  !lag ? "–" : lag.sizeInBytes ? `${bytes(lag.sizeInBytes)} for ${duration(lag.ageMs)}` : "None";

const ageOf = (ms?: number | null) => (ms == null ? "–" : ms ? duration(ms) : "None");

const tierColumns: Column<Partition>[] = [
  ["Partition", (row) => `Partition ${row.partition}`],
  ["First local offset", (row) => count(row.tiers?.localStartOffset), "number"],
  ["Local", (row) => bytes(row.sizeBytes), "number"],
  ["Remote", (row) => bytes(row.tiers?.remoteBytes), "number"],
  ["Upload lag", (row) => lagOf(row.tiers?.uploadLag), "number"],
  ["Oldest pending", (row) => ageOf(row.tiers?.pendingAgeMs), "number"],
];

/** A copy is never called in sync: its replicas may be, while its mirror is stuck. */
function Health({ mirror, ...troubles }: TopicRow) {
  const { offline, underReplicated, isExact } = countTroubles(troubles);
  const some = isExact ? "" : "At least ";
  const trouble = offline ? (
    <Badge tone="bad">{`${some}${offline} offline`}</Badge>
  ) : underReplicated ? (
    <Badge tone="warn">{`${some}${underReplicated} under-replicated`}</Badge>
  ) : (
    !isExact && <Badge tone="warn">Unknown</Badge>
  );
  if (!mirror) return trouble || <Badge tone="good">In sync</Badge>;
  return (
    <>
      {trouble} <CopyBadge {...mirror} />
    </>
  );
}

export function Topics() {
  const { show, sort } = route().query;
  if (show === "deleted") return <DeletedTopics />;
  const inTrouble = show && show !== "all";
  return (
    <>
      <Heading title="Topics">
        <CreateTopic />
        <a href={link("topics", { show: "deleted" })}>Deleted topics</a>
      </Heading>
      <List<TopicRow>
        label="topics"
        path="topics"
        query={{ show, sort }}
        empty={
          inTrouble ? `No partition is known to be ${show}.` : "No topics yet. Create one to start writing records."
        }
        tools={
          <>
            <Filter
              name="show"
              label="Show"
              options={{
                "": "Without internal",
                all: "All topics",
                "under-replicated": "Under-replicated",
                offline: "Offline",
              }}
            />
            <Filter
              name="sort"
              label="Sort"
              options={{
                "": "By name",
                size: "Largest first",
                partitions: "Most partitions first",
                records: "Most records first",
                rate: "Busiest first",
              }}
            />
          </>
        }
        columns={[
          [
            "Topic",
            (topic) => (
              <>
                <a href={link("topics", { id: topic.name, tab: inTrouble ? "partitions" : null })}>{topic.name}</a>{" "}
                {topic.internal && <Badge>internal</Badge>}
              </>
            ),
            "wrap",
          ],
          ["State", Health],
          ["Partitions", (topic) => count(topic.partitions), "number"],
          ["Replicas", (topic) => topic.replicas, "number"],
          ["Records", (topic) => count(topic.records), "number"],
          [
            "Records/s",
            ({ recordsPerSecond: rate }) => <span class={rate ? "" : "muted"}>{compact(rate)}</span>,
            "number",
          ],
          ["Size", sizeOf, "number"],
        ]}
      />
    </>
  );
}

function CreateTopic() {
  async function run({ name, partitions, replicas, policy, hours, more }: Values) {
    const configs = {
      "cleanup.policy": policy || undefined,
      "retention.ms": hours ? `${+hours * 3_600_000}` : undefined,
      ...pairs(more),
    };
    await send("POST", "topics", {
      name,
      partitions: optionalNumber(partitions),
      replicas: optionalNumber(replicas),
      configs,
    });
    go("topics", { id: name, tab: "partitions" });
    return `Created ${name}.`;
  }
  const number = { type: "number", min: 1, placeholder: "Default" } as const;
  return (
    <Action primary label="Create topic" run={run}>
      <Field label="Name" name="name" required />
      <div class="pair">
        <Field label="Partitions" name="partitions" {...number} />
        <Field label="Replicas" name="replicas" {...number} />
        <Field
          label="Cleanup policy"
          name="policy"
          options={{
            "": "Default",
            delete: "Delete",
            compact: "Compact",
            "compact,delete": "Compact and delete",
          }}
        />
        <Field label="Retention in hours" name="hours" {...number} />
      </div>
      <Field label="More configs" name="more" rows={2} hint="One name=value on each line." />
    </Action>
  );
}

type Emptying = { partitions: { partition: number; offset: number }[]; records: number; preview: string };

function EmptyTopic({ id, path }: { id: string; path: string }) {
  async function run(shown: Emptying, confirm: Confirm) {
    const { partitions } = await confirm<{ partitions: { error: string | null }[] }>("POST", path, shown.partitions);
    rescan();
    const errors = partitions.flatMap(({ error }) => error ?? []);
    if (errors.length)
      throw new Error(`${count(errors.length)} of ${plural(partitions.length, "partition")} failed: ${errors[0]}`);
    return `Deleted the records of ${id}.`;
  }
  const search = "cleanup.policy";
  const { data } = useApi<Paged<{ name: string; value: string }>>("configs/topic", { name: id, search }, 0);
  const policy = data?.items.find(({ name }) => name === search)?.value;
  const named = { label: "Delete all records", title: `Delete all records of ${id}` };
  return policy === undefined || policy.includes("delete") ? (
    <PreviewedAction {...named} name={id} read={() => get<Emptying>(path)} run={run}>
      {({ records, partitions }) => (
        <>
          <p>
            This deletes up to {plural(records, "record")} in {plural(partitions.length, "partition")}, and cannot be
            undone. Records that are written after you opened this dialog stay.
          </p>
          <p>The topic, its configuration and its groups' offsets stay too.</p>
        </>
      )}
    </PreviewedAction>
  ) : (
    <Action {...named} submit="Show the policy" run={() => go("topics", { id, tab: "configuration", search })}>
      <p>Brokers delete records only from a topic whose cleanup.policy includes delete. This one has “{policy}”.</p>
    </Action>
  );
}

export function Topic({ id }: { id: string }) {
  const path = `topics/${encodeURIComponent(id)}`;
  const answer = useApi<TopicState>(path, { page: route().query.page });
  const topic = answer.data?.topic;
  async function grow(values: Values) {
    await send("POST", `${path}/partitions`, { count: +values.count });
    return `${id} has ${values.count} partitions now.`;
  }
  return (
    <>
      <Heading
        parent="Topics"
        title={id}
        about={
          topic && (
            <>
              <Health {...topic} /> {plural(topic.partitions, "partition")} · {plural(topic.replicas, "replica")} ·{" "}
              {sizeOf(topic)}
            </>
          )
        }
      >
        <a href={link("history", { type: "topic", resource: id })}>Its history</a>
        {topic && !topic.internal && <DeleteTopic name={id} path={path} />}
        {topic && !topic.internal && !topic.mirror && (
          <>
            <EmptyTopic id={id} path={`${path}/emptying`} />
            <Action label="Add partitions" run={grow}>
              <Field
                label="Partitions in all"
                name="count"
                type="number"
                min={topic.partitions + 1}
                initial={topic.partitions + 1}
                required
                hint="Keys will map to other partitions than before, and partitions cannot be removed again."
              />
            </Action>
            <Produce topic={id} path={`${path}/records`} />
          </>
        )}
      </Heading>
      {answer.error?.status === 404 && <WasDeleted name={id} />}
      {topic?.mirror && <CopyNotice {...topic.mirror} />}
      <Loaded answer={answer}>
        {({ topic, partitions, silent }) => (
          <Tabs
            keep={{ id }}
            tabs={{
              Records: <Records topic={id} path={`${path}/records`} isCopy={!!topic.mirror} />,
              Partitions: (
                <>
                  <Partitions topic={topic} partitions={partitions} silent={silent} />
                  {partitions.items.some((row) => row.tiers) && (
                    <Card title="Tiered storage">
                      <Table
                        label="Tiers"
                        rows={partitions.items}
                        keyOf={(row) => row.partition}
                        columns={tierColumns}
                      />
                    </Card>
                  )}
                </>
              ),
              Consumers: <Consumers path={path} />,
              Configuration: <Configs type="topic" name={id} />,
              Iceberg: <IcebergTables topic={id} path={`${path}/tables`} />,
            }}
          />
        )}
      </Loaded>
    </>
  );
}

const Consumers = ({ path }: { path: string }) => (
  <List<Consumer>
    label="consumers"
    path={`${path}/consumers`}
    empty="No group has committed offsets in this topic."
    columns={[
      ["Group", ({ id }) => <a href={link("groups", { id })}>{id}</a>, "wrap"],
      ["State", GroupState],
      ["Type", (group) => group.type],
      ["Lag in this topic", (group) => <b>{atLeast(group.lag, group.isPartial)}</b>, "number"],
    ]}
  />
);

function BrokerChoice() {
  const answer = useApi<ClusterState>("cluster", {}, 0);
  return (
    <Loaded answer={answer}>
      {({ brokers }) => (
        <fieldset>
          <legend>Brokers</legend>
          {brokers.map(({ id, rack, fenced, cordoned }) => {
            const note = fenced ? "down" : cordoned ? "cordoned" : rack;
            const isOpen = !fenced && !cordoned;
            return (
              <Check
                name={`${id}`}
                label={`Broker ${id}${note ? ` (${note})` : ""}`}
                initial={isOpen}
                disabled={!isOpen}
              />
            );
          })}
        </fieldset>
      )}
    </Loaded>
  );
}

function MoveTopic({ name, replicas }: TopicRow) {
  function run({ factor, ...chosen }: Values) {
    const brokers = Object.keys(chosen).join();
    if (!brokers) throw new Error("Choose at least one broker.");
    go("reassignments", { plan: "topic", topic: name, brokers, factor });
  }
  return (
    <Action needs="alter" label="Reassign topic" title={`Reassign ${name}`} submit="Preview" run={run}>
      <p>Its replicas and leaders are spread evenly over these brokers and their racks.</p>
      <Field
        label="Replicas of each partition"
        name="factor"
        type="number"
        min={1}
        placeholder={`${replicas}, as now`}
      />
      <BrokerChoice />
    </Action>
  );
}

function Leader({ id, silent }: { id: number; silent: number[] }) {
  if (id < 0) return <Badge tone="bad">Offline</Badge>;
  return silent.includes(id) ? <Badge tone="bad">Broker {id} (no answer)</Badge> : <>Broker {id}</>;
}

const inSyncOf = ({ isr, replicas }: Partition, silent: number[]) =>
  `${isr.filter((id) => !silent.includes(id)).length} of ${replicas.length}`;

const Partitions = ({ topic, partitions, silent }: TopicState) => (
  <Card title={plural(topic.partitions, "partition")} tools={<MoveTopic {...topic} />}>
    <PagedTable
      label="Partitions"
      paged={partitions}
      keyOf={(row) => row.partition}
      columns={[
        [
          "Partition",
          ({ partition }) => <a href={link("topics", { id: topic.name, partition })}>Partition {partition}</a>,
        ],
        ["Leader", (row) => <Leader id={row.leader} silent={silent} />],
        ["Replicas", (row) => <Replicas ids={row.replicas} isr={row.isr} silent={silent} />],
        ["In sync", (row) => (topic.stale ? "Unknown" : inSyncOf(row, silent))],
        ["First offset", (row) => count(row.startOffset), "number"],
        ["End offset", (row) => count(row.endOffset), "number"],
        ["Size", (row) => bytes(row.sizeBytes), "number"],
        ["Actions", (row) => <MovePartition topic={topic.name} {...row} />, "actions"],
      ]}
    />
  </Card>
);

function MovePartition({ topic, partition, leader, replicas, isr }: Partition & { topic: string }) {
  const preview = (replicas: string) => go("reassignments", { plan: "partition", topic, partition, replicas });
  const followers = isr.filter((id) => id !== leader).map(String);
  return (
    <>
      {followers.length > 0 && (
        <Action
          needs="alter"
          label="Change leader"
          title={`Change the leader of ${topic}-${partition}`}
          submit="Preview"
          run={(values) => preview([...new Set([+values.leader, ...replicas])].join())}
        >
          <Field
            label="New leader"
            name="leader"
            options={followers}
            hint="It becomes the preferred leader. Nothing is copied."
          />
        </Action>
      )}
      <Action
        needs="alter"
        label="Reassign"
        title={`Reassign ${topic}-${partition}`}
        submit="Preview"
        run={(values) => preview(values.replicas)}
      >
        <Field
          label="Replicas"
          name="replicas"
          initial={replicas.join(", ")}
          required
          hint="Broker ids, separated by commas. The first one will lead."
        />
      </Action>
    </>
  );
}
