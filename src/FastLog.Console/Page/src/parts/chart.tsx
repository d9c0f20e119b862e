import { useLayoutEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { Card } from "./layout";

// These can be told apart on both backgrounds.
const colors = ["#14a394", "#7c7ff5", "#d98a14", "#e0568f", "#3b9be8", "#7fa82a", "#8b95a5"];
const height = 150;
const windowSecondsMin = 60;
const grid = { stroke: "#8b95a52a", width: 1 };

/** Local time as 18:30:00, whichever locales the browser has. */
const clock = (ms: number) => new Date(ms).toTimeString().slice(0, 8);

type Props<T> = {
  title: string;
  samples: T[];
  series: Record<string, (sample: T) => number | null>;
  format: (value: number | null) => string;
  /** Whether the axis is divided by powers of two, as bytes are. */
  binary?: boolean;
};

/** Where points are too many to draw, those without neighbors still are: no line shows them. */
function lonely({ data }: uPlot, series: number, showsAll: boolean) {
  const has = (at: number) => data[series][at] != null;
  return showsAll ? null : [...data[0].keys()].filter((at) => has(at) && !has(at - 1) && !has(at + 1));
}

export function Chart<T extends { atMs: number }>({ title, samples, series, format, binary }: Props<T>) {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const [pointed, setPointed] = useState<number | null>(null);
  const names = Object.keys(series);
  useLayoutEffect(() => {
    const element = box.current!;
    const style = getComputedStyle(element);
    const axis = { stroke: () => style.color, font: `11px ${style.fontFamily}`, ticks: { show: false } };
    const chart = (plot.current = new uPlot(
      {
        width: element.clientWidth,
        height,
        legend: { show: false },
        cursor: { y: false, drag: { x: false } },
        scales: {
          x: {
            range: ({ data: [times] }) => {
              const last = times?.[times.length - 1] ?? 0;
              return [Math.min(times?.[0] ?? 0, last - windowSecondsMin), last];
            },
          },
          y: { range: (_, __, max) => [0, max ? max * 1.15 : 4] },
        },
        axes: [
          {
            ...axis,
            size: 26,
            space: 70,
            gap: 8,
            grid,
            values: (_, ticks) => ticks.map((at) => clock(at * 1000)),
          },
          {
            ...axis,
            size: 62,
            space: 26,
            grid,
            values: (_, ticks) => ticks.map(format),
            ...(binary && { incrs: Array.from({ length: 45 }, (_, at) => 2 ** at) }),
          },
        ],
        series: [
          {},
          ...names.map((_, at) => ({
            stroke: colors[at],
            width: 2,
            fill: at ? undefined : `${colors[0]}1c`,
            points: { size: 4, fill: colors[at], filter: lonely },
          })),
        ],
        hooks: { setCursor: [({ cursor }) => setPointed(cursor.idx ?? null)] },
      },
      [],
      element,
    ));
    const resizing = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height }));
    resizing.observe(element);
    return () => {
      resizing.disconnect();
      chart.destroy();
    };
  }, [names.join()]);
  useLayoutEffect(() => {
    plot.current!.setData([
      samples.map((sample) => sample.atMs / 1000),
      ...Object.values(series).map((of) => samples.map(of)),
    ]);
  }, [samples, series]);
  const shown = samples.at(pointed ?? -1);
  const legend = (
    <ul class="legend">
      {names.map((name, at) => (
        <li>
          <i style={{ background: colors[at] }} />
          {name} <b>{format(shown ? series[name](shown) : null)}</b>
        </li>
      ))}
      {shown && <li>at {clock(shown.atMs)}</li>}
    </ul>
  );
  return (
    <Card title={title} tools={legend}>
      <div class="chart" ref={box} role="img" aria-label={`Chart: ${title}`} />
    </Card>
  );
}
