// All times are in UTC, like those of the command line.
import { Int } from "../api/json";
import { UNKNOWN } from "./format";

const YEAR_10000 = 253_402_300_800_000;

/** 2026-12-26 09:00:30.500. A producer can set any timestamp, so what is no date stays a number. */
export function preciseTime(ms: Int | null): string {
  if (ms === null || ms === -1) return UNKNOWN;
  if (typeof ms === "string" || ms < 0 || ms >= YEAR_10000) return String(ms);
  return new Date(ms).toISOString().replace("T", " ").slice(0, -1);
}

export const dateTime = (ms: Int | null) => preciseTime(ms).replace(/\.\d+$/, "");
export const timeOfDay = (ms: number) => dateTime(Math.round(ms)).slice(11);

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const UNITS: Record<string, number> = { ms: 1, s: 1000, m: MINUTE, h: HOUR, d: DAY, w: 7 * DAY };

/** The same time in the browser's zone. Null if that is UTC, or if it is no date. */
export function localTime(ms: Int): string | null {
  if (typeof ms === "string" || ms < DAY || ms >= YEAR_10000 - DAY) return null;
  const shift = new Date(ms).getTimezoneOffset() * MINUTE;
  return shift === 0 ? null : dateTime(ms - shift);
}

/** Reads the common forms of a time, to draw it. The broker reads the text itself, and knows more forms. */
export function parseTime(typed: string, now: number): number | null {
  const text = typed.trim();
  if (text === "now") return now;
  if (text === "today" || text === "yesterday") return now - (now % DAY) - (text === "today" ? 0 : DAY);
  if (/^\d{13}$/.test(text)) return Number(text);
  if (/^\d{9,10}$/.test(text)) return Number(text) * 1000;
  if (/^-(\d+(ms|[smhdw]))+$|^(\d+(ms|[smhdw]))+ ago$/.test(text)) {
    const parts = [...text.matchAll(/(\d+)(ms|[smhdw])/g)];
    return parts.reduce((time, [, count, unit = ""]) => time - Number(count) * (UNITS[unit] ?? 0), now);
  }
  const [, day, time = "00:00", zone = "Z"] = /^(\d{4}-\d\d-\d\d)(?:[ T]([\d:.]+))? ?(Z|[+-][\d:]+)?$/.exec(text) ?? [];
  const ms = day ? Date.parse(`${day}T${time}${zone}`) : NaN;
  return Number.isNaN(ms) ? null : ms;
}

const STEPS = [
  ...[1, 2, 5, 10, 15, 30].map((count) => count * 1000),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * MINUTE),
  ...[1, 2, 3, 6, 12].map((count) => count * HOUR),
  ...[1, 2, 7, 14, 30, 90].map((count) => count * DAY),
];

/** Round times between `from` and `to` for an axis, `most` of them at most. */
export function timeTicks(from: number, to: number, most: number): { value: number; label: string }[] {
  const least = (to - from) / Math.max(1, most);
  const step = STEPS.find((one) => one >= least) ?? Math.ceil(least / (365 * DAY)) * 365 * DAY;
  const ticks = [];
  for (let value = Math.ceil(from / step) * step; value <= to; value += step) {
    const text = dateTime(value);
    const isDay = step >= DAY || (step >= HOUR && value % DAY === 0);
    ticks.push({ value, label: isDay ? text.slice(0, 10) : text.slice(11, step < MINUTE ? 19 : 16) });
  }
  return ticks;
}
