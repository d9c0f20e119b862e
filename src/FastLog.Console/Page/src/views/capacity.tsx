import { useApi } from "../api";
import { bytes, compact, duration, rate } from "../format";
import { Badge, Bar, Card, Heading, Loaded, type Tone } from "../parts/layout";
import { type Column, Table } from "../parts/tables";
import { here, link, route } from "../route";
import type { ClusterState } from "./cluster";

type Resource = { kind: string; device: string | null; busy: number | null; load: number | null; detail: string };

type Cost = {
  name: string;
  share: number;
  receivedBytesPerSecond: number;
  sentBytesPerSecond: number;
  requestsPerSecond: number | null;
  batchBytes: number | null;
  advice: string | null;
};

export type BrokerCapacity = {
  brokerId: number;
  summary: string;
  seconds: number;
  nearest: string | null;
  bytesPerSecond: number | null;
  peakBytesPerSecond: number | null;
  resources: Resource[];
  topics: Cost[];
  clients: Cost[];
  advice: string[];
};

const Unknown = () => <span class="muted">unknown</span>;

const rateOf = (value: number | null) => (value === null ? <Unknown /> : rate(value));

const diskLimits: Record<string, string> = { "disk-bytes": "bandwidth", "disk-iops": "IOPS", disk: "throughput" };
const nameOf = (kind: string) => (kind in diskLimits ? `disk ${diskLimits[kind]}` : kind.replace("-", " "));

/** A disk has several limits. Its row is that of the nearest one, with the measurements of all. */
function rowsOf(resources: Resource[]) {
  const keyOf = ({ device, kind }: Resource) => `${kind in diskLimits ? "disk" : kind} ${device ?? ""}`;
  return [...new Set(resources.map(keyOf))].map((key) => {
    const limits = resources.filter((one) => keyOf(one) === key);
    const loadMax = Math.max(...limits.map(({ load }) => load ?? -1));
    const nearest = limits.find(({ load }) => load === loadMax) ?? limits.at(-1)!;
    return { ...nearest, details: [...new Set(limits.map(({ detail }) => detail))] };
  });
}

const toneOf = (load: number | null): Tone => (load === null || load < 0.7 ? undefined : load < 0.9 ? "warn" : "bad");

const loadOf = ({ nearest, resources }: BrokerCapacity) =>
  nearest ? Math.max(...resources.map(({ load }) => load ?? 0)) : null;

export const isAtLimit = (broker: BrokerCapacity) => toneOf(loadOf(broker)) === "bad";

const share = (value: number | null, tone?: Tone) =>
  value === null ? (
    <Unknown />
  ) : (
    <span>
      <Bar share={value} tone={tone} /> {Math.round(100 * value)}%
    </span>
  );

const costColumns: Column<Cost>[] = [
  ["Cost", (row) => share(row.share)],
  ["In", (row) => rateOf(row.receivedBytesPerSecond), "number"],
  ["Out", (row) => rateOf(row.sentBytesPerSecond), "number"],
  ["Batch", (row) => bytes(row.batchBytes), "number"],
];

export const Capacity = () => (
  <>
    <Heading title="Capacity" about="What limits each broker, and how much more of the same traffic it could take." />
    <Loaded answer={useApi<{ brokers: BrokerCapacity[] }>("capacity")}>
      {({ brokers }) => <Brokers brokers={brokers} />}
    </Loaded>
  </>
);

function Brokers({ brokers }: { brokers: BrokerCapacity[] }) {
  const states = useApi<ClusterState>("cluster").data?.brokers;
  const isDown = ({ brokerId }: BrokerCapacity) => states?.some(({ id, fenced }) => id === brokerId && fenced);
  const ifRunning = ([title, cell, kind]: Column<BrokerCapacity>): Column<BrokerCapacity> => [
    title,
    (row) => (isDown(row) ? "–" : cell(row)),
    kind,
  ];
  const chosen =
    brokers.find(({ brokerId }) => `${brokerId}` === route().query.broker) ?? brokers.find(isAtLimit) ?? brokers.at(0);
  return (
    <>
      <section class="card">
        <Table
          label="Brokers"
          rows={brokers}
          columns={[
            [
              "Broker",
              (row) => (
                <>
                  <a href={here({ broker: row.brokerId })}>Broker {row.brokerId}</a>{" "}
                  {isDown(row) && <Badge tone="bad">Down</Badge>}
                </>
              ),
            ],
            ifRunning(["Nearest limit", (row) => (row.nearest ? <Badge>{nameOf(row.nearest)}</Badge> : <Unknown />)]),
            ifRunning(["Load", (row) => share(loadOf(row), toneOf(loadOf(row)))]),
            ifRunning(["Appends", (row) => rateOf(row.bytesPerSecond), "number"]),
            ifRunning(["Estimated peak", (row) => rateOf(row.peakBytesPerSecond), "number"]),
          ]}
        />
      </section>
      {chosen && <Resources broker={chosen} />}
      {chosen && chosen.seconds > 0 && <Costs broker={chosen} />}
    </>
  );
}

const Resources = ({ broker }: { broker: BrokerCapacity }) => (
  <Card
    title={`Broker ${broker.brokerId}`}
    tools={broker.seconds > 0 && <span class="muted">Last {duration(1000 * Math.round(broker.seconds))}</span>}
  >
    <div class={`notice ${toneOf(loadOf(broker)) ?? (broker.peakBytesPerSecond ? "good" : "")}`}>
      <div>
        <p>
          <b>{broker.summary}</b>
        </p>
        {broker.advice.map((advice) => (
          <p>{advice}</p>
        ))}
      </div>
    </div>
    <Table
      label="Resources"
      rows={rowsOf(broker.resources)}
      columns={[
        [
          "Resource",
          (row) => (
            <span>
              <b>{row.kind in diskLimits ? "disk" : nameOf(row.kind)}</b> {row.device}
              {row.kind in diskLimits && (
                <small>{row.load === null ? "no limit is known yet" : `limited by its ${diskLimits[row.kind]}`}</small>
              )}
            </span>
          ),
          "wrap",
        ],
        ["Busy", (row) => share(row.busy)],
        ["Load", (row) => share(row.load, toneOf(row.load))],
        ["Measured", (row) => row.details.map((detail) => <p>{detail}</p>), "wrap"],
      ]}
    />
    {broker.seconds > 0 && (
      <footer class="muted">
        Busy is what is in use now. Load is the traffic as a share of what the resource allows. It can be lower, because
        commits get cheaper as they grow.
      </footer>
    )}
  </Card>
);

const Costs = ({ broker }: { broker: BrokerCapacity }) => (
  <>
    <Card title="Topics that cost most">
      <Table
        label="Topics"
        rows={broker.topics}
        empty="No topic that you may see had traffic."
        columns={[
          [
            "Topic",
            (row) => (
              <>
                <a href={link("topics", { id: row.name })}>{row.name}</a>
                <small>{row.advice}</small>
              </>
            ),
            "wrap",
          ],
          ...costColumns,
        ]}
      />
    </Card>
    <Card title="Clients that cost most">
      <Table
        label="Clients"
        rows={broker.clients}
        empty="No client had traffic."
        columns={[
          [
            "Client",
            (row) => (
              <>
                {row.name}
                <small>{row.advice}</small>
              </>
            ),
            "wrap",
          ],
          ...costColumns,
          ["Requests/s", (row) => compact(row.requestsPerSecond), "number"],
        ]}
      />
    </Card>
  </>
);
