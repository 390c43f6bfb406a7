import { Int } from "../api/json";

export const UNKNOWN = "–";

type Maybe<T> = T | null | undefined;

const orUnknown =
  <T>(format: (value: T) => string) =>
  (value: Maybe<T>) =>
    value === null || value === undefined ? UNKNOWN : format(value);

/** Three significant digits at most, and none after the point that are zero. */
const short = (value: number) => String(value >= 100 ? Math.round(value) : Number(value.toFixed(value >= 10 ? 1 : 2)));

function scaled(value: number, units: string[]): string {
  let step = 0;
  while (value / 1000 ** step >= 999.5 && step < units.length - 1) step++;
  return short(value / 1000 ** step) + (units[step] ?? "");
}

export const integer = orUnknown((value: Int) => String(value).replace(/\B(?=(\d{3})+$)/g, ","));
export const compact = orUnknown((value: Int) => scaled(Number(value), ["", "k", "M", "B", "T"]));
export const bytes = orUnknown((value: Int) => scaled(Number(value), [" B", " kB", " MB", " GB", " TB", " PB"]));
export const perSecond = orUnknown((value: number) => `${compact(value)}/s`);
export const bytesPerSecond = orUnknown((value: number) => `${bytes(Math.round(value))}/s`);

export const milliseconds = orUnknown((ms: number) => {
  if (ms < 999.5) return `${short(ms)} ms`;
  if (ms < 120_000) return `${Number((ms / 1000).toFixed(ms < 10_000 ? 1 : 0))} s`;
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
  if (ms < 172_800_000) return `${Number((ms / 3_600_000).toFixed(1))} h`;
  return `${Number((ms / 86_400_000).toFixed(1))} d`;
});
export const seconds = orUnknown((value: number) => (value === 0 ? "0 s" : milliseconds(Math.round(value * 1000))));

export const plural = (count: Int, noun: string) => `${integer(count)} ${noun}${count === 1 ? "" : "s"}`;

/** `end` is exclusive in the API, and inclusive in the text. */
export function offsetRange(start: Int, end: Int): string {
  const last = String(BigInt(end) - BigInt(1));
  return last === String(start) ? `offset ${integer(start)}` : `offsets ${integer(start)} to ${integer(last)}`;
}

export const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

/** The broker's messages begin in lower case. A name with punctuation in or after it, such as retention.ms, keeps its case. */
export const sentence = (text: string) => text.replace(/^[a-z]+ /, capital);

/** UNDER-MIN-ISR and producer_id become "Under min ISR" and "Producer ID". */
export const words = (name: string) =>
  capital(name.toLowerCase().replace(/[_-]/g, " ")).replace(/\b(id|isr)\b/gi, (word) => word.toUpperCase());

/** Offsets are shown as 1,201, and people paste them. */
export const withoutCommas = (text: string) => text.trim().replace(/,(?=\d{3}(,|$))/g, "");

export const splitList = (text: string) => text.split(/[\s,]+/).filter(Boolean);

export const sum = <T>(items: T[], valueOf: (item: T) => Maybe<Int>) =>
  items.reduce((total, item) => total + Number(valueOf(item) ?? 0), 0);

/** Null unless every item has a value, so that a part is not taken for the whole. */
export const exactSum = <T>(items: T[], valueOf: (item: T) => Maybe<Int>) =>
  items.some((item) => (valueOf(item) ?? null) === null) ? null : sum(items, valueOf);

/** Null if no item has a value. */
export function largest<T>(items: T[], valueOf: (item: T) => Maybe<Int>): number | null {
  return items.reduce<number | null>((most, item) => {
    const value = valueOf(item);
    return value === null || value === undefined ? most : Math.max(most ?? -Infinity, Number(value));
  }, null);
}
