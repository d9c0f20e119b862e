import { capital, duration } from "../format";
import { Badge, type Tone } from "../parts/layout";

export type Standing = {
  behindMs: number | null;
  expired: number;
  hasMembers: boolean;
  uncommitted: number;
  beyondEnd: { topic: string; partition: number } | null;
  label: string;
  detail: string | null;
  forecast: string | null;
  outlook: { trend: string; keepsRebalancing: boolean };
};
export type GroupFinding = { group: string; reason: string; advice: string };

const tones: Record<string, Tone> = {
  CaughtUp: "good",
  KeepingUp: "good",
  CatchingUp: "good",
  Steady: "warn",
  FallingBehind: "warn",
  Stalled: "bad",
};

export const toneOf = ({ outlook: { trend }, hasMembers, beyondEnd }: Standing) =>
  (trend === "Stalled" && !hasMembers) || (trend === "Unknown" && beyondEnd) ? "warn" : tones[trend];

export const noteOf = ({ detail, forecast }: Standing) => [detail, forecast].filter(Boolean).join(", ");

export const timeBehind = (standing: Standing | null) =>
  standing?.behindMs === 0 ? "0 s" : duration(standing?.behindMs);

export const Trend = ({ standing }: { standing: Standing | null }) =>
  standing && (
    <>
      <Badge tone={toneOf(standing)}>{capital(standing.label)}</Badge>
      {standing.outlook.keepsRebalancing && <Badge tone="warn">Keeps rebalancing</Badge>}
      <small>{noteOf(standing)}</small>
    </>
  );
