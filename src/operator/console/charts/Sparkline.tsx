import { useId } from "react";

const [WIDTH, HEIGHT] = [96, 24];

/** A trend without axes. The figure beside it says the same in words. */
export function Sparkline({ values }: { values: (number | null)[] }) {
  const id = useId();
  const known = values.filter((value): value is number => value !== null);
  const top = Math.max(...known);
  const points = known
    .map((value, index) => `${(index * WIDTH) / (known.length - 1)},${HEIGHT - 1 - (value / top) * (HEIGHT - 5)}`)
    .join(" ");
  return (
    <svg className="sparkline" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      {known.length > 1 && top > 0 && (
        <>
          <linearGradient id={id} x2="0" y2="1">
            <stop offset="0" stopOpacity="0.24" />
            <stop offset="1" stopOpacity="0" />
          </linearGradient>
          <polygon points={`0,${HEIGHT} ${points} ${WIDTH},${HEIGHT}`} fill={`url(#${id})`} />
          <polyline points={points} />
        </>
      )}
    </svg>
  );
}
