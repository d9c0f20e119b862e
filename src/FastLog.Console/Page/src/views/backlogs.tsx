import { get, usePolled } from "../api";
import { bytes, duration, plural, sentence } from "../format";
import { Badge, Card, Loaded, Missing, Prose } from "../parts/layout";
import { LongTable } from "../parts/tables";
import { link } from "../route";

type Backlog = { kind: string } & Record<"name" | "problem" | "advice" | "topic", string | null> &
  Record<"broker" | "bytes" | "records" | "behindMs", number | null>;
type Answer = { items: Backlog[]; unanswered: number[]; unknown: string[] };
type Sample = Answer & { atMs: number };

const titles: Record<string, string> = {
  replica: "Replicas catching up",
  follower: "Old records for followers",
  upload: "Uploads",
  compaction: "Compaction",
  retention: "Deletion of old segments",
  consumer: "Old records for consumers",
  mirror: "Mirror",
  table: "Iceberg table",
};
const periodMs = 10_000;
const windowMs = 125_000;

const keyOf = ({ kind, broker, name }: Backlog) => `${kind} ${broker} ${name}`;
const sizeOf = (row?: Backlog) => row?.bytes ?? row?.records ?? 0;

/** Work comes in pieces, so only a size outside all the earlier ones is a direction. */
function trendOf(row: Backlog, samples: Sample[]) {
  const sizes = samples.map(({ items }) => sizeOf(items.find((one) => keyOf(one) === keyOf(row))));
  const earlier = sizes.slice(0, Math.ceil(sizes.length / 2));
  const [size, spanMs] = [sizeOf(row), samples.at(-1)!.atMs - samples[0].atMs];
  if (spanMs < periodMs) return <Badge>No trend yet</Badge>;
  if (size >= Math.min(...earlier)) return <Badge>{size > Math.max(...earlier) ? "Growing" : "Steady"}</Badge>;
  return (
    <>
      <Badge tone="good">Catching up</Badge>
      <small>caught up in {duration((size * spanMs) / (sizes[0] - size))}</small>
    </>
  );
}

const Place = ({ broker, name, topic }: Backlog) =>
  broker === null ? (
    <a href={topic ? link("topics", { id: topic, tab: "iceberg" }) : link("mirrors", { id: name! })}>{name}</a>
  ) : (
    <>
      <a href={link("cluster", { id: broker })}>Broker {broker}</a>
      <small>{name}</small>
    </>
  );

const Size = (row: Backlog) => (
  <>
    <b>{row.records === null ? bytes(row.bytes) : plural(row.records, "record")}</b>
    {row.behindMs !== null && <small>{duration(row.behindMs)} behind</small>}
  </>
);

/** What the cluster itself is behind with. */
export function Backlogs() {
  const answer = usePolled<Sample[]>(
    "backlogs",
    async (signal, last = []) => {
      const sample = { ...(await get<Answer>("backlogs", {}, signal)), atMs: Date.now() };
      return [...last.filter(({ atMs }) => sample.atMs - atMs < windowMs), sample];
    },
    periodMs,
  );
  if (answer.error?.status === 403) return null;
  return (
    <Card title="The cluster's own backlogs">
      <Loaded answer={answer}>
        {(samples) => (
          <>
            <Missing
              title="Some backlogs are not known."
              reasons={[
                ...samples.at(-1)!.unanswered.map((id) => `Broker ${id} does not answer.`),
                ...samples.at(-1)!.unknown,
              ]}
            />
            <LongTable
              label="Backlogs"
              rows={samples.at(-1)!.items}
              empty="No broker reports a backlog of replicas, uploads, compaction, mirrors or tables."
              columns={[
                ["Work", ({ kind }) => titles[kind] ?? kind],
                ["Where", Place, "wrap"],
                ["Backlog", Size, "number"],
                [
                  "Trend",
                  (row) =>
                    row.problem ? (
                      <>
                        <Badge tone="warn">Needs attention</Badge> {sentence(row.problem)}
                        <small>
                          <Prose text={row.advice} />
                        </small>
                      </>
                    ) : (
                      trendOf(row, samples)
                    ),
                  "rest",
                ],
              ]}
            />
          </>
        )}
      </Loaded>
    </Card>
  );
}
