import { send } from "../api";
import { bytes, duration } from "../format";
import { Action, Check, Field, type Values } from "../parts/forms";
import { Badge } from "../parts/layout";
import { Filter, List } from "../parts/tables";
import { route } from "../route";

type Config = {
  name: string;
  value: string | null;
  default: string | null;
  source: string;
  readOnly: boolean;
  sensitive: boolean;
  documentation: string | null;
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

function Value(config: Config) {
  if (config.sensitive) return <span class="muted">hidden</span>;
  const number = Number(config.value);
  const unit = config.name.endsWith(".ms") ? duration : config.name.endsWith(".bytes") ? bytes : null;
  return (
    <>
      <code>{config.value || "–"}</code>{" "}
      {unit && number >= 1024 && Number.isSafeInteger(number) && <span class="muted">({unit(number)})</span>}
      {config.default && config.default !== config.value && <small>Default: {config.default}</small>}
    </>
  );
}

function Edit({ config, type, name }: Owner & { config: Config }) {
  async function run({ value, remove, all }: Values) {
    await send("PATCH", `configs/${type}`, { [config.name]: remove ? null : value }, { name: all ? "" : name });
    return `Saved ${config.name}.`;
  }
  return (
    <Action label="Edit" title={config.name} submit="Save" run={run}>
      <Field
        label="Value"
        name="value"
        initial={config.value}
        hint={config.documentation}
        type={config.sensitive ? "password" : undefined}
      />
      {type === "broker" && (
        <Check name="all" label="For all brokers" initial={config.source === "DynamicDefaultBroker"} />
      )}
      {!["Default", "StaticBroker"].includes(config.source) && (
        <Check name="remove" label="Remove the override instead" />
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
      ["Value", Value, "wrap"],
      [
        "Source",
        ({ source }) => (sources[source] ? <Badge tone="good">{sources[source]}</Badge> : <Badge>{source}</Badge>),
      ],
      ["Actions", (config) => !config.readOnly && <Edit {...owner} config={config} />, "actions"],
    ]}
  />
);
