import { useState } from "preact/hooks";
import { get, useApi, usePolled } from "../api";
import { plural, sentence } from "../format";
import { Badge, Finding, Problem, Prose } from "../parts/layout";
import { LongTable } from "../parts/tables";
import { link } from "../route";
import { type BrokerCapacity, isAtLimit } from "./capacity";
import type { GroupFinding } from "./standing";

const tones = { Failed: "bad", Warning: "warn", Ok: "good" } as const;
const verdicts = { Failed: "Unhealthy", Warning: "Needs attention", Ok: "Healthy" };

type Check = {
  name: string;
  status: keyof typeof tones;
  reason: string;
  advice: string | null;
  causedBy: string | null;
  subject: string | null;
};

/** The causes among the problems, each with its consequences, in the order of the broker's answer. */
function findingsOf(problems: Check[]) {
  const causes = problems.filter((check) => !check.causedBy);
  return causes.map((cause) => {
    const isFirst = cause === causes.find(({ name }) => name === cause.name);
    const consequences = problems.filter((check) => isFirst && check.causedBy === cause.name);
    const status = consequences.some((check) => check.status === "Failed") ? "Failed" : cause.status;
    return { ...cause, status, consequences };
  });
}

/** A finding about one group or broker links to its page. */
function Title({ name, reason, subject }: Check) {
  const href = name === "group" ? link("groups", { id: subject! }) : link("capacity", { broker: subject! });
  return (
    <>
      {sentence(reason)} {subject !== null && <a href={href}>Show {name}</a>}
    </>
  );
}

/** For a host that does not have the checks, such as an embedded broker. */
function FullBrokers() {
  const brokers = useApi<{ brokers: BrokerCapacity[] }>("capacity", {}, 15_000).data?.brokers;
  return (
    <>
      {brokers?.filter(isAtLimit).map(({ brokerId, summary, advice }) => (
        <Finding
          tone="warn"
          label="Capacity"
          advice={advice.at(0) ?? null}
          title={
            <>
              <a href={link("capacity", { broker: brokerId })}>Broker {brokerId} is saturated.</a> {summary}
            </>
          }
        />
      ))}
    </>
  );
}

/** For such a host too, and for users who may see their groups, but not the health of the cluster. */
function OwnGroups() {
  const groups = useApi<{ total: number; findings: GroupFinding[] }>("groups/troubled", {}, 15_000).data;
  return (
    <>
      {groups?.findings.map(({ group, reason, advice }) => (
        <Finding
          tone="warn"
          label="Group"
          advice={advice}
          title={
            <>
              <a href={link("groups", { id: group })}>{group}</a>: {reason}
            </>
          }
        />
      ))}
      {groups && groups.total > groups.findings.length && (
        <footer>
          <a href={link("groups")}>{plural(groups.total - groups.findings.length, "more group")} in trouble</a>
        </footer>
      )}
    </>
  );
}

/**
 * The checks of `fastlog cluster health`. Where they run, the page adds none, so that both say the same. They run again
 * as soon as `statuses` changes, so that they do not contradict the table of brokers.
 */
export function Health({ statuses }: { statuses: string }) {
  const { data, error } = usePolled<Check[]>(statuses, (signal) => get("cluster/health", {}, signal), 10_000);
  const [showsAll, setShowsAll] = useState(false);
  // An earlier verdict must not stay while the checks cannot run.
  const checks = error ? [] : (data ?? []);
  const findings = findingsOf(checks.filter((check) => check.status !== "Ok"));
  const total = findings.length;
  const worst = (["Failed", "Warning", "Ok"] as const).find((status) => checks.some((one) => one.status === status));
  return (
    <section class="card" aria-label="Health">
      <header>
        <div class="row">
          <h2>Health</h2>
          <Badge tone={worst && tones[worst]}>{worst ? verdicts[worst] : error ? "Unknown" : "Checking…"}</Badge>
          <span class="muted">
            {worst && (total > 0 ? plural(total, "finding") : `All ${plural(checks.length, "check")} pass`)}
            {error?.status === 403 && "You need Describe on the cluster to see its health."}
          </span>
        </div>
        {worst && <button onClick={() => setShowsAll(!showsAll)}>{showsAll ? "Only problems" : "All checks"}</button>}
      </header>
      {error?.status !== 403 && <Problem error={error} />}
      {error?.status === 501 && <FullBrokers />}
      {(error?.status === 403 || error?.status === 501) && <OwnGroups />}
      {findings.map(({ consequences, ...cause }) => (
        <Finding
          tone={tones[cause.status]}
          label={`${cause.status}: ${cause.name}`}
          title={<Title {...cause} />}
          advice={cause.advice}
        >
          {consequences.length > 0 && (
            <ul aria-label="Consequences">
              {consequences.map((check) => (
                <li>
                  {sentence(check.reason)}{" "}
                  {check.status === "Failed" && (
                    <small>
                      <Prose text={check.advice} />
                    </small>
                  )}
                </li>
              ))}
            </ul>
          )}
        </Finding>
      ))}
      {showsAll && (
        <LongTable
          label="Checks"
          rows={checks}
          columns={[
            ["Status", ({ status }) => <Badge tone={tones[status]}>{status}</Badge>],
            ["Check", (check) => check.name],
            ["Finding", (check) => check.reason, "wrap"],
            ["What to do", (check) => check.advice, "wrap"],
          ]}
        />
      )}
    </section>
  );
}
