import { KeyboardEvent, PointerEvent, useState } from "react";
import { dateTime } from "../text/time";
import { clamp, Range } from "./timeline";

interface Props {
  whole: Range;
  span: Range;
  onChange: (span: Range) => void;
}

interface Drag {
  /** The end that stays where it is; or, if the whole span moves, where the pointer took it. */
  anchor: number;
  moves?: Range;
  span: Range;
}

const KEY_STEPS: Record<string, number> = {
  ArrowLeft: -0.01,
  ArrowDown: -0.01,
  ArrowRight: 0.01,
  ArrowUp: 0.01,
  PageDown: -0.1,
  PageUp: 0.1,
  Home: -1,
  End: 1,
};

const wholeSeconds = (time: number) => Math.round(time / 1000) * 1000;
const percentOf = (time: number, whole: Range) => clamp((time - whole.from) / (whole.to - whole.from), 0, 1) * 100;

function Handle({ grip, whole, span, onChange }: Props & { grip: keyof Range }) {
  function press(event: KeyboardEvent) {
    const share = KEY_STEPS[event.key];
    if (share === undefined) return;
    event.preventDefault();
    const time =
      span[grip] + Math.sign(share) * Math.max(1000, wholeSeconds(Math.abs(share) * (whole.to - whole.from)));
    const [least, most] = grip === "from" ? [whole.from, span.to - 1000] : [span.from + 1000, whole.to];
    onChange({ ...span, [grip]: clamp(time, least, most) });
  }
  return (
    <div
      className="handle"
      data-grip={grip}
      style={{ left: `${percentOf(span[grip], whole)}%` }}
      role="slider"
      tabIndex={0}
      aria-label={grip === "from" ? "Start of the time range" : "End of the time range"}
      aria-valuemin={whole.from}
      aria-valuemax={whole.to}
      aria-valuenow={span[grip]}
      aria-valuetext={`${dateTime(span[grip])} UTC`}
      onKeyDown={press}
    />
  );
}

/** Chooses a span: drag a new one, its ends or all of it, or move an end with the arrow keys. */
export function Brush({ whole, span: chosen, onChange }: Props) {
  const [drag, setDrag] = useState<Drag | null>(null);
  const span = drag?.span ?? chosen;
  const length = whole.to - whole.from;
  const isAll = span.from <= whole.from && span.to >= whole.to;

  function timeAt({ currentTarget, clientX }: PointerEvent): number {
    const { left, width } = currentTarget.getBoundingClientRect();
    return wholeSeconds(whole.from + clamp((clientX - left) / width, 0, 1) * length);
  }

  function begin(event: PointerEvent) {
    if (event.button !== 0) return;
    const grip = event.target instanceof HTMLElement ? event.target.dataset.grip : undefined;
    const anchor = grip === "from" ? span.to : grip === "to" ? span.from : timeAt(event);
    event.currentTarget.setPointerCapture(event.pointerId);
    setDrag({ anchor, span, moves: grip === "span" ? span : undefined });
  }

  function move(event: PointerEvent) {
    if (!drag) return;
    const { anchor, moves } = drag;
    const time = timeAt(event);
    if (moves) {
      const shift = clamp(time - anchor, whole.from - moves.from, whole.to - moves.to);
      setDrag({ ...drag, span: { from: moves.from + shift, to: moves.to + shift } });
    } else if (time !== anchor) {
      setDrag({ ...drag, span: { from: Math.min(anchor, time), to: Math.max(anchor, time) } });
    }
  }

  function end() {
    if (drag && (span.from !== chosen.from || span.to !== chosen.to)) onChange(span);
    setDrag(null);
  }

  const handle = (grip: keyof Range) => <Handle grip={grip} whole={whole} span={span} onChange={onChange} />;
  const [left, right] = [percentOf(span.from, whole), percentOf(span.to, whole)];
  return (
    <div
      className="brush"
      onPointerDown={begin}
      onPointerMove={move}
      onPointerUp={end}
      onPointerCancel={() => setDrag(null)}
    >
      <div className="veil" style={{ left: 0, width: `${left}%` }} />
      <div className="veil" style={{ left: `${right}%`, right: 0 }} />
      {!isAll && <div className="window" data-grip="span" style={{ left: `${left}%`, width: `${right - left}%` }} />}
      {handle("from")}
      {handle("to")}
      {drag && !isAll && (
        <output>
          {dateTime(span.from)} – {dateTime(span.to)}
        </output>
      )}
    </div>
  );
}
