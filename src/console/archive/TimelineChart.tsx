import { ReactNode } from "react";
import { compact, largest } from "../text/format";
import { timeTicks } from "../text/time";
import { useWidth } from "../ui/hooks";
import { clamp, Range, Span, Timeline } from "./timeline";

const BARS_HEIGHT = 140;
const AXIS_HEIGHT = 30;
const MOST_SPANS = 256;

// The upper half of a row is the disk, the lower half the archive. What waits for the archive has its place there.
const LANES: Record<Span["kind"], number> = { disk: 0, archived: 1, waiting: 1, gap: 1 };

/** Records over time, and below them a row for each partition. `children` lie over both. */
export function TimelineChart({
  timeline,
  whole,
  children,
}: {
  timeline: Timeline;
  whole: Range;
  children: ReactNode;
}) {
  const [ref, width] = useWidth();
  const { buckets, partitions, hourly_files_until } = timeline;
  const xOf = (time: number) => clamp((time - whole.from) / (whole.to - whole.from), 0, 1) * width;
  const most = largest(buckets, ({ records }) => records) || 1;
  const pitch = clamp(Math.floor(260 / partitions.length), 3, 24);
  const lanes = partitions.some(({ spans }) => spans.some(({ kind }) => kind !== "disk")) ? 2 : 1;
  const laneHeight = Math.min(8, (pitch * 0.66) / lanes);
  const rowTop = (row: number) => BARS_HEIGHT + AXIS_HEIGHT + row * pitch;
  const height = rowTop(partitions.length);

  function bar({ kind, from_time, to_time }: Span, row: number, key: number) {
    const length = Math.max(4, xOf(to_time ?? whole.to) - xOf(from_time ?? whole.from));
    const x = Math.min(xOf(from_time ?? whole.from), width - length);
    const y = rowTop(row) + LANES[kind] * (laneHeight + (pitch > 8 ? 1 : 0));
    return (
      <rect
        key={key}
        className={kind}
        x={x}
        y={y}
        width={length}
        height={laneHeight}
        rx={Math.min(2, laneHeight / 2)}
      />
    );
  }

  return (
    <div className="timeline">
      <svg width="44" height={height} aria-hidden="true">
        <text x="34" y="14" textAnchor="end">
          {compact(most)}
        </text>
        <text x="34" y={BARS_HEIGHT} textAnchor="end">
          0
        </text>
        {partitions.map(
          ({ partition }, row) =>
            row % Math.ceil(14 / pitch) === 0 && (
              <text key={partition} x="34" y={rowTop(row) + 4 + (laneHeight * lanes) / 2} textAnchor="end">
                P{partition}
              </text>
            ),
        )}
      </svg>
      <div ref={ref}>
        <svg
          width={width}
          height={height}
          role="img"
          aria-label="Records over time, and where each partition keeps them"
        >
          {timeTicks(whole.from, whole.to, width / 90).map(({ value, label }) => (
            <g key={value}>
              <line x1={xOf(value)} x2={xOf(value)} y2={BARS_HEIGHT + 4} />
              <text x={xOf(value)} y={BARS_HEIGHT + 18} textAnchor="middle">
                {label}
              </text>
            </g>
          ))}
          <line x2={width} y1={BARS_HEIGHT} y2={BARS_HEIGHT} />
          {buckets.map(({ from_time, to_time, records }) => {
            const size = records > 0 ? Math.max(1.5, (records / most) * (BARS_HEIGHT - 8)) : 0;
            const length = Math.max(1, xOf(to_time) - xOf(from_time) - 1);
            return (
              <rect
                key={from_time}
                className="bucket"
                x={xOf(from_time)}
                y={BARS_HEIGHT - size}
                width={length}
                height={size}
                rx="1"
              />
            );
          })}
          {hourly_files_until !== null && (
            <rect className="hourly" y={BARS_HEIGHT + 1} width={xOf(hourly_files_until)} height="3" />
          )}
          {width > 0 &&
            partitions.map(({ partition, spans }, row) => (
              <g key={partition}>
                {[...spans]
                  .sort((a, b) => Number(a.kind === "gap") - Number(b.kind === "gap"))
                  .slice(0, MOST_SPANS)
                  .map((span, key) => bar(span, row, key))}
              </g>
            ))}
        </svg>
        {children}
      </div>
    </div>
  );
}
