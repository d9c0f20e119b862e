import { useApi } from "../api";
import { bytes, count } from "../format";
import { Badge, Bar, Card, Heading, Loaded, Stat } from "../parts/layout";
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
export type BrokerRow = Record<"id" | "leaders" | "replicas", number> &
  Record<"fenced" | "cordoned", boolean> & { address: string; rack: string | null; version: string | null };
export type Controller = { id: number; leader: boolean; lag: number | null; offline: boolean; version: string | null };
export type ClusterState = {
  id: string;
  topics: number;
  partitions: number;
  underReplicated: number;
  offline: number;
  brokers: BrokerRow[];
  controllers: Controller[];
  disks: Disk[];
};

export const withInternal = "with internal topics";
const notKnown = "Not known: this takes the right to describe the cluster, and nodes that answer.";

export function Cluster() {
  const answer = useApi<ClusterState>("cluster");
  return (
    <>
      <Heading title="Cluster" about={answer.data?.id} />
      <Health />
      <Loaded answer={answer}>
        {(cluster) => (
          <>
            <Figures {...cluster} />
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

function Figures({ brokers, topics, partitions, underReplicated, offline }: ClusterState) {
  const online = brokers.filter((broker) => !broker.fenced).length;
  return (
    <div class="stats">
      <Stat label="Brokers running" tone={online < brokers.length ? "warn" : undefined}>
        {online} of {brokers.length}
      </Stat>
      <Stat label="Topics" note="without internal topics" href={link("topics")}>
        {count(topics)}
      </Stat>
      <Stat label="Partitions" note={withInternal} href={link("topics", { show: "all", sort: "partitions" })}>
        {count(partitions)}
      </Stat>
      <Stat
        label="Under-replicated"
        note={withInternal}
        tone={underReplicated ? "warn" : undefined}
        href={link("topics", { show: "under-replicated" })}
      >
        {count(underReplicated)}
      </Stat>
      <Stat
        label="Offline partitions"
        note={withInternal}
        tone={offline ? "bad" : undefined}
        href={link("topics", { show: "offline" })}
      >
        {count(offline)}
      </Stat>
    </div>
  );
}

export const State = ({ fenced, cordoned }: BrokerRow) => (
  <>
    {fenced ? <Badge tone="bad">Down</Badge> : <Badge tone="good">Running</Badge>}
    {cordoned && <Badge tone="warn">Cordoned</Badge>}
  </>
);

export const roleOf = (node: Controller) => (node.leader ? "Leader" : node.offline ? "Down" : "Follower");

const Nodes = ({ brokers, controllers }: ClusterState) => (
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
            (node) => <Badge tone={node.leader ? "good" : node.offline ? "bad" : undefined}>{roleOf(node)}</Badge>,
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
