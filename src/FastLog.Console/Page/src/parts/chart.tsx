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

const secondsSteps = [1, 2, 5, 10, 15, 20, 30];
const minutesSteps = [1, 2, 3, 5, 10, 15, 20, 30, 60];

/** The steps of an axis that counts in other units than tens. */
export const steps = {
  bytes: Array.from({ length: 45 }, (_, at) => 2 ** at),
  milliseconds: [
    ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
    ...secondsSteps.map((seconds) => seconds * 1e3),
    ...minutesSteps.map((minutes) => minutes * 6e4),
    ...[2, 3, 6, 12].map((hours) => hours * 36e5),
    ...[1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000].map((days) => days * 864e5),
  ],
};

/** Round times, in seconds, as close together as their labels allow. Whole minutes have shorter labels. */
function timeSplits({ bbox }: uPlot, _: number, from: number, to: number) {
  const pixelsPerSecond = bbox.width / uPlot.pxRatio / (to - from);
  const step =
    secondsSteps.find((seconds) => seconds * pixelsPerSecond >= 58) ??
    minutesSteps.map((minutes) => minutes * 60).find((seconds) => seconds * pixelsPerSecond >= 48) ??
    Math.ceil((to - from) / 4 / 3600) * 3600;
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, at) => (first + at) * step);
}

const timeLabels = (_: uPlot, splits: number[]) =>
  splits.map((at) => clock(at * 1000).slice(0, splits.every((one) => one % 60 === 0) ? 5 : 8));

type Props<T> = {
  title: string;
  /** They decide the range of time, so charts beside each other take the same ones, with null where one has none. */
  samples: T[];
  series: Record<string, (sample: T) => number | null>;
  format: (value: number | null) => string;
  /** One of `steps`. */
  incrs?: number[];
};

/** Where points are too many to draw, those without neighbors still are: no line shows them. */
function lonely({ data }: uPlot, series: number, showsAll: boolean) {
  const has = (at: number) => data[series][at] != null;
  return showsAll ? null : [...data[0].keys()].filter((at) => has(at) && !has(at - 1) && !has(at + 1));
}

export function Chart<T extends { atMs: number }>({ title, samples, series, format, incrs }: Props<T>) {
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
            gap: 8,
            grid,
            splits: timeSplits,
            values: timeLabels,
          },
          {
            ...axis,
            size: 62,
            space: 26,
            grid,
            values: (_, ticks) => ticks.map(format),
            ...(incrs && { incrs }),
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
