import { send } from "../api";
import { Action, Field, type Values } from "../parts/forms";
import { Heading } from "../parts/layout";
import { List } from "../parts/tables";

type Rule = { name: string; value: string | null; default: string | null; documentation: string | null };

const isSet = (rule: Rule) => rule.value !== rule.default;

function Edit(rule: Rule) {
  async function run({ value }: Values) {
    await send("PATCH", "configs/broker", { [rule.name]: value || null });
    return `Saved ${rule.name}.`;
  }
  return (
    <Action label="Edit" title={rule.name} submit="Save" run={run}>
      <Field
        label="Value"
        name="value"
        initial={isSet(rule) ? rule.value : ""}
        placeholder="No rule"
        hint={rule.documentation}
      />
    </Action>
  );
}

export const Rules = () => (
  <>
    <Heading title="Rules" about="What every new topic and every change of a topic must keep to, whoever asks." />
    <List<Rule>
      path="rules"
      label="rules"
      keyOf={(rule) => rule.name}
      empty="This cluster enforces no rules: a broker runs Kafka or an earlier FastLog."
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
        ["Value", (rule) => (isSet(rule) ? <code>{rule.value}</code> : <span class="muted">No rule</span>), "wrap"],
        ["Actions", (rule) => <Edit {...rule} />, "actions"],
      ]}
    />
  </>
);
