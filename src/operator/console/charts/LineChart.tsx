import {
  Chart,
  ChartDataset,
  ChartOptions,
  Filler,
  LinearScale,
  LineController,
  LineElement,
  PointElement,
  Tooltip,
} from "chart.js";
import { useEffect, useRef } from "react";
import { useStore } from "../api/store";
import { isDark } from "../app/theme";
import { seconds } from "../text/format";
import { timeOfDay, timeTicks } from "../text/time";

Chart.register(LineController, LineElement, PointElement, LinearScale, Filler, Tooltip);

export interface Series<T> {
  label: string;
  color: "accent" | "violet" | "amber";
  valueOf: (sample: T) => number | null;
}

type Format = (value: number | null) => string;

/** A canvas knows no variables of CSS, so the browser resolves them first. */
function colorOf(canvas: HTMLCanvasElement, name: string, alpha = 1): string {
  canvas.style.color = `var(--${name})`;
  const [red = 0, green = 0, blue = 0] = getComputedStyle(canvas).color.match(/[\d.]+/g) ?? [];
  return `rgba(${red}, ${green}, ${blue}, ${alpha})`;
}

function optionsOf(canvas: HTMLCanvasElement, format: Format, isFlat: boolean): ChartOptions<"line"> {
  const font = { family: getComputedStyle(canvas).fontFamily, size: 11 };
  const ticks = { color: colorOf(canvas, "faint"), font, padding: 8 };
  const text = colorOf(canvas, "text");
  return {
    animation: false,
    maintainAspectRatio: false,
    layout: { padding: { right: 8 } },
    interaction: { mode: "index", intersect: false },
    scales: {
      x: {
        type: "linear",
        bounds: "data",
        grid: { display: false, drawBorder: false, tickLength: 0 },
        afterBuildTicks: (axis) => (axis.ticks = timeTicks(axis.min, axis.max, canvas.clientWidth / 90)),
        ticks: {
          ...ticks,
          maxRotation: 0,
          callback: (value, _, all) => {
            const time = timeOfDay(Number(value));
            return all.every((tick) => tick.value % 60_000 === 0) ? time.slice(0, 5) : time;
          },
        },
      },
      y: {
        beginAtZero: true,
        suggestedMax: isFlat ? 4 : undefined,
        grid: { color: colorOf(canvas, "line-soft"), drawBorder: false, tickLength: 0 },
        afterBuildTicks: (axis) => {
          // Round numbers of seconds are no round numbers of minutes.
          if (format !== seconds || axis.max < 120) return;
          axis.ticks = timeTicks(0, axis.max * 1000, 4).map(({ value }) => ({ value: value / 1000 }));
        },
        ticks: { ...ticks, maxTicksLimit: 5, callback: (value) => format(Number(value)) },
      },
    },
    plugins: {
      tooltip: {
        backgroundColor: colorOf(canvas, "raised"),
        borderColor: colorOf(canvas, "line-strong"),
        borderWidth: 1,
        titleColor: text,
        bodyColor: text,
        titleFont: font,
        bodyFont: { ...font, size: 12 },
        padding: 10,
        caretSize: 0,
        caretPadding: 10,
        usePointStyle: true,
        boxWidth: 7,
        boxHeight: 7,
        boxPadding: 4,
        callbacks: {
          title: ([item]) => (item ? `${timeOfDay(item.parsed.x)} UTC` : ""),
          label: (item) => `${item.dataset.label ?? ""}: ${format(item.parsed.y)}`,
        },
      },
    },
  };
}

function datasetOf<T extends { time: number }>(
  canvas: HTMLCanvasElement,
  series: Series<T>,
  samples: T[],
): ChartDataset<"line"> {
  const color = colorOf(canvas, series.color);
  const wash = canvas.getContext("2d")?.createLinearGradient(0, 0, 0, canvas.parentElement?.clientHeight ?? 0);
  wash?.addColorStop(0, colorOf(canvas, series.color, 0.24));
  wash?.addColorStop(0.9, colorOf(canvas, series.color, 0));
  const data = samples.map((sample) => ({ x: sample.time, y: series.valueOf(sample) ?? NaN }));
  const isAlone = (index: number) => [index - 1, index + 1].every((near) => Number.isNaN(data[near]?.y ?? NaN));
  return {
    label: series.label,
    data,
    borderColor: color,
    borderWidth: 1.75,
    borderJoinStyle: "round",
    backgroundColor: wash,
    fill: "origin",
    cubicInterpolationMode: "monotone",
    pointRadius: data.map((_, index) => (isAlone(index) ? 1.5 : 0)),
    pointHoverRadius: 3,
    pointBackgroundColor: color,
  };
}

interface Props<T> {
  label: string;
  samples: T[];
  series: Series<T>[];
  format: Format;
  /** What to say while no sample has a value. */
  blank: string;
}

export function LineChart<T extends { time: number }>({ label, samples, series, format, blank }: Props<T>) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const chart = useRef<Chart<"line">>();
  const dark = useStore(isDark);
  const values = series.flatMap(({ valueOf }) => samples.map(valueOf));
  const isBlank = samples.length < 2 || values.every((value) => value === null);
  const isFlat = !values.some(Boolean);

  // Other options need a new chart.
  useEffect(
    () => () => {
      chart.current?.destroy();
      chart.current = undefined;
    },
    [dark, format, isBlank, isFlat],
  );

  useEffect(() => {
    const element = canvas.current;
    if (!element || isBlank) return;
    const datasets = series.map((one) => datasetOf(element, one, samples));
    if (chart.current) {
      chart.current.data.datasets = datasets;
      chart.current.update();
    } else {
      const options = optionsOf(element, format, isFlat);
      chart.current = new Chart(element, { type: "line", data: { datasets }, options });
    }
  }, [dark, format, isBlank, isFlat, samples, series]);

  const last = samples.at(-1);
  return (
    <figure className="chart">
      <figcaption className="legend">
        {series.map((one) => (
          <span key={one.label}>
            <i className={`swatch ${one.color}`} />
            {one.label}
            <b>{format(last ? one.valueOf(last) : null)}</b>
          </span>
        ))}
      </figcaption>
      <div className={isBlank ? "plot blank" : "plot"}>
        <canvas ref={canvas} role="img" aria-label={label} />
        {isBlank && <p>{blank}</p>}
      </div>
    </figure>
  );
}
