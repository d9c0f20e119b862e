import { send, useApi } from "../api";
import { Action } from "../parts/forms";
import { Badge, Card, type Tone } from "../parts/layout";

type State = "Off" | "Idle" | "Waiting" | "Moving" | "Stuck";

const tones: Record<State, Tone> = { Off: undefined, Idle: "good", Waiting: undefined, Moving: "good", Stuck: "warn" };

const turn = (enabled: boolean) => async () => {
  await send("PUT", "balancing", { enabled });
  return `Automatic balancing is ${enabled ? "on" : "off"}.`;
};

/** Left out while the controller does not answer: the list of moves below it says why. */
export function Balancing() {
  const { data } = useApi<{ state: State; text: string }>("balancing", {}, 2000);
  if (!data) return null;
  const tools =
    data.state === "Off" ? (
      <Action needs="alterConfigs" label="Turn on" title="Turn automatic balancing on" run={turn(true)}>
        <p>
          The controller will fill new brokers, replace brokers that are gone, relieve full disks and even out the
          leaders' traffic. Its copies are throttled.
        </p>
      </Action>
    ) : (
      <Action needs="alterConfigs" label="Turn off" title="Turn automatic balancing off" run={turn(false)}>
        <p>The partitions that it is still moving go back to their old replicas. Other reassignments go on.</p>
      </Action>
    );
  return (
    <Card title="Automatic balancing" tools={tools}>
      <p class="empty">
        <Badge tone={tones[data.state]}>{data.state}</Badge> {data.text[0].toUpperCase() + data.text.slice(1)}.
      </p>
    </Card>
  );
}

export function Cordon({ id, cordoned }: { id: number; cordoned: boolean }) {
  const run = async () => {
    await send("PUT", "cordons", { broker: id, cordoned: !cordoned });
    return `Broker ${id} is ${cordoned ? "no longer " : ""}cordoned.`;
  };
  return (
    <Action needs="alterConfigs" label={cordoned ? "Uncordon" : "Cordon"} run={run}>
      <p>
        {cordoned
          ? `Broker ${id} can get new replicas again.`
          : `Broker ${id} keeps its replicas, and gets no new ones.`}
      </p>
    </Action>
  );
}
