const [WIDTH, HEIGHT] = [96, 24];

/** A trend without axes. The figure beside it says the same in words. */
export function Sparkline({ values }: { values: (number | null)[] }) {
  const known = values.filter((value): value is number => value !== null);
  const top = Math.max(...known) || 1;
  const points = known
    .map((value, index) => `${(index * WIDTH) / (known.length - 1)},${HEIGHT - 1 - (value / top) * (HEIGHT - 3)}`)
    .join(" ");
  return (
    <svg className="sparkline" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      {known.length > 1 && <polygon points={`0,${HEIGHT} ${points} ${WIDTH},${HEIGHT}`} />}
      {known.length > 1 && <polyline points={points} />}
    </svg>
  );
}
