import { useState } from "preact/hooks";
import { get } from "../api";
import { count, plural, sum, time } from "../format";
import { Action, Field, type Values, valuesOf } from "../parts/forms";
import { Card } from "../parts/layout";
import { type Confirm, Preview, useAsked } from "../parts/preview";
import { LongTable } from "../parts/tables";
import { go, here, link, route } from "../route";

type Offset = {
  topic: string;
  partition: number;
  currentOffset: number | null;
  newOffset: number;
  note: string | null;
};
type Plan = { membersCount: number; time: string | null; partitions: Offset[]; preview: string };

const shiftOf = (row: Offset) => row.newOffset - (row.currentOffset ?? row.newOffset);
const again = (row: Offset) => Math.max(0, -shiftOf(row));
const skipped = (row: Offset) => Math.max(0, shiftOf(row));

function scopeOf(partitions: Offset[]) {
  const topics = [...new Set(partitions.map((row) => row.topic))];
  const named = topics.length > 3 ? plural(topics.length, "topic") : topics.join(", ");
  const which =
    partitions.length === 1 ? `partition ${partitions[0].partition}` : plural(partitions.length, "partition");
  return `${which} of ${named}`;
}

type Props = { id: string; topics: string[] };

/** The address holds what is previewed, so another address brings its own form. */
export const Reset = (props: Props) => <Choice key={location.hash} {...props} />;

function Choice({ id, topics }: Props) {
  const { query } = route();
  const [asked, form] = useAsked(query.to ? (query as Values) : undefined);
  const [topic, setTopic] = useState(query.topic ?? "");
  const [to, setTo] = useState(query.to ?? "earliest");
  const at = to === query.to ? query.at : undefined;
  const choices = query.topic ? [...topics, query.topic] : topics;
  function onSubmit(event: Event) {
    event.preventDefault();
    const { since, ...values } = valuesOf(event.target as HTMLFormElement);
    const before = location.hash;
    location.assign(here({ ...values, at: since ? Date.parse(since) : values.at, partition: values.partition }));
    if (location.hash === before) form.onSubmit(event);
  }
  return (
    <>
      <form class="filters" {...form} onSubmit={onSubmit}>
        <Field
          label="Reset to"
          name="to"
          initial={to}
          onValue={setTo}
          options={{ earliest: "Earliest", latest: "Latest", time: "A time", offset: "An offset", shift: "Shift by" }}
        />
        {to === "time" && (
          <Field
            label="Time"
            name="since"
            type="datetime-local"
            step={1}
            initial={at && time(+at).replace(" ", "T")}
            required
          />
        )}
        {(to === "offset" || to === "shift") && (
          <Field label={to === "shift" ? "Records" : "Offset"} name="at" type="number" initial={at} required />
        )}
        <Field
          label="Topic"
          name="topic"
          initial={topic}
          onValue={setTopic}
          options={{ "": "All topics", ...Object.fromEntries(choices.map((name) => [name, name])) }}
        />
        {topic && (
          <Field label="Partition" name="partition" type="number" min={0} placeholder="All" initial={query.partition} />
        )}
        <button>Preview</button>
      </form>
      {asked ? (
        <NewOffsets key={asked.key} id={id} />
      ) : (
        <p class="card empty">Choose where the group should go on. Nothing changes until you confirm the preview.</p>
      )}
    </>
  );
}

function NewOffsets({ id }: { id: string }) {
  async function run(partitions: Offset[], confirm: Confirm) {
    await confirm("POST", "group/reset", partitions, { id });
    go("groups", { id });
    return `Reset the offsets of ${id}.`;
  }
  return (
    <Preview read={() => get<Plan>("group/reset", route().query)}>
      {({ membersCount, time: utc, partitions }, confirm) => {
        const uncommitted = partitions.filter((row) => row.currentOffset === null).length;
        const summary =
          `${plural(sum(partitions, again), "record")} will be read again, ${count(sum(partitions, skipped))} skipped` +
          (uncommitted ? `, not counting ${plural(uncommitted, "partition")} without a committed offset` : "");
        return (
          <>
            {membersCount > 0 && (
              <p class="notice warn">
                The group has {plural(membersCount, "member")}. Stop its consumers, then choose Preview again.
              </p>
            )}
            {utc && <p class="muted">Each new offset is that of the first record at or after {utc}.</p>}
            <Card
              title={summary}
              tools={
                !membersCount &&
                partitions.length > 0 && (
                  <Action
                    primary
                    label="Reset"
                    title={`Reset the offsets of ${id}`}
                    confirm={id}
                    run={() => run(partitions, confirm)}
                  >
                    <p>This resets {scopeOf(partitions)}.</p>
                    <p>{summary}.</p>
                  </Action>
                )
              }
            >
              <LongTable
                label="New offsets"
                rows={partitions}
                empty="The group has no offsets to reset."
                columns={[
                  [
                    "Partition",
                    (row) => (
                      <>
                        {row.topic}-{row.partition}
                        <small>{row.note}</small>
                      </>
                    ),
                  ],
                  ["Committed", (row) => count(row.currentOffset), "number"],
                  ["New offset", (row) => <b>{count(row.newOffset)}</b>, "number"],
                  ["Read again", (row) => count(row.currentOffset === null ? null : again(row)), "number"],
                  ["Skipped", (row) => count(row.currentOffset === null ? null : skipped(row)), "number"],
                  [
                    "Actions",
                    (row) => (
                      <a
                        href={link("topics", {
                          id: row.topic,
                          partition: row.partition,
                          from: "offset",
                          at: row.newOffset,
                        })}
                      >
                        Show records
                      </a>
                    ),
                    "actions",
                  ],
                ]}
              />
            </Card>
          </>
        );
      }}
    </Preview>
  );
}
