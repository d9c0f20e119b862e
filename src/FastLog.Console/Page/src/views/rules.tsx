import { type Paged, send, useApi } from "../api";
import { capital } from "../format";
import { Action, Field, type Values } from "../parts/forms";
import { Heading, Loaded } from "../parts/layout";
import { Table } from "../parts/tables";
import { Amount, type Config as Rule, hintFor } from "./configs";

const isSet = (rule: Rule) => rule.value !== rule.default;

function Edit(rule: Rule) {
  async function run(values: Values) {
    const value = values.value.trim();
    if (!value && rule.source !== "DynamicDefaultBroker") {
      if (!isSet(rule)) return `${rule.name} is not set, so nothing changed.`;
      const instead = rule.default ? `save ${rule.default}` : "save another pattern";
      throw new Error(`This rule comes from the properties file. Remove it there, or ${instead} to override it.`);
    }
    await send("PATCH", "configs/broker", { [rule.name]: value || null });
    return `${value ? "Saved" : "Removed"} ${rule.name}.`;
  }
  return (
    <Action label="Edit" title={rule.name} submit="Save" run={run}>
      <Field
        label="Value"
        name="value"
        initial={isSet(rule) ? rule.value : ""}
        placeholder="No rule"
        hint={hintFor(rule)}
      />
    </Action>
  );
}

export const Rules = () => (
  <>
    <Heading title="Rules" about="What every new topic and every change of a topic must keep to, whoever asks." />
    <Loaded answer={useApi<Paged<Rule>>("rules")}>
      {({ items, missing }) => (
        <>
          {missing?.map((note) => (
            <p class="notice warn">{capital(note)}.</p>
          ))}
          {items.length > 0 && <RuleTable rules={items} />}
        </>
      )}
    </Loaded>
  </>
);

const RuleTable = ({ rules }: { rules: Rule[] }) => (
  <section class="card">
    <Table
      label="rules"
      rows={rules}
      keyOf={(rule) => rule.name}
      columns={[
        [
          "Rule",
          (rule) => (
            <>
              <b>{rule.name}</b>
              <small>{rule.documentation}</small>
            </>
          ),
          "wrap",
        ],
        ["Value", (rule) => (isSet(rule) ? <Amount {...rule} /> : <span class="muted">No rule</span>), "wrap"],
        ["Actions", (rule) => <Edit {...rule} />, "actions"],
      ]}
    />
  </section>
);
