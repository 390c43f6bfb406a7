const circle = (x: number, y: number, r: number) =>
  `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;
const box = (x: number, y: number, w: number, h: number) =>
  `M${x + 1.5} ${y}h${w - 3}q1.5 0 1.5 1.5v${h - 3}q0 1.5-1.5 1.5h${3 - w}q-1.5 0-1.5-1.5v${3 - h}q0-1.5 1.5-1.5z`;

// On a grid of 16 by 16.
const PATHS = {
  overview: "M1.5 8.5h2.7L6 3.5l3.6 9.5 1.9-4.5h3",
  map: "M1.5 3c5 0 3.5 5 8.5 5M1.5 13c5 0 3.5-5 8.5-5M1.5 8h13",
  topics: "M2 3.5h7.5M12 3.5h2M2 8h3.5M8 8h6M2 12.5h6M10.5 12.5h1.5",
  schemas:
    "M5.5 2.5c-3.2 0 0 5.5-3.5 5.5 3.5 0 .3 5.5 3.5 5.5M10.5 2.5c3.2 0 0 5.5 3.5 5.5-3.5 0-.3 5.5-3.5 5.5M8 8h.1",
  groups: `${circle(6, 5.2, 2.4)}M1.5 13.5c.3-4.7 8.7-4.7 9 0M10.8 3c2.3.6 2.3 3.8 0 4.4M12.4 10c1.2.6 2 1.8 2.1 3.5`,
  transactions: "M2.5 5h11L11 2.5M13.5 11h-11L5 13.5",
  archive: `${box(1.5, 2.5, 13, 3.5)}M2.8 6v6q0 1.5 1.5 1.5h7.4q1.5 0 1.5-1.5V6M6.5 9h3`,
  letter: `${box(1.5, 3, 13, 10)}M2 4.5l6 4.3 6-4.3`,
  brokers: `${box(2, 2, 12, 5)}${box(2, 9, 12, 5)}M4.8 4.5h.1M4.8 11.5h.1`,
  key: `${circle(5, 11, 3)}M7.2 8.8L13.5 2.5M11.5 4.5l2 2`,
  screen: `${box(1.5, 2.5, 13, 8.5)}M5.5 13.8h5`,
  sun: `${circle(8, 8, 2.7)}M8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7`,
  moon: "M13.5 9.5A5.8 5.8 0 1 1 6.5 2.5a5 5 0 0 0 7 7z",
  menu: "M2 4h12M2 8h12M2 12h12",
  search: `${circle(7, 7, 4.5)}M10.4 10.4L14 14`,
  plus: "M8 3v10M3 8h10",
  close: "M4 4l8 8M12 4l-8 8",
  check: "M3 8.5l3.3 3.3L13 4.5",
  warning: "M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1",
  info: `${circle(8, 8, 6.3)}M8 7.5V11M8 5v.1`,
  copy: `${box(5.5, 5.5, 8.5, 8.5)}M2 10V3.5Q2 2 3.5 2H10`,
  download: "M8 2v8.5M4.5 7L8 10.5 11.5 7M2.5 13.5h11",
  send: "M14 2L9.5 14 7 9 2 6.5zM14 2L7 9",
  play: "M4.5 2.8v10.4L13 8z",
  pause: "M5.5 3v10M10.5 3v10",
  replay: "M2.5 8a5.5 5.5 0 1 0 1.8-4.1L2.5 5.7M2.5 2.5v3.2h3.2",
  trash: "M2.5 4h11M6 4V2.2h4V4M4 4l.6 9.8h6.8L12 4",
  left: "M10 3.5L5.5 8l4.5 4.5",
  right: "M6 3.5L10.5 8 6 12.5",
  up: "M8 13V3M4.5 6.5L8 3l3.5 3.5",
  down: "M8 3v10M4.5 9.5L8 13l3.5-3.5",
};

export type IconName = keyof typeof PATHS;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg className="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
