import { ReactNode } from "react";
import { Span, Timeline } from "../api/schema";
import { compact, largest } from "../text/format";
import { timeTicks } from "../text/time";
import { useWidth } from "../ui/hooks";
import { clamp, Range } from "./timeline";

const AXIS_HEIGHT = 24;
const BARS_HEIGHT = 170;
const BARS_END = AXIS_HEIGHT + BARS_HEIGHT;
const FILES_PITCH = 18;
const MOST_SPANS = 256;
const WIDEST_LABEL = 70;

// The upper half of a row is the disk, the lower half the archive. What waits for the archive has its place there.
const LANES: Record<Span["kind"], number> = { disk: 0, archived: 1, waiting: 1, gap: 1 };

interface Scale {
  whole: Range;
  width: number;
  xOf: (time: number) => number;
}

function Axis({ scale: { whole, width, xOf } }: { scale: Scale }) {
  return (
    <>
      {timeTicks(whole.from, whole.to, width / 90).map(({ value, label }) => (
        <g key={value}>
          <line x1={xOf(value)} x2={xOf(value)} y1={4} y2={BARS_END} />
          {xOf(value) + WIDEST_LABEL < width && (
            <text x={xOf(value) + 5} y={14} className={label.includes("-") ? "day" : undefined}>
              {label}
            </text>
          )}
        </g>
      ))}
      <line x2={width} y1={BARS_END} y2={BARS_END} />
    </>
  );
}

/** Buckets from before the oldest record on a disk have the colour of the archive. */
function Buckets({ timeline, most, scale: { xOf } }: { timeline: Timeline; most: number; scale: Scale }) {
  const onDisk = timeline.partitions.flatMap(({ spans }) => spans.filter(({ kind }) => kind === "disk"));
  const diskStart = onDisk.reduce((first, { from_time }) => Math.min(first, from_time ?? -Infinity), Infinity);
  return (
    <g className="buckets">
      {timeline.buckets.map(({ from_time, to_time, records }) => {
        const size = records > 0 ? Math.max(1.5, (records / most) * (BARS_HEIGHT - 6)) : 0;
        const length = xOf(to_time) - xOf(from_time);
        return (
          <rect
            key={from_time}
            className={to_time <= diskStart ? "archived" : "disk"}
            x={xOf(from_time)}
            y={BARS_END - size}
            width={length > 3 ? length - 1 : length + 0.5}
            height={size}
            rx={length > 3 ? 1 : 0}
          />
        );
      })}
    </g>
  );
}

function Row({ spans, top, lane, scale }: { spans: Span[]; top: number; lane: number; scale: Scale }) {
  const { whole, width, xOf } = scale;
  const gapsLast = [...spans].sort((a, b) => Number(a.kind === "gap") - Number(b.kind === "gap"));
  return (
    <g>
      {gapsLast.slice(0, MOST_SPANS).map(({ kind, from_time, to_time }, key) => {
        const length = Math.max(4, xOf(to_time ?? whole.to) - xOf(from_time ?? whole.from));
        const x = Math.min(xOf(from_time ?? whole.from), width - length);
        const y = top + LANES[kind] * (lane + (lane > 2 ? 1 : 0));
        return <rect key={key} className={kind} x={x} y={y} width={length} height={lane} rx={lane / 2} />;
      })}
    </g>
  );
}

const Label = ({ y, children }: { y: number; children: ReactNode }) => (
  <text x="34" y={y} textAnchor="end">
    {children}
  </text>
);

interface Props {
  timeline: Timeline;
  whole: Range;
  children: ReactNode;
}

/** Records over time, and below them a row for each partition. `children` lie over both. */
export function TimelineChart({ timeline, whole, children }: Props) {
  const [ref, width] = useWidth();
  const { buckets, partitions, hourly_files_until } = timeline;
  const xOf = (time: number) => clamp((time - whole.from) / (whole.to - whole.from), 0, 1) * width;
  const scale = { whole, width, xOf };
  const most = largest(buckets, ({ records }) => records) || 1;
  const pitch = clamp(Math.floor(260 / partitions.length), 3, 19);
  const lanes = partitions.some(({ spans }) => spans.some(({ kind }) => kind !== "disk")) ? 2 : 1;
  const lane = Math.min(4, (pitch * 0.66) / lanes);
  const rowTop = (row: number) => BARS_END + 16 + row * pitch;
  const filesTop = rowTop(partitions.length) + 4;
  const height = filesTop + (hourly_files_until === null ? 0 : FILES_PITCH);
  return (
    <div className="timeline">
      <svg width="44" height={height} aria-hidden="true">
        <Label y={AXIS_HEIGHT + 14}>{compact(most)}</Label>
        <Label y={BARS_END}>0</Label>
        {partitions.map(
          ({ partition }, row) =>
            row % Math.ceil(14 / pitch) === 0 && (
              <Label key={partition} y={rowTop(row) + 4 + (lane * lanes) / 2}>
                P{partition}
              </Label>
            ),
        )}
        {hourly_files_until !== null && <Label y={filesTop + 6}>Files</Label>}
      </svg>
      <div ref={ref}>
        <svg
          width={width}
          height={height}
          role="img"
          aria-label="Records over time, and where each partition stores them"
        >
          <Axis scale={scale} />
          <Buckets timeline={timeline} most={most} scale={scale} />
          {width > 0 &&
            partitions.map(({ partition, spans }, row) => (
              <Row key={partition} spans={spans} top={rowTop(row)} lane={lane} scale={scale} />
            ))}
          {hourly_files_until !== null && (
            <rect className="hourly" y={filesTop} width={xOf(hourly_files_until)} height="4" rx="2" />
          )}
        </svg>
        {children}
      </div>
    </div>
  );
}
