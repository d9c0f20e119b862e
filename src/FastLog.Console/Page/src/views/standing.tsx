import { capital, duration } from "../format";
import { Badge, type Tone } from "../parts/layout";

export type Standing = {
  behindMs: number | null;
  expired: number;
  hasMembers: boolean;
  label: string;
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

export const toneOf = ({ outlook: { trend }, hasMembers }: Standing) =>
  trend === "Stalled" && !hasMembers ? "warn" : tones[trend];

export const timeBehind = (standing: Standing | null) =>
  standing?.behindMs === 0 ? "0 s" : duration(standing?.behindMs);

export const Trend = ({ standing }: { standing: Standing | null }) =>
  standing && (
    <>
      <Badge tone={toneOf(standing)}>{capital(standing.label)}</Badge>
      {standing.outlook.keepsRebalancing && <Badge tone="warn">Keeps rebalancing</Badge>}
      <small>{standing.forecast}</small>
    </>
  );
