import { useState } from "preact/hooks";
import { useApi } from "../api";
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
};

/** The causes among the problems, each with its consequences. Those that explain most come first. */
function findingsOf(problems: Check[]) {
  const causes = problems.filter((check) => !check.causedBy);
  return causes
    .map((cause) => {
      const isFirst = cause === causes.find(({ name }) => name === cause.name);
      const consequences = problems.filter((check) => isFirst && check.causedBy === cause.name);
      const status = consequences.some((check) => check.status === "Failed") ? "Failed" : cause.status;
      return { ...cause, status, consequences };
    })
    .sort((one, other) => other.consequences.length - one.consequences.length);
}

/** The checks of `fastlog cluster health`, then brokers at their limit and groups in trouble. */
export function Health() {
  const { data, error } = useApi<Check[]>("cluster/health", {}, 10_000);
  const groups = useApi<{ total: number; findings: GroupFinding[] }>("groups/troubled", {}, 15_000).data;
  const full = useApi<{ brokers: BrokerCapacity[] }>("capacity", {}, 15_000).data?.brokers.filter(isAtLimit) ?? [];
  const [showsAll, setShowsAll] = useState(false);
  // An earlier verdict must not stay while the checks cannot run.
  const known = error ? [] : (data ?? []);
  const checks = Object.keys(tones).flatMap((status) => known.filter((check) => check.status === status));
  const findings = findingsOf(checks.filter((check) => check.status !== "Ok"));
  const total = findings.length + full.length + (groups?.total ?? 0);
  const worst = checks.at(0)?.status === "Ok" && total > 0 ? "Warning" : checks.at(0)?.status;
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
      {findings.map(({ name, status, reason, advice, consequences }) => (
        <Finding tone={tones[status]} label={`${status}: ${name}`} title={sentence(reason)} advice={advice}>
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
      {full.map(({ brokerId, summary, advice }) => (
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
