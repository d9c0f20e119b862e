import { send, useApi } from "../api";
import { count, duration, time } from "../format";
import { Action, Field, type Values } from "../parts/forms";
import { Badge, Heading, Loaded, Tabs } from "../parts/layout";
import { List, LongTable } from "../parts/tables";
import { here, route } from "../route";
import { Configs } from "./configs";
import { partitionNames, type TopicPartition } from "./groups";

type Transaction = {
  transactionalId: string;
  state: string;
  producerId: number;
  producerEpoch: number;
  timeoutMs: number;
  startMs: number | null;
  partitions: TopicPartition[];
};

export const Transactions = () => (
  <>
    <Heading title="Transactions" about="Consumers of committed records wait for an open transaction until it ends." />
    <List<Transaction>
      label="transactions"
      path="transactions"
      empty="No transactions yet. They appear when a producer sets transactional.id."
      columns={[
        ["Transactional id", (row) => <b>{row.transactionalId}</b>, "wrap"],
        ["State", ({ state }) => <Badge tone={state === "Ongoing" ? "warn" : undefined}>{state}</Badge>],
        ["Started", (row) => time(row.startMs ?? -1)],
        ["Partitions", (row) => partitionNames(row.partitions), "wrap"],
        ["Timeout", (row) => duration(row.timeoutMs), "number"],
        ["Producer", (row) => row.producerId, "number"],
        ["Epoch", (row) => row.producerEpoch, "number"],
      ]}
    />
  </>
);

async function subscribe({ name, ...configs }: Values) {
  await send("POST", "client-metrics/subscriptions", configs, { name: name.trim() });
  return `Added ${name.trim()}.`;
}

async function unsubscribe(name: string) {
  await send("PATCH", "configs/client-metrics", { metrics: null, "interval.ms": null, match: null }, { name });
  return `Deleted ${name}.`;
}

export const ClientMetrics = () => (
  <>
    <Heading title="Client metrics" about="What clients report about themselves to this broker.">
      <Action primary label="Add subscription" run={subscribe}>
        <Field label="Name" name="name" required />
        <Field
          label="Metrics"
          name="metrics"
          initial="*"
          required
          hint="Prefixes of metric names, separated by commas; * for all."
        />
        <Field label="Interval" name="interval.ms" initial="30 s" required hint="Such as 30 s or 5 min." />
      </Action>
    </Heading>
    <Tabs tabs={{ Metrics: <Metrics />, Subscriptions: <Subscriptions /> }} />
  </>
);

const Metrics = () => (
  <List<{ name: string; labels: string; value: number | null }>
    label="metrics"
    path="client-metrics"
    empty="No client has pushed metrics. Add a subscription to ask for them."
    columns={[
      [
        "Metric",
        (row) => (
          <>
            <b>{row.name}</b>
            <small>{row.labels}</small>
          </>
        ),
        "wrap",
      ],
      ["Value", (row) => count(row.value), "number"],
    ]}
  />
);

function Subscriptions() {
  const chosen = route().query.name;
  return (
    <Loaded answer={useApi<string[]>("client-metrics/subscriptions")}>
      {(names) => (
        <>
          <section class="card">
            <LongTable
              label="Subscriptions"
              rows={names}
              keyOf={(name) => name}
              empty="No subscriptions. Add one to ask clients for their metrics."
              columns={[
                ["Subscription", (name) => <a href={here({ name })}>{name}</a>],
                [
                  "Actions",
                  (name) => (
                    <Action label="Delete" title={`Delete ${name}`} confirm={name} run={() => unsubscribe(name)} />
                  ),
                  "actions",
                ],
              ]}
            />
          </section>
          {chosen && names.includes(chosen) && (
            <>
              <h2>{chosen}</h2>
              <Configs key={chosen} type="client-metrics" name={chosen} />
            </>
          )}
        </>
      )}
    </Loaded>
  );
}
