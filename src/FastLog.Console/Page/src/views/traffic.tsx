import { get, lastHour, usePolled } from "../api";
import { bytes, compact, duration } from "../format";
import { Chart, steps } from "../parts/chart";
import { Loaded } from "../parts/layout";

type Sample = Record<"atMs" | `${"receivedBytes" | "sentBytes" | "produces" | "commits"}PerSecond`, number> &
  Record<`${"produce" | "commit"}Ms${"P50" | "P99"}`, number | null>;

/** A broker's charts. Only the samples that are new are asked for. */
export function Traffic({ path, empty }: { path: string; empty: string }) {
  const answer = usePolled<Sample[]>(path, async (signal, last = []) =>
    lastHour([...last, ...(await get<Sample[]>(path, { afterMs: last.at(-1)?.atMs }, signal))]),
  );
  return (
    <Loaded answer={answer}>
      {(samples) =>
        !samples.length ? (
          <p class="card empty">{empty}</p>
        ) : (
          <div class="columns">
            <Chart
              title="Traffic per second"
              samples={samples}
              format={bytes}
              incrs={steps.bytes}
              series={{ In: (at) => at.receivedBytesPerSecond, Out: (at) => at.sentBytesPerSecond }}
            />
            <Chart
              title="Produce latency"
              samples={samples}
              format={duration}
              series={{ Median: (at) => at.produceMsP50, p99: (at) => at.produceMsP99 }}
            />
            <Chart
              title="Writes per second"
              samples={samples}
              format={compact}
              series={{ Produces: (at) => at.producesPerSecond, "Disk syncs": (at) => at.commitsPerSecond }}
            />
            <Chart
              title="Disk sync latency"
              samples={samples}
              format={duration}
              series={{ Median: (at) => at.commitMsP50, p99: (at) => at.commitMsP99 }}
            />
          </div>
        )
      }
    </Loaded>
  );
}
