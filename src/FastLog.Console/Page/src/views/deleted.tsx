import { send, useApi } from "../api";
import { bytes, count, sentence, time } from "../format";
import { Action, Field } from "../parts/forms";
import { Badge, Heading, Loaded } from "../parts/layout";
import { List } from "../parts/tables";
import { go } from "../route";

type DeletedTopic = {
  name: string;
  id: string;
  partitions: number;
  sizeBytes: number;
  deletedMs: number;
  expiresMs: number;
  problem: string | null;
};

/** What somebody should know before deleting a topic. */
export function RecentUse({ path }: { path: string }) {
  const answer = useApi<string[]>(`${path}/recent-use`, {}, 0);
  return (
    <Loaded answer={answer}>
      {(lines) => (
        <ul aria-label="Recent use">
          {(lines.length ? lines : ["no recent use was found"]).map((line) => (
            <li>{sentence(line)}</li>
          ))}
        </ul>
      )}
    </Loaded>
  );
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
