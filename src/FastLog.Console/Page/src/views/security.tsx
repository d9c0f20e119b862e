import { useContext } from "preact/hooks";
import { send, SessionContext } from "../api";
import { bytes, count } from "../format";
import { Action, Field, type Values } from "../parts/forms";
import { Badge, Heading, Tabs } from "../parts/layout";
import { List } from "../parts/tables";

type Acl = Record<
  "resourceType" | "resourceName" | "patternType" | "principal" | "host" | "operation" | "permission",
  string
>;
type User = { name: string; credentials: { mechanism: string }[] };
type Quota = { entity: Record<string, string | null>; key: string; value: number };

const operations =
  "Read Write Create Delete Alter Describe DescribeConfigs AlterConfigs ClusterAction IdempotentWrite CreateTokens DescribeTokens All";
const limits =
  "producer_byte_rate consumer_byte_rate request_percentage controller_mutation_rate connection_creation_rate";

export const Security = () => (
  <>
    <Heading title="Security" />
    <Tabs tabs={{ Users: <Users />, ACLs: <Acls />, Quotas: <Quotas /> }} />
  </>
);

const setPassword = (login: Values) => send("PUT", "users", login).then(() => `Set the password of ${login.user}.`);

const addUser = (login: Values) => send("POST", "users", login).then(() => `Added ${login.user}.`);

const NewPassword = () => (
  <Field label="Password" name="password" type="password" autocomplete="new-password" required />
);

const IfItIsYou = ({ name }: { name: string }) =>
  useContext(SessionContext).user === name ? (
    <p class="notice warn">
      This is you: you are logged in as {name}. If you used this password, your session ends within a minute.
    </p>
  ) : null;

const Users = () => (
  <List<User>
    label="users"
    path="users"
    keyOf={(user) => user.name}
    empty="No SCRAM users yet. Add one to let a client log in with a password."
    tools={
      <Action primary label="Add user" needs="alter" run={addUser}>
        <Field label="Name" name="user" required />
        <NewPassword />
      </Action>
    }
    columns={[
      ["User", (user) => <b>{user.name}</b>, "wrap"],
      ["Mechanisms", (user) => user.credentials.map(({ mechanism }) => <Badge>{mechanism}</Badge>)],
      [
        "Actions",
        ({ name }) => (
          <>
            <Action
              label="Set password"
              needs="alter"
              title={`New password for ${name}`}
              run={({ password }) => setPassword({ user: name, password })}
            >
              <IfItIsYou name={name} />
              <NewPassword />
            </Action>
            <Action
              label="Delete"
              needs="alter"
              title={`Delete ${name}`}
              confirm={name}
              run={() => send("DELETE", "users", undefined, { name }).then(() => `Deleted ${name}.`)}
            >
              <IfItIsYou name={name} />
              <p>The user can no longer log in. ACLs and quotas stay.</p>
            </Action>
          </>
        ),
        "actions",
      ],
    ]}
  />
);

const AddAcl = () => (
  <Action primary label="Add ACL" needs="alter" run={(acl) => send("POST", "acls", acl).then(() => "Added the ACL.")}>
    <div class="pair">
      <Field label="Principal" name="principal" initial="User:" required />
      <Field label="Host" name="host" initial="*" required />
      <Field label="Permission" name="permission" options={["Allow", "Deny"]} />
      <Field label="Operation" name="operation" options={operations.split(" ")} />
      <Field
        label="Resource type"
        name="resourceType"
        options={["Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"]}
      />
      <Field label="Pattern" name="patternType" options={["Literal", "Prefixed"]} />
    </div>
    <Field
      label="Resource name"
      name="resourceName"
      required
      hint="* means all. The cluster's name is kafka-cluster."
    />
  </Action>
);

const Acls = () => (
  <List<Acl>
    label="ACLs"
    path="acls"
    keyOf={(acl) => JSON.stringify(acl)}
    empty="No ACLs yet. Add one to give a user access."
    tools={<AddAcl />}
    columns={[
      ["Principal", (acl) => <b>{acl.principal}</b>, "wrap"],
      ["Permission", ({ permission }) => <Badge tone={permission === "Allow" ? "good" : "bad"}>{permission}</Badge>],
      ["Operation", (acl) => acl.operation],
      [
        "Resource",
        (acl) => (
          <>
            {acl.resourceType} <code>{acl.resourceName}</code> {acl.patternType === "Prefixed" && <Badge>prefix</Badge>}
          </>
        ),
      ],
      ["Host", (acl) => acl.host],
      [
        "Actions",
        (acl) => (
          <Action
            label="Delete"
            needs="alter"
            title="Delete the ACL"
            confirm={acl.principal}
            run={() => send("DELETE", "acls", undefined, acl).then(() => "Deleted the ACL.")}
          >
            <p>
              {acl.permission} {acl.principal} to {acl.operation} {acl.resourceType} {acl.resourceName}
            </p>
          </Action>
        ),
        "actions",
      ],
    ]}
  />
);

async function setQuota({ key, value, ...names }: Values) {
  const parts = Object.entries(names).filter(([, name]) => name);
  const entity = Object.fromEntries(parts.map(([type, name]) => [type, name === "*" ? null : name]));
  await send("PUT", "quotas", { entity, key, value });
  return `Set ${key}.`;
}

const entityOf = (quota: Quota) =>
  Object.entries(quota.entity)
    .map(([type, name]) => (name ? `${type} ${name}` : `every ${type}`))
    .join(", ");

const Quotas = () => (
  <List<Quota>
    label="quotas"
    path="quotas"
    keyOf={(quota) => entityOf(quota) + quota.key}
    empty="No quotas. Set one to keep a client from crowding out others."
    tools={
      <Action primary label="Set quota" needs="alterConfigs" run={setQuota}>
        <p class="muted">Name a user, a client id, both, or an address. * sets the default for all.</p>
        <div class="pair">
          <Field label="User" name="user" />
          <Field label="Client id" name="client-id" />
        </div>
        <Field label="IP address" name="ip" />
        <div class="pair">
          <Field label="Quota" name="key" options={limits.split(" ")} />
          <Field label="Limit" name="value" required hint="A number, or a byte rate such as 1 MiB/s." />
        </div>
      </Action>
    }
    columns={[
      ["Applies to", (quota) => <b>{entityOf(quota)}</b>, "wrap"],
      ["Quota", (quota) => <code>{quota.key}</code>],
      ["Limit", ({ key, value }) => (key.includes("byte") ? `${bytes(value)}/s` : count(value)), "number"],
      [
        "Actions",
        (quota) => (
          <Action
            label="Remove"
            needs="alterConfigs"
            title="Remove the quota"
            run={() => send("PUT", "quotas", { ...quota, value: null }).then(() => "Removed the quota.")}
          >
            <p>
              {quota.key} of {entityOf(quota)}
            </p>
          </Action>
        ),
        "actions",
      ],
    ]}
  />
);
