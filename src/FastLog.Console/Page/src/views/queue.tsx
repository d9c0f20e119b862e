import { useEffect, useRef, useState } from "preact/hooks";
import { apiUrl, send, useApi } from "../api";
import { atLeast, count, plural, time } from "../format";
import { Action } from "../parts/forms";
import { Badge, Loaded, Missing, Problem, Stat } from "../parts/layout";
import { Table } from "../parts/tables";
import { here, link, type Query, route } from "../route";
import { rescan, type ShownRecord, useScan } from "../scan";
import { Excerpt, idOf, linkToRecord, OpenRecord, openRecord, type Place } from "./record";

export type Queue = Record<"inFlight" | "deadLettersWaiting" | "accepted" | "redelivered" | "archived", number> & {
  isPartial: boolean;
};
type Outcome = { partition: number; offset: number; sent: Place | null; error: string | null };
type Log = { records: number; start: string; end: string };
type Settings = { topic: string | null; kafkaFormat: boolean; log: Log | null };

/** The most that one request sends again. */
const lettersMax = 500;
const sentMax = 5000;

// The letters stay in their topic, so the browser notes for all its tabs which ones were sent again, and where to.
// Earlier releases did not note where to.
type Note = [letter: string, sentTo: string];
const readSent = () =>
  new Map(
    (JSON.parse(localStorage.sentLetters ?? "[]") as (Note | string)[]).map((note): Note =>
      Array.isArray(note) ? note : [note, ""],
    ),
  );

function useSent() {
  const [sent, setSent] = useState(readSent);
  useEffect(() => {
    const read = () => setSent(readSent());
    addEventListener("storage", read);
    return () => removeEventListener("storage", read);
  }, []);
  function note(notes: Note[]) {
    localStorage.sentLetters = JSON.stringify([...readSent(), ...notes].slice(-sentMax));
    setSent(readSent());
  }
  return [sent, note] as const;
}

function KeptLetters({ id }: { id: string }) {
  const { topic, log } = useApi<Settings>("group/dead-letters", { id }).data ?? {};
  return topic ? (
    <Stat label="In the dead letter topic" note={topic} href={here({ tab: "dead letters" })}>
      {count(log?.records)}
    </Stat>
  ) : null;
}

export const QueueFigures = ({ id, ...queue }: Queue & { id: string }) => (
  <div class="stats">
    <Stat label="In flight">{atLeast(queue.inFlight, queue.isPartial)}</Stat>
    <Stat label="Accepted">{atLeast(queue.accepted, queue.isPartial)}</Stat>
    <Stat label="Redelivered">{atLeast(queue.redelivered, queue.isPartial)}</Stat>
    <Stat label="Given up" href={here({ tab: "dead letters" })}>
      {atLeast(queue.archived, queue.isPartial)}
    </Stat>
    <Stat
      label="Waiting to be copied"
      note="to the dead letter topic"
      tone={queue.deadLettersWaiting ? "warn" : undefined}
    >
      {atLeast(queue.deadLettersWaiting, queue.isPartial)}
    </Stat>
    <KeptLetters id={id} />
  </div>
);

export function DeadLetters({ id }: { id: string }) {
  const answer = useApi<Settings>("group/dead-letters", { id }, 3000);
  return (
    <Loaded answer={answer}>
      {({ topic, kafkaFormat, log }) =>
        topic ? (
          <Letters key={`${topic} ${route().query.cursor}`} id={id} topic={topic} kafkaFormat={kafkaFormat} log={log} />
        ) : (
          <p class="card empty">
            <span>
              This group only counts the records that it gives up. To keep them, create a topic and name it in{" "}
              <a href={here({ tab: "configuration", search: "dead.letter" })}>fastlog.share.dead.letter.topic</a>.
            </span>
          </p>
        )
      }
    </Loaded>
  );
}

/** Reads a page of letters. The last page follows the log, but not under a dialog that asks about its letters. */
function useLetters(path: string, query: Query, log: Log | null) {
  const [scan, stop, extend] = useScan(apiUrl(path, { ...query, limit: lettersMax }), false);
  const [failure, setFailure] = useState<Error | undefined>(undefined);
  const read = useRef(log);
  const isBusy = useRef(false);
  const isFree = () => !document.querySelector("dialog[open]");
  async function follow(log: Log) {
    if (log.start !== read.current?.start) {
      read.current = log;
      rescan();
    } else if (log.end !== read.current.end && !scan.next && !scan.failure) {
      const limit = Math.max(1, lettersMax - scan.records.length);
      if (await extend(apiUrl(path, { ...query, cursor: read.current.end, limit }), isFree)) read.current = log;
    }
  }
  useEffect(() => {
    if (!log || scan.state !== "done" || isBusy.current || !isFree()) return;
    isBusy.current = true;
    follow(log)
      .then(() => setFailure(undefined), setFailure)
      .finally(() => (isBusy.current = false));
  }, [log]);
  return [{ ...scan, failure: scan.failure ?? failure }, stop] as const;
}

function Letters({ id, topic, kafkaFormat, log }: Settings & { id: string; topic: string }) {
  const path = `topics/${encodeURIComponent(topic)}/records`;
  const prefix = kafkaFormat ? "__dlq.errors." : "fastlog.dead.letter.";
  const headerOf = (letter: ShownRecord, name: string) =>
    letter.headers.findLast(({ key }) => key.text === prefix + name)?.value?.text ?? "–";
  const ofGroup = { from: "oldest", in: "header", field: `${prefix}group`, search: id };
  const { cursor, record: opened } = route().query;
  const [scan, stop] = useLetters(path, { ...ofGroup, cursor }, log);
  const rows = scan.records.toSorted((a, b) => a.timestampMs - b.timestampMs || a.offset - b.offset);
  const [sent, noteSent] = useSent();
  // A topic that is created again has the same offsets, but other times.
  const keyOf = (letter: ShownRecord) => `${topic} ${idOf(letter)} ${letter.timestampMs}`;
  const running = scan.state !== "done";
  const unsent = kafkaFormat ? [] : rows.filter((letter) => !sent.has(keyOf(letter))).slice(0, lettersMax);
  const placeOf = (letter: ShownRecord) => ({
    partition: +headerOf(letter, "partition"),
    offset: +headerOf(letter, "offset"),
  });
  const origins = new Set(rows.map((letter) => `${headerOf(letter, "topic")} ${idOf(placeOf(letter))}`));
  const isWhole = !running && !cursor && !scan.next && !scan.failure && !scan.missing?.length;

  // Letters that arrive while the dialog is open are no part of what it asks.
  const [asked, setAsked] = useState(new Set<string>());
  function sendAgain(label: string, listed: ShownRecord[]) {
    const letters = listed.filter((letter) => asked.has(keyOf(letter)));
    async function run() {
      const places = letters.map(({ partition, offset, timestampMs }) => ({ partition, offset, timestampMs }));
      const outcomes = await send<Outcome[]>("POST", "group/dead-letters", places, { id, shownTopic: topic });
      const done = letters.slice(0, outcomes.filter(({ error }) => !error).length);
      noteSent(done.map((letter, at) => [keyOf(letter), `${headerOf(letter, "topic")} ${idOf(outcomes[at].sent!)}`]));
      const summary = `Sent ${plural(done.length, "record")} again.`;
      if (done.length < letters.length) throw new Error(`${summary} The next one failed: ${outcomes.at(-1)!.error}`);
      return summary;
    }
    const topics = [...new Set(letters.map((letter) => headerOf(letter, "topic")))].join(", ");
    return (
      <Action
        label={label}
        title={`Send ${plural(letters.length, "record")} again`}
        submit="Send"
        run={run}
        onOpen={() => setAsked(new Set(listed.map(keyOf)))}
      >
        <p>Key, value and headers are written to {topics} again, so every group that reads there gets them.</p>
        <p>The dead letters stay in {topic} until its retention removes them, or you empty it.</p>
      </Action>
    );
  }

  return (
    <section class="card">
      <header>
        <span class="muted">
          {isWhole ? "" : "At least "}
          {plural(rows.length, "dead letter")} in <a href={link("topics", { id: topic, ...ofGroup })}>{topic}</a>, the
          oldest first
        </span>
        <div class="row">
          {running && <button onClick={() => stop()}>Stop</button>}
          {!running && scan.next && (
            <a class="button" href={here({ cursor: scan.next })}>
              Newer
            </a>
          )}
          {!running && unsent.length > 0 && sendAgain("Send these again", unsent)}
        </div>
      </header>
      <Problem error={scan.failure} retry={rescan} />
      <Missing title="Dead letters of some partitions are not shown." reasons={scan.missing ?? []} />
      {kafkaFormat && (
        <p class="notice">
          Dead letters in Kafka's format are not whole records. To send one again, open the record that it came from.
        </p>
      )}
      <Table
        label="Dead letters"
        rows={rows}
        keyOf={idOf}
        empty={running ? "Reading…" : !scan.failure && "No dead letters here."}
        columns={[
          [
            "Given up",
            (letter) => (
              <button class="opens" onClick={() => openRecord(letter)}>
                {time(letter.timestampMs)}
              </button>
            ),
          ],
          [
            "Came from",
            (letter) =>
              `${headerOf(letter, "topic")}-${headerOf(letter, "partition")} at ${headerOf(letter, "offset")}`,
          ],
          [
            "Reason",
            (letter) =>
              kafkaFormat ? headerOf(letter, "message") : <Badge tone="warn">{headerOf(letter, "reason")}</Badge>,
          ],
          ["Deliveries", (letter) => headerOf(letter, "delivery.count"), "number"],
          ["Value", (letter) => <Excerpt data={letter.value} length={200} />, "rest"],
          [
            "Actions",
            (letter) =>
              kafkaFormat ? (
                <a href={linkToRecord(headerOf(letter, "topic"), placeOf(letter), { givenUp: letter.timestampMs })}>
                  Open original
                </a>
              ) : !sent.has(keyOf(letter)) ? (
                sendAgain("Send again", [letter])
              ) : origins.has(sent.get(keyOf(letter))!) ? (
                <Badge tone="bad">Failed again</Badge>
              ) : (
                <Badge>Sent again</Badge>
              ),
            "actions",
          ],
        ]}
      />
      {opened && <OpenRecord key={opened} id={opened} topic={topic} path={path} rows={rows} />}
    </section>
  );
}
