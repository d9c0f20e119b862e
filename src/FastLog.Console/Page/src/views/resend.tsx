import { send } from "../api";
import { optionalNumber, pairList, spacedHex } from "../format";
import { Action, Check, Field, type Values } from "../parts/forms";
import { type Data, rescan, type ShownRecord } from "../scan";

const hints = {
  Text: null,
  Hex: "Bytes in hex.",
  Schema: "JSON, which is encoded with the record's own schema.",
};

/** A key or value as it is edited; null when the page has only its beginning. */
function draftOf(data: Data | null): { text: string; encoding: keyof typeof hints } | null {
  if (data?.decoded?.json) return data.decoded.cut ? null : { text: data.decoded.json, encoding: "Schema" };
  if (data?.cut) return null;
  return data?.hex ? { text: spacedHex(data.hex), encoding: "Hex" } : { text: data?.text ?? "", encoding: "Text" };
}

/** Headers as lines of name=value; null when such lines cannot hold them exactly. */
function linesOf({ headers, headersCount }: ShownRecord) {
  const isPlain = (data: Data | null) => data?.text != null && !data.cut && !/^\s|\s$|[\r\n]/.test(data.text);
  const fits =
    headers.length === headersCount &&
    headers.every(({ key, value }) => isPlain(key) && isPlain(value) && /^[^=]+$/.test(key.text!));
  return fits ? headers.map(({ key, value }) => `${key.text}=${value!.text}`).join("\n") : null;
}

// Browsers change the line endings in a text area, which is no edit.
const isSame = (a: string, b: string) => a.replace(/\r\n?/g, "\n") === b.replace(/\r\n?/g, "\n");

/** Gives the lines of an edit the endings that they had in the original. */
function withEndingsOf(original: string, edited: string) {
  const ending = /\r\n?|\n/g;
  const [before, after, endings] = [original.split(ending), edited.split(ending), original.match(ending) ?? []];
  const firstEdit = after.findIndex((line, at) => line !== before[at]);
  const endingOf = (at: number) =>
    endings[firstEdit < 0 || at < firstEdit ? at : at + before.length - after.length] ?? endings[0] ?? "\n";
  return after.reduce((text, line, at) => text + endingOf(at - 1) + line);
}

function editOf(data: Data | null, text: string) {
  const draft = draftOf(data);
  return !draft || isSame(draft.text, text) ? null : { ...draft, text: withEndingsOf(draft.text, text) };
}

function PartField({ label, data, rows }: { label: string; data: Data | null; rows: number }) {
  const draft = draftOf(data);
  const name = label.toLowerCase();
  if (!draft) return <p class="muted">The {name} is too long to edit here, and is sent unchanged.</p>;
  return (
    <Field
      label={label}
      name={name}
      rows={rows}
      initial={draft.text}
      hint={hints[draft.encoding]}
      placeholder={!data || (name === "key" && draft.text) ? "null" : "empty"}
    />
  );
}

export function Resend(props: { topic: string; path: string; record: ShownRecord; onSent: () => void }) {
  const { record } = props;
  const lines = linesOf(record);
  async function run({ topic, partition, key, value, headers, nullKey, tombstone }: Values) {
    const keyEdit = editOf(record.key, key);
    const edits = {
      partition: optionalNumber(partition),
      // A cleared key is no key, as in Produce.
      key: nullKey || keyEdit?.text === "" ? { text: null } : keyEdit,
      value: tombstone ? { text: null } : editOf(record.value, value),
      headerList: lines == null || isSame(lines, headers) ? null : pairList(headers),
    };
    const stored = await send<{ partition: number; offset: number }>("POST", `${props.path}/resend`, edits, {
      to: topic,
      timestampMs: record.timestampMs,
    });
    rescan();
    props.onSent();
    return `Written to ${topic}-${stored.partition} at offset ${stored.offset}.`;
  }
  return (
    <Action label="Send again" title="Send this record again" submit="Send" run={run}>
      <p class="muted">What you do not edit is copied byte for byte. The new record gets the current time.</p>
      <div class="pair">
        <Field label="Topic" name="topic" initial={props.topic} required />
        <Field label="Partition" name="partition" type="number" min={0} placeholder="Automatic" />
      </div>
      <PartField label="Key" data={record.key} rows={1} />
      <PartField label="Value" data={record.value} rows={7} />
      {lines == null ? (
        <p class="muted">These headers cannot be edited as text, and are sent unchanged.</p>
      ) : (
        <Field label="Headers" name="headers" rows={2} initial={lines} hint="One name=value on each line." />
      )}
      <div class="pair">
        {record.key && <Check name="nullKey" label="No key (null)" />}
        {record.value && <Check name="tombstone" label="Tombstone (null value)" />}
      </div>
    </Action>
  );
}
