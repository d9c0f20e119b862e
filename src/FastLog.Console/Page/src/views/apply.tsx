import { useContext, useState } from "preact/hooks";
import { get, send, SessionContext } from "../api";
import { plural, sentence } from "../format";
import { Action, Check, Field, Form, type Values, valuesOf } from "../parts/forms";
import { Badge, Card, Heading, Missing, Tabs } from "../parts/layout";
import { Preview, useAsked } from "../parts/preview";
import { LongTable } from "../parts/tables";

type Change = Record<"action" | "kind" | "name", string> & Record<"setting" | "before" | "after", string | null>;
type Result = {
  changes: Change[];
  kept: Change[];
  left: Change[];
  warnings: string[];
  notices: string[];
  problems: string[];
  executed: boolean;
};
type Exported = { file: string; omissions: string[]; notices: string[] };

const example = "topics:\n  - name: orders\n    partitions: 6\n    configs:\n      retention.ms: 86400000";

/** What was typed stays while the user looks at other views. A logout loads the page again, and so ends it. */
const drafts: Record<"apply" | "export", Values> = { apply: {}, export: {} };

export const Files = () => (
  <>
    <Heading
      title="Files"
      about="Keep topics, configs, ACLs and quotas in a YAML file, and make the cluster match it."
    />
    <Tabs tabs={{ ...(!useContext(SessionContext).readOnly && { Apply: <Apply /> }), Export: <Export /> }} />
  </>
);

const prunable = {
  configs: "Remove configs of its topics that it lacks",
  acls: "Remove ACLs of its users on its resources that it lacks",
  quotas: "Remove quotas of its users that it lacks",
};

function Apply() {
  const [asked, form] = useAsked();
  const keep = (event: Event) => (drafts.apply = valuesOf((event.target as HTMLInputElement).form!));
  return (
    <>
      <section class="card padded" onInput={keep}>
        <form class="stack" {...form}>
          <Field label="File" name="file" rows={14} placeholder={example} initial={drafts.apply.file} required />
          {Object.entries(prunable).map(([name, label]) => (
            <Check name={name} label={label} initial={!!drafts.apply[name]} />
          ))}
          <div class="row end">
            <button class="primary">Show difference</button>
          </div>
        </form>
      </section>
      {asked && <Comparison key={asked.key} values={asked.values} />}
    </>
  );
}

function Comparison({ values: { file, configs, acls, quotas } }: { values: Values }) {
  const [outcome, setOutcome] = useState<Result | undefined>(undefined);
  const request = { file, prune: { configs: !!configs, acls: !!acls, quotas: !!quotas } };
  if (outcome) return <Difference {...outcome} />;
  return (
    <Preview read={() => send<Result & { preview: string }>("POST", "apply", request)}>
      {(shown, confirm) => (
        <Difference
          {...shown}
          apply={() => confirm<Result>("POST", "apply", { ...request, execute: true }).then(setOutcome)}
        />
      )}
    </Preview>
  );
}

type DifferenceProps = Result & { apply?: () => Promise<void> };

const Difference = ({ changes, kept, left, warnings, notices, problems, executed, apply }: DifferenceProps) => (
  <>
    <Missing
      title={executed ? "Only a part was applied. Apply the file again." : "The file cannot be applied."}
      reasons={problems}
    />
    <Missing title="The file does not revoke everything." reasons={warnings} />
    <Missing title="Good to know." reasons={notices} />
    <Card
      title={executed ? `Made ${plural(changes.length, "change")}` : "Difference"}
      tools={
        apply &&
        !problems.length &&
        changes.length > 0 && (
          <Action primary label={`Make ${plural(changes.length, "change")}`} submit="Apply" run={apply}>
            <p>Added partitions cannot be removed, and new records of a key may then go to another partition.</p>
          </Action>
        )
      }
    >
      <LongTable
        label="changes"
        rows={[...changes, ...left]}
        empty={problems.length ? "Nothing was changed." : "Nothing to change."}
        columns={[
          ["Action", ({ action }) => <Badge tone={action === "remove" ? "bad" : undefined}>{action}</Badge>],
          ["Kind", (row) => row.kind],
          ["Name", (row) => <b>{row.name}</b>, "wrap"],
          ["Setting", (row) => row.setting ?? "–", "wrap"],
          ["Before", (row) => row.before ?? "–", "wrap"],
          ["After", (row) => row.after ?? "–", "wrap"],
        ]}
      />
      {kept.length > 0 && <footer class="muted">Kept: {plural(kept.length, "setting")} that the file lacks.</footer>}
      {left.length > 0 && <footer class="muted">What is left may belong to another team.</footer>}
    </Card>
  </>
);

function Export() {
  const [exported, show] = useState<Exported | undefined>(undefined);
  function onInput(event: Event) {
    drafts.export = valuesOf((event.target as HTMLInputElement).form!);
    show(undefined);
  }
  return (
    <>
      <section class="card padded" onInput={onInput}>
        <Form submit="Write file" run={async (query) => show(await get<Exported>("export", query))}>
          <Field label="Topics that begin with" name="prefix" initial={drafts.export.prefix} />
          <Field
            label="ACLs and quotas of user"
            name="user"
            initial={drafts.export.user}
            hint="Leave both empty to export everything."
          />
        </Form>
      </section>
      {exported && (
        <>
          <Missing title="The file is incomplete." reasons={exported.omissions} />
          <Missing title="Check the spelling." reasons={exported.notices.map(sentence)} />
          <Card
            title="cluster.yaml"
            tools={
              <a download="cluster.yaml" href={`data:application/yaml,${encodeURIComponent(exported.file)}`}>
                Download
              </a>
            }
          >
            <pre class="source" role="group" aria-label="Exported file" tabIndex={0}>
              {exported.file}
            </pre>
          </Card>
        </>
      )}
    </>
  );
}
