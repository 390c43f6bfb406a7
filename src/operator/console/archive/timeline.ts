import { Span, Timeline } from "../api/schema";

export const KINDS: Record<Span["kind"], string> = {
  archived: "In the archive",
  disk: "On disk",
  waiting: "Pending upload",
  gap: "Gap",
};

export interface Range {
  from: number;
  to: number;
}

/** The whole seconds that contain all records. */
export function rangeOf({ from_time, to_time }: Timeline): Range | null {
  if (from_time === null || to_time === null) return null;
  return { from: Math.floor(Number(from_time) / 1000) * 1000, to: Math.floor(Number(to_time) / 1000) * 1000 + 1000 };
}

export const clamp = (value: number, least: number, most: number) => Math.min(most, Math.max(least, value));
