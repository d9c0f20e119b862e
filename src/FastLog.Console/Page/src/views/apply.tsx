import { useContext, useState } from "preact/hooks";
import { get, send, SessionContext } from "../api";
import { plural } from "../format";
import { Action, Check, Field, Form, type Values } from "../parts/forms";
import { Badge, Card, Heading, Missing, Tabs } from "../parts/layout";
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
type Request = { file: string; prune: Record<"configs" | "acls" | "quotas", boolean> };
type Exported = { file: string; omissions: string[] };

const example = "topics:\n  - name: orders\n    partitions: 6\n    configs:\n      retention.ms: 86400000";

export const Files = () => (
  <>
    <Heading
      title="Files"
      about="Keep topics, configs, ACLs and quotas in a YAML file, and make the cluster match it."
    />
    <Tabs tabs={{ ...(!useContext(SessionContext).readOnly && { Apply: <Apply /> }), Export: <Export /> }} />
  </>
);

function Apply() {
  const [shown, show] = useState<{ request: Request; result: Result } | undefined>(undefined);
  async function run(request: Request, execute: boolean) {
    show({ request, result: await send<Result>("POST", "apply", { ...request, execute }) });
  }
  function compare({ file, configs, acls, quotas }: Values) {
    show(undefined);
    return run({ file, prune: { configs: !!configs, acls: !!acls, quotas: !!quotas } }, false);
  }
  return (
    <>
      {/* A difference holds only for the text that it was made from. */}
      <section class="card padded" onInput={() => show(undefined)}>
        <Form submit="Show difference" run={compare}>
          <Field label="File" name="file" rows={14} placeholder={example} required />
          <Check name="configs" label="Remove configs of its topics that it lacks" />
          <Check name="acls" label="Remove ACLs of its users on its resources that it lacks" />
          <Check name="quotas" label="Remove quotas of its users that it lacks" />
        </Form>
      </section>
      {shown && <Difference {...shown.result} apply={() => run(shown.request, true)} />}
    </>
  );
}

type DifferenceProps = Result & { apply: () => Promise<void> };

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
        !executed &&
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
  return (
    <>
      <section class="card padded">
        <Form submit="Write file" run={async (query) => show(await get<Exported>("export", query))}>
          <Field label="Topics that begin with" name="prefix" />
          <Field label="ACLs and quotas of user" name="user" hint="Leave both empty to export everything." />
        </Form>
      </section>
      {exported && (
        <>
          <Missing title="The file is incomplete." reasons={exported.omissions} />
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
