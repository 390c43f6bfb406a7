import { Int } from "../api/json";
import { sum, words } from "../text/format";
import { Status, Tone } from "../ui/Badge";

/** The last result of `tributary platform verify`. */
export interface Audit {
  time_ms: Int;
  from_ms: Int | null;
  to_ms: Int | null;
  deep: boolean;
  missing: Int;
  doubled: Int;
  unchecked: Int;
}

export interface Link {
  audit: Audit | null;
  name: string;
  state: string;
  reason: string | null;
  source: string[];
  is_replay: boolean;
  partitions: number;
  failed: number;
  stalled: number;
  lag: Int | null;
  lag_seconds: number | null;
  position: Int | null;
  late_topics: string[];
}

export interface LinkPartition {
  topic: string;
  partition: number;
  flow: string;
  source_topic: string;
  source_partition: number;
  state: string;
  reason: string | null;
  is_promoting: boolean;
  position: Int | null;
  lag: Int | null;
  lag_seconds: number | null;
}

export interface Flow {
  name?: string;
  topics?: string | string[];
  mode?: string;
  into?: string;
  filter?: string;
  replay?: { offsets: unknown[]; into_partitions?: number; by_headers?: boolean; otherwise_by?: string };
}

export interface DescribedLink extends Omit<Link, "partitions"> {
  definition: { flows?: Flow[] } | null;
  partitions: LinkPartition[];
  refused_topics: { topic: string; reason: string }[];
}

/** Replays and restores copy within this cluster, so the map does not draw them. */
export const isLocal = ({ name, is_replay }: Pick<Link, "name" | "is_replay">) => is_replay || name.startsWith("@");

/** A broker that does not answer may have partitions that are not done, so this counts those of a replay. */
export function isDone({ definition, partitions }: DescribedLink): boolean {
  if (partitions.length === 0 || partitions.some(({ state }) => state !== "done")) return false;
  const replay = definition?.flows?.[0]?.replay;
  if (!replay) return true;
  const spreads = replay.by_headers || (replay.otherwise_by ?? "source") !== "source";
  const pairs = new Set(partitions.map((one) => `${one.source_partition} ${one.partition}`));
  return pairs.size >= replay.offsets.length * (spreads ? (replay.into_partitions ?? 1) : 1);
}

/** Null if it is unknown for one of the partitions. */
export function lagOf(partitions: LinkPartition[]): number | null {
  const copied = partitions.filter(({ state }) => state !== "promoted");
  return copied.length === 0 || copied.some(({ lag }) => lag === null) ? null : sum(copied, ({ lag }) => lag);
}

const TONES: Record<string, Tone> = {
  running: "good",
  copying: "good",
  mirroring: "good",
  gathering: "good",
  done: "good",
  degraded: "warn",
  stalled: "warn",
  stopped: "warn",
  unreachable: "bad",
  refused: "bad",
  held: "bad",
  failed: "bad",
  paused: "plain",
  deleted: "plain",
};

export const toneOf = (state: string) => TONES[state] ?? "info";

export const LinkState = ({ state }: { state: string }) => <Status tone={toneOf(state)}>{words(state)}</Status>;
