import type { ComponentChildren as Children } from "preact";
import { useContext, useEffect } from "preact/hooks";
import { type Answer, type Failure, refresh, SessionContext } from "../api";
import { link, type Query, route } from "../route";

export type Tone = "good" | "warn" | "bad" | undefined;

export function Heading(props: { title: string; parent?: string; about?: Children; children?: Children }) {
  useEffect(() => void (document.title = `${props.title} · FastLog`), [props.title]);
  return (
    <header class="heading">
      <div>
        {props.parent && <a href={link(props.parent.toLowerCase())}>‹ {props.parent}</a>}
        <h1>{props.title}</h1>
        <p class="muted">{props.about}</p>
      </div>
      <div class="row">{props.children}</div>
    </header>
  );
}

export const Card = (props: { title: string; tools?: Children; children: Children }) => (
  <section class="card">
    <header>
      <h2>{props.title}</h2>
      {props.tools}
    </header>
    {props.children}
  </section>
);

export const Badge = (props: { tone?: Tone; children: Children }) => (
  <span class={`badge ${props.tone ?? ""}`}>{props.children}</span>
);

export function Stat(props: { label: string; tone?: Tone; href?: string; note?: Children; children: Children }) {
  const content = (
    <>
      <span>{props.label}</span> <strong>{props.children}</strong> {props.note}
    </>
  );
  const classes = `stat ${props.tone ?? ""}`;
  return props.href ? (
    <a class={classes} href={props.href}>
      {content}
    </a>
  ) : (
    <div class={classes}>{content}</div>
  );
}

export const Bar = ({ share, tone }: { share: number; tone?: Tone }) => (
  <span class={`bar ${tone ?? ""}`}>
    <span style={{ width: `${100 * share || 0}%` }} />
  </span>
);

/** Broker ids; those that are not among `isr` are marked. */
export const Replicas = ({ ids, isr = ids, silent }: { ids: number[]; isr?: number[]; silent?: number[] }) => (
  <>
    {ids.map((id) => {
      const note = !isr.includes(id) ? "out of sync" : silent?.includes(id) && "no answer";
      return <Badge tone={note ? "warn" : undefined}>{note ? `${id} (${note})` : id}</Badge>;
    })}
  </>
);

/** Shows the tab that the address names. Of the other parameters only `keep` goes along to another tab. */
export function Tabs({ tabs, keep }: { tabs: Record<string, Children>; keep?: Query }) {
  const { path, query } = route();
  const names = Object.keys(tabs);
  const current = names.find((name) => name.toLowerCase() === query.tab) ?? names[0];
  return (
    <>
      <nav class="tabs" aria-label="Tabs">
        {names.map((name) => (
          <a href={link(path, { ...keep, tab: name.toLowerCase() })} aria-current={name === current && "page"}>
            {name}
          </a>
        ))}
      </nav>
      <div class="stack" key={current}>
        {tabs[current]}
      </div>
    </>
  );
}

function adviceFor({ code, status }: Failure) {
  if (code === "SECURITY_DISABLED") return "Set authorizer.class.name on every node to use ACLs.";
  if (code && status === 403) return "Your ACLs do not allow this. Ask an administrator for access.";
  if (code && status === 503) return "A broker cannot be reached. Check that it runs, and its advertised.listeners.";
  if (status === 404) return "It may have been deleted. Look for it in the list.";
}

export const Problem = ({ error, retry }: { error?: Failure; retry?: () => void }) =>
  error ? (
    <div class="notice bad" role="alert">
      <div>
        <p>{error.message}</p>
        <p>{adviceFor(error)}</p>
      </div>
      {retry && <button onClick={retry}>Try again</button>}
    </div>
  ) : null;

/** Shows the commands in a broker's sentence as code. */
export const Prose = ({ text }: { text: string | null }) => (
  <>{text?.split(/'(fastlog [^']*)'/).map((part, at) => (at % 2 ? <code>{part}</code> : part))}</>
);

/** Something that is wrong: the cause, then what follows from it, then the remedy. */
export const Finding = (props: {
  tone: Tone;
  label: string;
  title: Children;
  advice: string | null;
  children?: Children;
}) => (
  <article class="finding">
    <Badge tone={props.tone}>{props.label}</Badge>
    <div>
      <p>
        <b>{props.title}</b>
      </p>
      {props.children}
      {props.advice && (
        <p>
          <span class="muted">What to do:</span> <Prose text={props.advice} />
        </p>
      )}
    </div>
  </article>
);

const reasonsMax = 5;

/** Says which partitions a view leaves out, and why. */
export const Missing = ({ title, reasons }: { title: string; reasons: string[] }) =>
  reasons.length > 0 ? (
    <div class="notice warn" role="status">
      <div>
        <p>{title}</p>
        {reasons.slice(0, reasonsMax).map((reason) => (
          <p>{reason}</p>
        ))}
        {reasons.length > reasonsMax && <p>And {reasons.length - reasonsMax} more.</p>}
      </div>
    </div>
  ) : null;

/** Stands beside lists and counts from which brokers leave out what the user may not describe. */
export const AclNote = () =>
  useContext(SessionContext).restricted ? (
    <p class="muted">Lists and counts have only what your ACLs let you see.</p>
  ) : null;

export function Loaded<T>({ answer, children }: { answer: Answer<T>; children: (data: T) => Children }) {
  return (
    <>
      <Problem error={answer.error} retry={refresh} />
      {answer.error && answer.data && <p class="muted">This is the last that was known. It may be out of date.</p>}
      {answer.data ? children(answer.data) : !answer.error && <p class="empty">Loading…</p>}
    </>
  );
}
