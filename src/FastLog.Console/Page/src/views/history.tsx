import { count, time } from "../format";
import { Heading } from "../parts/layout";
import { List } from "../parts/tables";
import { link, route } from "../route";

type Change = {
  timeMs: number;
  kind: string;
  resourceType: string;
  resource: string;
  topic: string | null;
  details: string[];
  user: string;
  address: string;
  clientId: string;
  count: number;
  firstTimeMs: number;
};

const When = (change: Change) => (
  <>
    {time(change.timeMs)}
    {change.count > 1 && <small>{`${count(change.count)} times since ${time(change.firstTimeMs)}`}</small>}
  </>
);

const Who = ({ user, address, clientId }: Change) => (
  <>
    <a href={link("history", { user })}>{user}</a>
    <small>{[clientId, address].filter(Boolean).join(" from ")}</small>
  </>
);

const What = ({ resourceType: type, resource, topic }: Change) => (
  <>
    <a href={link("history", { type, resource })}>{resource}</a>
    <small>{topic ? `${type}, on topic ${topic}` : type}</small>
  </>
);

export function History() {
  const { type, resource, user } = route().query;
  const chosen = [resource && `of ${type ?? ""} ${resource}`, user && `by ${user}`].filter(Boolean).join(" ");
  return (
    <>
      <Heading title="History" about={chosen ? `Changes ${chosen}.` : "Who changed what, the newest first."}>
        {chosen && <a href={link("history")}>Show all</a>}
      </Heading>
      <List<Change>
        path="changes"
        label="changes"
        query={{ type, resource, user, units: true }}
        empty="No changes of what you may describe."
        columns={[
          ["Time", When],
          ["Author", Who, "wrap"],
          ["Change", (change) => <code>{change.kind}</code>],
          ["Resource", What, "wrap"],
          ["Details", (change) => change.details.join("; "), "wrap"],
        ]}
      />
    </>
  );
}
