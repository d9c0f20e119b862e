import { send } from "../api";
import { duration, unitOf } from "../format";
import { Action, Check, Field, type Values } from "../parts/forms";
import { Badge } from "../parts/layout";
import { Filter, List } from "../parts/tables";
import { route } from "../route";

export type Config = {
  name: string;
  value: string | null;
  default: string | null;
  source: string;
  readOnly: boolean;
  sensitive: boolean;
  documentation: string | null;
  overridden: { value: string; source: string } | null;
};
type Owner = { type: "broker" | "topic" | "group" | "client-metrics"; name: string };

const sources: Values = {
  DynamicTopic: "This topic",
  DynamicBroker: "This broker",
  DynamicDefaultBroker: "All brokers",
  StaticBroker: "Properties file",
  ClientMetrics: "This subscription",
  Group: "This group",
};

const origins: Values = {
  DynamicBroker: "from the broker",
  DynamicDefaultBroker: "from all brokers",
  StaticBroker: "from the properties file",
};

/** The sources whose values can be removed on the page of each kind of owner. All others are inherited. */
const removable: Record<Owner["type"], string[]> = {
  broker: ["DynamicBroker", "DynamicDefaultBroker"],
  topic: ["DynamicTopic"],
  group: ["Group"],
  "client-metrics": ["ClientMetrics"],
};

export function Amount({ name, value }: Config) {
  const number = Number(value);
  const unit = unitOf(name);
  return (
    <>
      <code>{value || "–"}</code>{" "}
      {unit && number >= 1024 && Number.isSafeInteger(number) && <span class="muted">({unit(number)})</span>}
    </>
  );
}

export function hintFor({ name, documentation }: Config) {
  const unit = unitOf(name);
  const example = unit && `You can give a unit, such as ${unit === duration ? "30 s or 7 d" : "1.5 GiB"}.`;
  return [documentation, example].filter(Boolean).join(" ");
}

function Value({ config, type }: Owner & { config: Config }) {
  if (config.sensitive) return <span class="muted">hidden</span>;
  const { overridden, source } = config;
  // The built-in default says nothing about a topic or group, for which the brokers' values come first.
  const note = removable[type].includes(source)
    ? overridden &&
      `Without this override: ${overridden.value || "empty"}, ${origins[overridden.source] ?? "by default"}`
    : type === "broker" && source !== "Default" && config.default && config.default !== config.value
      ? `Default: ${config.default}`
      : null;
  return (
    <>
      <Amount {...config} />
      {note && <small>{note}</small>}
    </>
  );
}

function Edit({ config, type, name }: Owner & { config: Config }) {
  const isForAll = config.source === "DynamicDefaultBroker";
  async function run({ value, remove, all }: Values) {
    // An override is removed where it is set, whatever is ticked for a new value.
    const owner = (remove ? isForAll : all) ? "" : name;
    await send("PATCH", `configs/${type}`, { [config.name]: remove ? null : value }, { name: owner });
    if (remove) return `Removed the override of ${config.name}.`;
    return all && config.source === "DynamicBroker"
      ? `Saved ${config.name} for all brokers. Broker ${name} keeps its own value until you remove that.`
      : `Saved ${config.name}.`;
  }
  return (
    <Action label="Edit" title={config.name} submit="Save" run={run}>
      <Field
        label="Value"
        name="value"
        initial={config.value}
        hint={hintFor(config)}
        type={config.sensitive ? "password" : undefined}
      />
      {type === "broker" && <Check name="all" label="For all brokers" initial={isForAll} />}
      {removable[type].includes(config.source) ? (
        <Check name="remove" label={`Remove the override${isForAll ? " of all brokers" : ""} instead`} />
      ) : (
        origins[config.source] && (
          <p class="muted">This value comes {origins[config.source]}, so there is no override to remove here.</p>
        )
      )}
    </Action>
  );
}

export const Configs = (owner: Owner) => (
  <List<Config>
    label="configs"
    path={`configs/${owner.type}`}
    query={{ name: owner.name, changed: route().query.changed }}
    keyOf={(config) => config.name}
    empty="Every value is the default. Show all values to change one."
    tools={<Filter name="changed" label="Show" options={{ "": "All values", true: "Different from the default" }} />}
    columns={[
      [
        "Name",
        (config) => (
          <>
            <b>{config.name}</b>
            <small>{config.documentation}</small>
          </>
        ),
        "wrap",
      ],
      ["Value", (config) => <Value {...owner} config={config} />, "wrap"],
      [
        "Source",
        ({ source }) => (sources[source] ? <Badge tone="good">{sources[source]}</Badge> : <Badge>{source}</Badge>),
      ],
      ["Actions", (config) => !config.readOnly && <Edit {...owner} config={config} />, "actions"],
    ]}
  />
);
