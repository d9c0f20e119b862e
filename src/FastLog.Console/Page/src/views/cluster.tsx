import { useApi } from "../api";
import { bytes, count, sentence } from "../format";
import { AclNote, Badge, Bar, Card, Heading, Loaded, Stat, type Tone } from "../parts/layout";
import { LongTable, Table } from "../parts/tables";
import { link } from "../route";
import { Health } from "./health";
import { Traffic } from "./traffic";

export type Disk = {
  broker: number;
  path: string;
  online: boolean;
  logBytes: number;
  totalBytes: number;
  freeBytes: number;
  journal: boolean;
};
const statuses = {
  Running: ["Running", "good"],
  Down: ["Down", "bad"],
  CutOff: ["Cut off", "bad"],
  Silent: ["No answer", "bad"],
  Unreached: ["No answer here", "warn"],
  Unknown: ["Unknown", undefined],
} as const;

export type BrokerRow = Record<"id" | "leaders" | "replicas", number> &
  Record<"fenced" | "cordoned", boolean> & {
    address: string;
    rack: string | null;
    version: string | null;
    status: keyof typeof statuses;
  };
export type Troubles = Record<"underReplicated" | "offline" | "unanswered" | "unconfirmed", number> & {
  stale: boolean;
};
export type Controller = { id: number; leader: boolean; lag: number | null; offline: boolean; version: string | null };
export type ClusterState = Troubles & {
  id: string;
  topics: number;
  partitions: number;
  brokers: BrokerRow[];
  controllers: Controller[];
  disks: Disk[];
};

export const withInternal = "with internal topics";
const notKnown = "Not known: this takes the right to describe the cluster, and nodes that answer.";

/** Stands above every page while no controller keeps the metadata up to date. */
export function Staleness() {
  const { data, error } = useApi<{ cause: string | null }>("cluster/freshness", {}, 10_000);
  return data?.cause && !error ? (
    <div class="notice warn" role="status">
      <div>
        <p>Leaders, in-sync replicas and counts in this console may be out of date.</p>
        <p>{sentence(data.cause)}</p>
      </div>
    </div>
  ) : null;
}

/** What is left of the last answer once the console's own broker gives none. */
const outdated = (cluster: ClusterState): ClusterState => ({
  ...cluster,
  stale: true,
  brokers: cluster.brokers.map((broker) => ({ ...broker, status: "Unknown" })),
  controllers: [],
});

export function Cluster() {
  const { data, error } = useApi<ClusterState>("cluster");
  const answer = { data: data && error ? outdated(data) : data, error };
  return (
    <>
      <Heading title="Cluster" about={answer.data?.id} />
      <Health statuses={answer.data?.brokers.map(({ status }) => status).join() ?? ""} />
      <Loaded answer={answer}>
        {(cluster) => (
          <>
            <Figures {...cluster} />
            <AclNote />
            <Nodes {...cluster} />
            <h2>
              All brokers{" "}
              <span class="muted">· rates are totals with replication, latencies are those of the slowest broker</span>
            </h2>
            <Traffic path="cluster/history" empty="The first sample comes in a few seconds." />
            <Disks disks={cluster.disks} />
          </>
        )}
      </Loaded>
    </>
  );
}

function Figures(cluster: ClusterState) {
  const { brokers, topics, partitions } = cluster;
  const online = brokers.filter(({ status }) => status === "Running").length;
  const some = brokers.some(({ status }) => status === "Unreached") ? "At least " : "";
  return (
    <div class="stats">
      <Stat label="Brokers running" tone={online < brokers.length ? "warn" : undefined}>
        {brokers.some(({ status }) => status === "Unknown") ? "Unknown" : `${some}${online} of ${brokers.length}`}
      </Stat>
      <Stat label="Topics" note="without internal topics" href={link("topics")}>
        {count(topics)}
      </Stat>
      <Stat label="Partitions" note={withInternal} href={link("topics", { show: "all", sort: "partitions" })}>
        {count(partitions)}
      </Stat>
      <TroubleStats {...cluster} hrefOf={(show) => link("topics", { show })} />
    </div>
  );
}

/** The counts with what silent brokers add to them. They are exact only if the metadata shows all that is known. */
export const countTroubles = ({ underReplicated, offline, unanswered, unconfirmed, stale }: Troubles) => ({
  underReplicated: underReplicated + unconfirmed,
  offline: offline + unanswered,
  isExact: !stale && unanswered + unconfirmed === 0,
});

/** A count from metadata that is out of date is a lower bound, and a zero from there says nothing. */
export function TroubleStats(props: Troubles & { hrefOf: (show: string) => string }) {
  const { hrefOf } = props;
  const { underReplicated, offline, isExact } = countTroubles(props);
  const stat = (label: string, value: number, tone: Tone, show: string) => (
    <Stat label={label} note={withInternal} tone={value ? tone : isExact ? undefined : "warn"} href={hrefOf(show)}>
      {isExact ? count(value) : value ? `At least ${count(value)}` : "Unknown"}
    </Stat>
  );
  return (
    <>
      {stat("Under-replicated", underReplicated, "warn", "under-replicated")}
      {stat("Offline partitions", offline, "bad", "offline")}
    </>
  );
}

export const State = ({ status, cordoned }: BrokerRow) => (
  <>
    <Badge tone={statuses[status][1]}>{statuses[status][0]}</Badge>
    {cordoned && <Badge tone="warn">Cordoned</Badge>}
  </>
);

export const roleOf = (node: Controller, stale: boolean) =>
  node.leader ? "Leader" : node.offline ? "Down" : stale ? "No leader" : "Follower";

const Nodes = ({ brokers, controllers, stale }: ClusterState) => (
  <div class="beside">
    <Card title="Brokers" tools={<span class="muted">Counts include internal topics</span>}>
      <LongTable
        label="Brokers"
        rows={brokers}
        columns={[
          ["Broker", ({ id }) => <a href={link("cluster", { id })}>Broker {id}</a>],
          ["State", State],
          ["Address", (broker) => broker.address, "wrap"],
          ["Rack", (broker) => broker.rack ?? "–"],
          ["Version", (broker) => broker.version ?? "–"],
          ["Leaders", (broker) => count(broker.leaders), "number"],
          ["Replicas", (broker) => count(broker.replicas), "number"],
        ]}
      />
    </Card>
    <Card title="Controllers">
      <Table
        label="Controllers"
        rows={controllers}
        empty={notKnown}
        columns={[
          ["Node", (node) => node.id],
          [
            "Role",
            (node) => (
              <Badge tone={node.leader ? "good" : node.offline ? "bad" : stale ? "warn" : undefined}>
                {roleOf(node, stale)}
              </Badge>
            ),
          ],
          ["Version", (node) => node.version ?? "–"],
          ["Lag", (node) => count(node.lag), "number"],
        ]}
      />
    </Card>
  </div>
);

function Usage({ online, freeBytes, totalBytes }: Disk) {
  const share = 1 - freeBytes / totalBytes;
  return online ? (
    <>
      <Bar share={share} tone={share > 0.9 ? "bad" : undefined} /> {bytes(freeBytes)} free of {bytes(totalBytes)}
    </>
  ) : (
    <Badge tone="bad">Offline</Badge>
  );
}

export const Disks = ({ disks }: { disks: Disk[] }) => (
  <Card title="Disks">
    <LongTable
      label="Disks"
      rows={disks}
      empty={notKnown}
      columns={[
        ["Broker", (disk) => disk.broker],
        ["Log directory", (disk) => <code>{disk.path}</code>, "wrap"],
        ["File system", Usage],
        ["Logs", (disk) => (disk.journal ? "Journal" : bytes(disk.logBytes)), "number"],
      ]}
    />
  </Card>
);
