import { get, type Paged, send, useApi } from "../api";
import { bytes, count, duration, sentence, time } from "../format";
import { Action, Field } from "../parts/forms";
import { Badge, Heading } from "../parts/layout";
import { type Confirm, PreviewedAction } from "../parts/preview";
import { List } from "../parts/tables";
import { go, link } from "../route";

type DeletedTopic = {
  name: string;
  id: string;
  partitions: number;
  sizeBytes: number;
  deletedMs: number;
  expiresMs: number;
  problem: string | null;
};

type Deletion = {
  use: { text: string; atMs: number | null }[];
  keptMs: number | null;
  mirror: string | null;
  preview: string;
};

const Kept = ({ keptMs }: Deletion) =>
  keptMs === 0 ? (
    <p class="notice warn">
      It is erased at once, and cannot be restored. This cluster keeps no deleted topics: delete.topic.retention.ms is
      0, or one of its nodes runs Kafka or FastLog before 0.9.0.
    </p>
  ) : keptMs === null ? (
    <p class="notice warn">Clients lose it at once. The controller does not say whether it is kept, as with 0.9.0.</p>
  ) : (
    <p>Clients lose it at once. You can restore it for {duration(keptMs)}, unless the disks need its space earlier.</p>
  );

export function DeleteTopic({ name, path }: { name: string; path: string }) {
  async function run(_: Deletion, confirm: Confirm) {
    await confirm("DELETE", path);
    go("topics");
    return `Deleted ${name}.`;
  }
  return (
    <PreviewedAction
      label="Delete"
      title={`Delete ${name}`}
      name={name}
      read={() => get<Deletion>(`${path}/deletion`)}
      run={run}
    >
      {(deletion) => (
        <>
          <ul aria-label="Recent use">
            {deletion.use.map(({ text, atMs }) => (
              <li>{sentence(atMs === null ? text : `${text} ${time(atMs)}`)}</li>
            ))}
            {!deletion.use.length && <li>No recent use was found.</li>}
          </ul>
          <Kept {...deletion} />
          {deletion.mirror && <p>Mirror {deletion.mirror} copies it again, unless you exclude it there first.</p>}
        </>
      )}
    </PreviewedAction>
  );
}

/** For the page of a topic that does not exist. */
export function WasDeleted({ name }: { name: string }) {
  const { data } = useApi<Paged<DeletedTopic>>("deleted-topics", { search: name, size: 100 });
  const newest = data?.items.find((topic) => topic.name === name);
  return newest ? (
    <div class="notice">
      <p>
        {name} was deleted at {time(newest.deletedMs)}, and is kept until {time(newest.expiresMs)}.
      </p>
      <a class="button" href={link("topics", { show: "deleted", search: name })}>
        Deleted topics
      </a>
    </div>
  ) : null;
}

function Choices({ name, id }: DeletedTopic) {
  async function restore(values: Record<string, string>) {
    await send("POST", `deleted-topics/${id}/restore`, { name: values.name });
    go("topics", { id: values.name });
    return `Restored ${values.name}.`;
  }
  async function purge() {
    await send("DELETE", `deleted-topics/${id}`);
    return `Erased ${name}.`;
  }
  return (
    <>
      <Action label="Restore" title={`Restore ${name}`} run={restore}>
        <p>It comes back with its records, its configuration and the positions of its groups.</p>
        <p>Whoever may read the name that you choose can then read those records.</p>
        <Field label="Name" name="name" initial={name} required hint="Choose another one if this one is taken." />
      </Action>
      <Action label="Purge" title={`Purge ${name}`} confirm={name} run={purge}>
        <p>The deleted topic is erased on every broker. This cannot be undone.</p>
      </Action>
    </>
  );
}

const Until = ({ problem, expiresMs }: DeletedTopic) =>
  problem ? (
    <>
      <Badge tone="bad">Not now</Badge> {sentence(problem)}
    </>
  ) : (
    time(expiresMs)
  );

export const DeletedTopics = () => (
  <>
    <Heading parent="Topics" title="Deleted topics" />
    <List<DeletedTopic>
      label="deleted topics"
      path="deleted-topics"
      empty="No deleted topic is kept."
      keyOf={(topic) => topic.id}
      columns={[
        ["Topic", (topic) => topic.name, "wrap"],
        ["Partitions", (topic) => count(topic.partitions), "number"],
        ["Size on all brokers", (topic) => bytes(topic.sizeBytes), "number"],
        ["Deleted", (topic) => time(topic.deletedMs)],
        ["Restorable until", Until, "wrap"],
        ["Actions", (topic) => <Choices {...topic} />, "actions"],
      ]}
    />
  </>
);
