import { useEffect, useRef, useState } from "preact/hooks";
import { type Failure, stream } from "./api";

type Decoded = Record<"type" | "name" | "json" | "readable" | "error", string | null> & {
  schemaId: number | null;
  cut: boolean;
};
export type Data = {
  size: number;
  cut: boolean;
  text: string | null;
  hex: string | null;
  readable: string | null;
  decoded: Decoded | null;
};
export type ShownRecord = {
  partition: number;
  offset: number;
  timestampMs: number;
  key: Data | null;
  value: Data | null;
  headersCount: number;
  headers: { key: Data; value: Data | null }[];
};
export type Step = {
  records: ShownRecord[];
  scanned?: number;
  total?: number;
  next?: string;
  skipped?: boolean;
  error?: string;
  missing?: string[];
};
type Scan = Step & { state: "starting" | "reading" | "done"; failure?: Failure };

const tailRecordsMax = 200;

// A browser opens six connections to a host for all its tabs together, and each tail holds one of them.
const tailsMax = 3;
const tails = new BroadcastChannel("tails");
const tab = Math.random();

/** Tells the other tabs that this one runs a tail, and gives way when too many have begun one after it. */
function shareConnections(signal: AbortSignal, giveWay: () => void) {
  const newer = new Set<number>();
  const say = (runs: boolean) => tails.postMessage({ tab, runs });
  function hear({ data }: MessageEvent<{ tab: number; runs: boolean }>) {
    newer[data.runs ? "add" : "delete"](data.tab);
    if (newer.size >= tailsMax) giveWay();
  }
  tails.addEventListener("message", hear, { signal });
  addEventListener("pagehide", () => say(false), { signal });
  signal.addEventListener("abort", () => say(false));
  say(true);
}

export const rescan = () => dispatchEvent(new Event("rescan"));

/** Reads a stream of records until it ends, is stopped, or the view is left. */
export function useScan(url: string, isTail: boolean) {
  const [scan, setScan] = useState<Scan>({ records: [], state: "starting" });
  const reading = useRef(new AbortController());
  function stop(failure?: Failure) {
    reading.current.abort();
    setScan((scan) => ({ ...scan, state: "done", failure }));
  }
  async function start() {
    reading.current.abort();
    const { signal } = (reading.current = new AbortController());
    setScan({ records: [], state: "starting" });
    if (isTail)
      shareConnections(signal, () =>
        stop(
          new Error(
            `This tail has stopped, because a browser can run only ${tailsMax}, and other tabs run newer ones.`,
          ),
        ),
      );
    try {
      for await (const step of stream<Step>(url, signal)) {
        if (step.error) throw new Error(step.error);
        setScan((scan) => ({
          ...step,
          state: "reading",
          skipped: scan.skipped || step.skipped,
          records: [...scan.records, ...step.records].slice(isTail ? -tailRecordsMax : 0),
        }));
      }
      stop();
    } catch (failure) {
      if (!signal.aborted) stop(failure as Failure);
    }
  }
  /** Adds the records of another address to a scan that is done, unless it is no longer `wanted`. */
  async function extend(url: string, wanted: () => boolean) {
    const { signal } = (reading.current = new AbortController());
    const steps: Step[] = [];
    try {
      for await (const step of stream<Step>(url, signal)) steps.push(step);
    } catch (failure) {
      if (!signal.aborted) throw failure;
    }
    if (signal.aborted || !wanted()) return false;
    const { error, next, missing } = steps.at(-1)!;
    if (error || missing?.length) throw new Error(error ?? missing![0]);
    const isNew = (record: ShownRecord, known: ShownRecord[]) =>
      !known.some(({ partition, offset }) => partition === record.partition && offset === record.offset);
    const added = steps.flatMap((step) => step.records);
    setScan((scan) => ({
      ...scan,
      next,
      records: [...scan.records, ...added.filter((one) => isNew(one, scan.records))],
    }));
    return true;
  }
  useEffect(() => {
    const restart = () => (!isTail || reading.current.signal.aborted) && start();
    start();
    addEventListener("rescan", restart);
    return () => {
      reading.current.abort();
      removeEventListener("rescan", restart);
    };
  }, [url]);
  return [scan, stop, extend] as const;
}
