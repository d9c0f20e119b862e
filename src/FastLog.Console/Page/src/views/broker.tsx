import { useContext } from "preact/hooks";
import { RightsContext, useApi } from "../api";
import { bytes, count, plural, rate, time } from "../format";
import { AclNote, Badge, Heading, Loaded, Replicas, Stat, Tabs } from "../parts/layout";
import { List } from "../parts/tables";
import { link } from "../route";
import { Cordon } from "./balancing";
import {
  type BrokerRow,
  type Controller,
  type Disk,
  Disks,
  roleOf,
  State,
  type Troubles,
  TroubleStats,
  withInternal,
} from "./cluster";
import { Configs } from "./configs";
import { Traffic } from "./traffic";

type BrokerState = Troubles & {
  broker: BrokerRow;
  controller: Controller | null;
  heardAtMs: number | null;
  disks: Disk[];
};
type Replica = {
  topic: string;
  partition: number;
  leader: number;
  replicas: number[];
  isr: number[];
  sizeBytes: number | null;
};
type Client = Record<"clientId" | "principal" | "software" | "login", string | null> &
  Record<"receivedBytesPerSecond" | "sentBytesPerSecond", number | null> &
  Record<"connections" | "requests" | "receivedBytes" | "sentBytes", number> & { host: string };

const isGone = ({ fenced, status }: BrokerRow) => fenced || status === "Silent";

export function Broker({ id }: { id: string }) {
  const path = `brokers/${encodeURIComponent(id)}`;
  const answer = useApi<BrokerState>(path);
  const broker = answer.data?.broker;
  const mayMove = useContext(RightsContext)?.alter !== false;
  return (
    <>
      <Heading
        parent="Cluster"
        title={`Broker ${id}`}
        about={
          broker && (
            <>
              <State {...broker} status={answer.error ? "Unknown" : broker.status} /> {broker.address}
              {broker.rack && ` · rack ${broker.rack}`}
            </>
          )
        }
      >
        {broker && (
          <>
            <Cordon {...broker} />
            {mayMove && (
              <a class="button" href={link("reassignments", { plan: "drain", broker: id })}>
                Plan a drain
              </a>
            )}
          </>
        )}
      </Heading>
      <Loaded answer={answer}>
        {(state) => (
          <>
            {state.broker.fenced && <Fenced {...state} />}
            <Tabs
              keep={{ id }}
              tabs={{
                Overview: <Overview path={path} {...state} />,
                Partitions: <Partitions path={path} />,
                Clients: <Clients path={path} {...state.broker} />,
                Configuration: isGone(state.broker) ? (
                  <p class="card empty">Only a broker that runs can tell its configuration.</p>
                ) : (
                  <Configs type="broker" name={id} />
                ),
              }}
            />
          </>
        )}
      </Loaded>
    </>
  );
}

const Fenced = ({ broker, heardAtMs, offline }: BrokerState) => (
  <div class="notice bad" role="status">
    <div>
      <p>
        Broker {broker.id} is down: it has stopped, is still starting, or cannot reach the controllers.
        {heardAtMs && ` It was last heard at ${time(heardAtMs)}.`}
      </p>
      <p>
        {offline > 0
          ? `Start it again: ${plural(offline, "partition")} cannot be read or written without it.`
          : "Start it again, or drain it if it is gone for good."}
      </p>
    </div>
    <a class="button" href={link("events", { search: `broker ${broker.id}` })}>
      Its events
    </a>
  </div>
);

function Overview({ path, broker, controller, disks, ...troubles }: BrokerState & { path: string }) {
  const href = link("cluster", { id: broker.id, tab: "partitions" });
  return (
    <>
      <div class="stats">
        <Stat label="Leaders" note={withInternal}>
          {count(broker.leaders)}
        </Stat>
        <Stat label="Replicas" note={withInternal} href={href}>
          {count(broker.replicas)}
        </Stat>
        <TroubleStats {...troubles} hrefOf={() => href} />
        {controller && (
          <Stat label="Controller" tone={controller.offline ? "bad" : undefined}>
            {roleOf(controller, troubles.stale)}
          </Stat>
        )}
      </div>
      <AclNote />
      {isGone(broker) && <h2>Before it went down</h2>}
      <Traffic
        path={`${path}/traffic`}
        empty={
          isGone(broker)
            ? "No other broker has a copy of its charts."
            : "No samples yet. A FastLog broker takes one every five seconds, unless its console is off."
        }
      />
      <Disks disks={disks} />
    </>
  );
}

const Partitions = ({ path }: { path: string }) => (
  <List<Replica>
    label="partitions"
    path={`${path}/partitions`}
    empty="This broker has no replicas."
    columns={[
      [
        "Partition",
        ({ topic, partition }) => (
          <a href={link("topics", { id: topic, tab: "partitions" })}>
            {topic}-{partition}
          </a>
        ),
        "wrap",
      ],
      ["Leader", (row) => (row.leader < 0 ? <Badge tone="bad">Offline</Badge> : `Broker ${row.leader}`)],
      ["Replicas", (row) => <Replicas ids={row.replicas} isr={row.isr} />],
      ["Size", (row) => bytes(row.sizeBytes), "number"],
    ]}
  />
);

const Clients = ({ path, ...broker }: BrokerRow & { path: string }) => (
  <List<Client>
    label="clients"
    path={`${path}/clients`}
    empty={isGone(broker) ? "A broker that is down has no clients." : "This broker does not tell its clients."}
    columns={[
      [
        "Client",
        (client) => (
          <>
            <b>{client.clientId || "–"}</b>
            <small>{client.software}</small>
          </>
        ),
        "wrap",
      ],
      ["User", (client) => client.principal ?? "–"],
      ["Host", (client) => client.host],
      ["Login", (client) => client.login ?? "–", "wrap"],
      ["In now", (client) => rate(client.receivedBytesPerSecond), "number"],
      ["Out now", (client) => rate(client.sentBytesPerSecond), "number"],
      ["Connections", (client) => count(client.connections), "number"],
      ["Requests", (client) => count(client.requests), "number"],
      ["In", (client) => bytes(client.receivedBytes), "number"],
      ["Out", (client) => bytes(client.sentBytes), "number"],
    ]}
  />
);
