import { useContext, useState } from "preact/hooks";
import { type Failure, get, type Paged, send, SessionContext, useApi, usePolled } from "../api";
import { plural, prettyJson } from "../format";
import { Diff } from "../parts/diff";
import { Action, Field, type Values, valuesOf } from "../parts/forms";
import { Badge, Card, Heading, Loaded } from "../parts/layout";
import { Filter, List, PagedTable, Table } from "../parts/tables";
import { go, link, route } from "../route";

type Reference = { name: string; subject: string; version: number };
type SubjectRow = { subject: string; type: string; version: number; id: number };
type Schema = SubjectRow & {
  text: string;
  references: Reference[];
  versions: number[];
  deletedVersions: number[];
  compatibility: string;
  mode: string;
  metadata: string | null;
  ruleSet: string | null;
};
type Rule = { name: string; type: string; mode?: string; tags?: string[]; expr?: string; disabled?: boolean };
type Verdict = { isCompatible: boolean; messages: string[] };

export const schemaTypes: Values = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

const levels = ["BACKWARD", "FORWARD", "FULL"].flatMap((level) => [level, `${level}_TRANSITIVE`]).concat("NONE");

const textOf = (schema: Schema) => prettyJson(schema.text).trimEnd();

export function Schemas() {
  if (!useContext(SessionContext).schemas) {
    return (
      <>
        <Heading title="Schemas" />
        <p class="card empty">
          <span>
            The schema registry is off on this node. With <code>schema.registry.listeners=http://127.0.0.1:8081</code>{" "}
            it keeps Avro, Protobuf and JSON schemas, and the console decodes records by them.
          </span>
        </p>
      </>
    );
  }
  return <Subjects />;
}

function Subjects() {
  const { schemaId, context, deleted } = route().query;
  const contexts = useApi<string[]>("schema-contexts", {}, 15_000).data ?? [];
  const named = Object.fromEntries(contexts.map((name) => [name, name === "." ? "Default context" : name]));
  return (
    <>
      <Heading title="Schemas" about={schemaId && `The versions that have the schema with id ${schemaId}.`}>
        <Register />
      </Heading>
      <List<SubjectRow>
        label="subjects"
        path="subjects"
        query={{ schemaId, context, deleted }}
        tools={
          <>
            {contexts.length > 1 && (
              <Filter name="context" label="Context" options={{ "": "All contexts", ...named }} />
            )}
            {!schemaId && <Filter name="deleted" label="State" options={{ "": "In use", true: "Deleted" }} />}
          </>
        }
        periodMs={15_000}
        empty={deleted ? "Nothing is deleted." : "No schemas yet. Register one, or let a producer's serializer do it."}
        columns={[
          [
            "Subject",
            ({ subject, version }) => (
              <a href={link("schemas", { id: subject, version: schemaId && version, deleted })}>{subject}</a>
            ),
            "wrap",
          ],
          ["Type", (row) => <Badge>{schemaTypes[row.type]}</Badge>],
          [schemaId ? "Version" : "Latest version", (row) => row.version, "number"],
          ["Schema id", (row) => row.id, "number"],
        ]}
      />
    </>
  );
}

function referencesOf(text: string) {
  return text
    .split("\n")
    .filter((line) => line.trim())
    .map((line): Reference => {
      const [, name, subject, version] = /^\s*(.+?)\s*=\s*(.+?)\s*:\s*(\d+)\s*$/.exec(line) ?? [];
      if (!name) throw new Error(`"${line}" is not name=subject:version.`);
      return { name, subject, version: +version };
    });
}

const requestOf = ({ type, text, references }: Values) => ({ type, text, references: referencesOf(references) });

/** Asks for a verdict on what its form holds, and forgets it when that changes. */
function Trial({ subject }: { subject?: string }) {
  const [verdict, setVerdict] = useState<Verdict | undefined>(undefined);
  async function check(form: HTMLFormElement) {
    if (!form.reportValidity()) return;
    const { name = subject, ...values } = valuesOf(form);
    try {
      setVerdict(await send<Verdict>("POST", "subject/check", requestOf(values), { name }));
    } catch (failure) {
      setVerdict({ isCompatible: false, messages: [(failure as Failure).message] });
    }
    form.addEventListener("input", () => setVerdict(undefined), { once: true });
  }
  return (
    <>
      <div class="row">
        <button type="button" onClick={(event) => check(event.currentTarget.form!)}>
          Check
        </button>
        <span role="status">{verdict?.isCompatible && "The schema is valid and compatible."}</span>
      </div>
      {verdict?.isCompatible === false && (
        <div class="notice bad" role="alert">
          <div>
            {verdict.messages.map((message) => (
              <p>{message}</p>
            ))}
          </div>
        </div>
      )}
    </>
  );
}

function Register({ after }: { after?: Schema }) {
  async function run({ name = after!.subject, ...values }: Values) {
    const id = await send<number>("POST", "subject", requestOf(values), { name });
    go("schemas", { id: name });
    return `The schema has the id ${id}.`;
  }
  return (
    <Action primary label={after ? "New version" : "Register schema"} submit="Register" run={run}>
      {!after && <Field label="Subject" name="name" required hint="For the values of a topic: its name and -value." />}
      <Field label="Type" name="type" options={schemaTypes} initial={after?.type} />
      <Field label="Schema" name="text" rows={12} required initial={after && textOf(after)} />
      <Field
        label="References"
        name="references"
        rows={2}
        initial={after?.references.map(({ name, subject, version }) => `${name}=${subject}:${version}`).join("\n")}
        hint="One name=subject:version on each line."
      />
      <Trial subject={after?.subject} />
    </Action>
  );
}

export function Subject({ id: name }: { id: string }) {
  const { version, against, deleted } = route().query;
  const answer = usePolled<{ schema: Schema; before?: Schema }>(
    `${version}/${against}/${deleted}`,
    async (signal) => {
      const read = (version?: string | number) =>
        get<Schema>("subject", { name, version, deleted: version ? "true" : deleted }, signal);
      const schema = await read(version);
      const other = against ?? schema.versions.findLast((number) => number < schema.version) ?? "none";
      return { schema, before: other === "none" ? undefined : await read(other) };
    },
    0,
  );
  const schema = answer.data?.schema;
  async function setLevel({ level }: Values) {
    await send("PUT", "subject/compatibility", { level }, { name });
    return `New versions of ${name} are checked as ${level}.`;
  }
  async function setMode({ mode }: Values) {
    await send("PUT", "subject/mode", { mode }, { name });
    return `The mode of ${name} is ${mode}.`;
  }
  async function remove({ version }: Values) {
    await send("DELETE", "subject", undefined, { name, version });
    go("schemas", { id: version && name });
    return `Deleted ${version && `version ${version} of `}${name}.`;
  }
  return (
    <>
      <Heading
        parent="Schemas"
        title={name}
        about={
          schema && (
            <>
              <Badge>{schemaTypes[schema.type]}</Badge> {plural(schema.versions.length, "version")} · compatibility{" "}
              {schema.compatibility} · mode {schema.mode}
            </>
          )
        }
      >
        {schema && schema.versions.length > 0 && (
          <>
            <Action label="Delete" title={`Delete from ${name}`} confirm={name} run={remove}>
              <p>Producers no longer find what is deleted. Records that were written with it can still be read.</p>
              <Field
                label="Versions"
                name="version"
                options={{
                  ...(schema.versions.length > 1 &&
                    schema.versions.includes(schema.version) && { [schema.version]: `Version ${schema.version}` }),
                  "": "All versions",
                }}
              />
            </Action>
            <Action label="Compatibility" submit="Save" run={setLevel}>
              <Field
                label="Level"
                name="level"
                options={levels}
                initial={schema.compatibility}
                hint="Backward: a new version reads what the one before wrote. Forward: the other way round. Transitive: all versions count."
              />
            </Action>
            <Action label="Mode" submit="Save" run={setMode}>
              <Field
                label="Mode"
                name="mode"
                options={["READWRITE", "READONLY"]}
                initial={schema.mode.startsWith("READONLY") ? "READONLY" : "READWRITE"}
                hint="A read-only subject takes no new versions, and nothing of it can be deleted."
              />
            </Action>
          </>
        )}
        {schema && <Register after={schema} />}
      </Heading>
      <Loaded answer={answer}>{(data) => <Version {...data} />}</Loaded>
    </>
  );
}

function Version({ schema, before }: { schema: Schema; before?: Schema }) {
  const marked = (number: number) => `${number}${schema.deletedVersions.includes(number) ? " (deleted)" : ""}`;
  const numbers = [...schema.versions, ...schema.deletedVersions];
  const named = (prefix: string) =>
    Object.fromEntries(numbers.map((number) => [number, `${prefix} ${marked(number)}`]));
  const context = /^:\..*?:/.exec(schema.subject)?.[0] ?? "";
  const changes = before ? ` · changes from version ${before.version}` : "";
  return (
    <>
      <Card
        title={`Version ${marked(schema.version)} · id ${schema.id}${changes}`}
        tools={
          <div class="row">
            <Filter name="version" label="Version" options={{ "": "Latest version", ...named("Version") }} />
            <Filter
              name="against"
              label="Compare with"
              options={{ "": "Against the one before", none: "Without changes", ...named("Against version") }}
            />
          </div>
        }
      >
        <Diff label="Schema" before={before && textOf(before)} after={textOf(schema)} />
      </Card>
      {schema.references.length > 0 && (
        <Card title="References">
          <Table
            label="References"
            rows={schema.references}
            columns={[
              ["Name", ({ name }) => <code>{name}</code>, "wrap"],
              [
                "Subject",
                ({ subject, version }) => (
                  <a href={link("schemas", { id: subject.startsWith(":.") ? subject : context + subject, version })}>
                    {subject}
                  </a>
                ),
                "wrap",
              ],
              ["Version", ({ version }) => version, "number"],
            ]}
          />
        </Card>
      )}
      <Referrers schema={schema} />
      {schema.ruleSet && <Rules ruleSet={schema.ruleSet} />}
      {schema.metadata && (
        <Card title="Metadata">
          <Diff
            label="Metadata"
            before={before?.metadata ? prettyJson(before.metadata) : undefined}
            after={prettyJson(schema.metadata)}
          />
        </Card>
      )}
    </>
  );
}

function Referrers({ schema: { subject: name, version } }: { schema: Schema }) {
  const [page, turn] = useState(1);
  const answer = useApi<Paged<Omit<Reference, "name">>>("subject/referrers", { name, version, page }, 0);
  if (!answer.error && !answer.data?.total) return null;
  return (
    <Card title="Referenced by">
      <Loaded answer={answer}>
        {(paged) => (
          <PagedTable
            label="Referenced by"
            paged={paged}
            turn={turn}
            empty="Subjects that you may not read."
            columns={[
              [
                "Subject",
                (row) => <a href={link("schemas", { id: row.subject, version: row.version })}>{row.subject}</a>,
                "wrap",
              ],
              ["Version", (row) => row.version, "number"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

function Rules({ ruleSet }: { ruleSet: string }) {
  const rules = Object.values(JSON.parse(ruleSet))
    .flat()
    .filter((rule) => rule instanceof Object) as Rule[];
  return (
    <Card title="Rules">
      <Table
        label="Rules"
        rows={rules}
        empty="This version has no rules."
        columns={[
          [
            "Name",
            (rule) => (
              <>
                {rule.name} {rule.disabled && <Badge>disabled</Badge>}
              </>
            ),
            "wrap",
          ],
          ["Type", (rule) => rule.type],
          ["Runs at", (rule) => rule.mode],
          ["Tags", (rule) => [rule.tags].flat().join(", "), "wrap"],
          ["Expression", (rule) => rule.expr && <code>{rule.expr}</code>, "wrap"],
        ]}
      />
    </Card>
  );
}
