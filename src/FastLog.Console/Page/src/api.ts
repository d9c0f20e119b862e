import { createContext } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { type Query, withQuery } from "./route";

export type Session = {
  user: string | null;
  token: string | null;
  readOnly: boolean;
  node: number;
  schemas: boolean;
  passwords: boolean;
  signOnUrl: string | null;
  restricted: boolean;
};
export type Paged<T> = { items: T[]; total: number; page: number; size: number; missing?: string[] };
export type Rights = { alter: boolean; alterConfigs: boolean };
export type Failure = Error & { status?: number; code?: string };
export type Answer<T> = { data?: T; error?: Failure };

export const SessionContext = createContext<Session>(null!);
/** What the user may change in the cluster as a whole, once that is known. */
export const RightsContext = createContext<Rights | undefined>(undefined);

export const apiUrl = (path: string, query?: Query) => `api/v1/${withQuery(path, query)}`;

/** Has all that is shown read again. */
export const refresh = () => dispatchEvent(new Event("refresh"));

async function request(url: string, init?: RequestInit) {
  const response = await fetch(url, init).catch(() => {
    throw new Error("The broker does not answer. Check that it is running.");
  });
  if (response.ok) return response;
  if (response.status === 401) dispatchEvent(new Event("logged-out"));
  const { message, code } = await response.json().catch(() => ({ message: `HTTP ${response.status}` }));
  throw Object.assign(new Error(message), { status: response.status, code });
}

export const get = async <T>(path: string, query?: Query, signal?: AbortSignal): Promise<T> =>
  (await request(apiUrl(path, query), { signal })).json();

export async function send<T>(method: string, path: string, body?: unknown, query?: Query): Promise<T> {
  // The token is asked for each time, because a restarted broker has another one.
  const { token } = await get<Session>("session");
  const headers = { "Content-Type": "application/json", "X-FastLog-Token": token ?? "" };
  const response = await request(apiUrl(path, query), { method, headers, body: JSON.stringify(body) });
  return JSON.parse((await response.text()) || "null");
}

/** The lines of a streamed answer, as they come. */
export async function* stream<T>(url: string, signal: AbortSignal): AsyncGenerator<T> {
  const reader = (await request(url, { signal })).body!.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ""; ;) {
    const { value, done } = await reader.read();
    if (done) return;
    const lines = (rest + value).split("\n");
    rest = lines.pop()!;
    yield* lines.map((line) => JSON.parse(line));
  }
}

/**
 * Reads now, after every change, and periodically while the tab is visible. The last data stays in the meantime, unless
 * `subject` has changed: the answer to one question must not stand under another.
 */
export function usePolled<T>(
  key: string,
  read: (signal: AbortSignal, last?: T) => Promise<T>,
  periodMs = 5000,
  subject = "",
): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T> & { subject?: string }>({});
  const last = useRef<T | undefined>(undefined);
  if (answer.subject !== subject) last.current = undefined;
  useEffect(() => {
    let timer = 0;
    let reading = new AbortController();
    const stop = () => {
      clearTimeout(timer);
      reading.abort();
    };
    async function poll(nextMs = periodMs) {
      stop();
      const { signal } = (reading = new AbortController());
      const next: Answer<T> = await read(signal, last.current).then(
        (data) => ({ data }),
        (error: Failure) => ({ error, data: error.status && error.status < 500 ? undefined : last.current }),
      );
      if (signal.aborted) return;
      last.current = next.data;
      setAnswer({ ...next, subject });
      if (periodMs) timer = setTimeout(pollIfVisible, nextMs);
    }
    const pollIfVisible = () => periodMs && !document.hidden && poll();
    // A change takes a moment to reach all brokers, so the second look comes early.
    const pollTwice = () => poll(1200);
    pollTwice();
    addEventListener("refresh", pollTwice);
    addEventListener("visibilitychange", pollIfVisible);
    return () => {
      stop();
      removeEventListener("refresh", pollTwice);
      removeEventListener("visibilitychange", pollIfVisible);
    };
  }, [key]);
  return answer.subject === subject ? answer : {};
}

/** Another page of a list is the same subject, so that its buttons stay and keep the focus. */
export const useApi = <T>(path: string, query?: Query, periodMs?: number) =>
  usePolled(
    apiUrl(path, query),
    (signal) => get<T>(path, query, signal),
    periodMs,
    apiUrl(path, { ...query, page: null }),
  );

export const lastHour = <T extends { atMs: number }>(samples: T[]) =>
  samples.filter((sample) => sample.atMs > samples.at(-1)!.atMs - 3_600_000);
