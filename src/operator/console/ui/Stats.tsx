import { ReactNode } from "react";
import { Sparkline } from "../charts/Sparkline";
import { Tone } from "./Badge";

export const Stats = ({ children }: { children: ReactNode }) => <dl className="stats">{children}</dl>;

interface Props {
  label: string;
  value: string;
  tone?: Tone;
  trend?: (number | null)[];
}

export function Stat({ label, value, tone, trend }: Props) {
  const [, figure = value, unit] = /^([\d.,]+[kMBT]?)([ /].*)$/.exec(value) ?? [];
  return (
    <div>
      <dt>{label}</dt>
      <dd>
        <span className={tone && `toned tone-${tone}`}>
          {figure}
          {unit && <small>{unit}</small>}
        </span>
        {trend && <Sparkline values={trend} />}
      </dd>
    </div>
  );
}

/** `share` is between 0 and 1. */
export function Meter({
  share,
  label,
  tone = "info",
  role = "meter",
}: {
  share: number;
  label: string;
  tone?: Tone;
  role?: "meter" | "progressbar";
}) {
  const percent = Math.min(100, Math.max(0, share * 100 || 0));
  return (
    <span className={`meter tone-${tone}`} role={role} aria-label={label} aria-valuenow={Math.round(percent)}>
      <i style={{ width: `${percent}%` }} />
    </span>
  );
}
