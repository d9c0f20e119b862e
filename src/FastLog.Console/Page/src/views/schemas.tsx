import { useContext } from "preact/hooks";
import { get, send, SessionContext, usePolled } from "../api";
import { plural, prettyJson } from "../format";
import { Diff } from "../parts/diff";
import { Action, Field, type Values } from "../parts/forms";
import { Badge, Card, Heading, Loaded } from "../parts/layout";
import { Filter, List, Table } from "../parts/tables";
import { go, link, route } from "../route";

type Reference = { name: string; subject: string; version: number };
type SubjectRow = { subject: string; type: string; version: number; id: number };
type Schema = SubjectRow & { text: string; references: Reference[]; versions: number[]; compatibility: string };

export const schemaTypes: Values = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

const levels = ["BACKWARD", "FORWARD", "FULL"].flatMap((level) => [level, `${level}_TRANSITIVE`]).concat("NONE");

const textOf = (schema: Schema) => prettyJson(schema.text).trimEnd();

export function Schemas() {
  const { schemaId } = route().query;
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
  return (
    <>
      <Heading title="Schemas" about={schemaId && `The versions that have the schema with id ${schemaId}.`}>
        <Register />
      </Heading>
      <List<SubjectRow>
        label="subjects"
        path="subjects"
        query={{ schemaId }}
        periodMs={15_000}
        empty="No schemas yet. Register one, or let a producer's serializer do it."
        columns={[
          [
            "Subject",
            ({ subject, version }) => (
              <a href={link("schemas", { id: subject, version: schemaId && version })}>{subject}</a>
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
      const [, name, subject, version] = /^\s*(.+?)=(.+):(\d+)\s*$/.exec(line) ?? [];
      if (!name) throw new Error(`"${line}" is not name=subject:version.`);
      return { name, subject, version: +version };
    });
}

function Register({ after }: { after?: Schema }) {
  async function run({ name = after!.subject, type, text, references }: Values) {
    const id = await send<number>("POST", "subject", { type, text, references: referencesOf(references) }, { name });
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
    </Action>
  );
}

export function Subject({ id: name }: { id: string }) {
  const { version, against } = route().query;
  const answer = usePolled<{ schema: Schema; before?: Schema }>(
    `${version}/${against}`,
    async (signal) => {
      const read = (version?: string | number) => get<Schema>("subject", { name, version }, signal);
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
              {schema.compatibility}
            </>
          )
        }
      >
        {schema && (
          <>
            <Action label="Delete" title={`Delete from ${name}`} confirm={name} run={remove}>
              <p>Producers no longer find what is deleted. Records that were written with it can still be read.</p>
              <Field
                label="Versions"
                name="version"
                options={{
                  ...(schema.versions.length > 1 && { [schema.version]: `Version ${schema.version}` }),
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
            <Register after={schema} />
          </>
        )}
      </Heading>
      <Loaded answer={answer}>{(data) => <Version {...data} />}</Loaded>
    </>
  );
}

function Version({ schema, before }: { schema: Schema; before?: Schema }) {
  const named = (prefix: string) =>
    Object.fromEntries(schema.versions.map((number) => [number, `${prefix} ${number}`]));
  const changes = before ? ` · changes from version ${before.version}` : "";
  return (
    <>
      <Card
        title={`Version ${schema.version} · id ${schema.id}${changes}`}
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
                ({ subject, version }) => <a href={link("schemas", { id: subject, version })}>{subject}</a>,
                "wrap",
              ],
              ["Version", ({ version }) => version, "number"],
            ]}
          />
        </Card>
      )}
    </>
  );
}
