import { Counter } from "../api/rates";
import { integer } from "../text/format";
import { Status } from "../ui/Badge";

export interface Topic {
  name: string;
  internal: boolean;
  partitions: number;
  replicas: number;
  under_replicated: number;
  leaderless: number;
  activity?: null | {
    time: number;
    size_bytes: number;
    records: number;
    records_in_total: number;
    bytes_in_total: number;
    bytes_out_total: number;
  };
}

/** Their keys are "records:NAME", "in:NAME" and "out:NAME". */
export function countersOf({ name, activity }: Topic): Counter[] {
  if (!activity) return [];
  const { time, records_in_total, bytes_in_total, bytes_out_total } = activity;
  return [
    { key: `records:${name}`, time, total: Number(records_in_total) },
    { key: `in:${name}`, time, total: Number(bytes_in_total) },
    { key: `out:${name}`, time, total: Number(bytes_out_total) },
  ];
}

export function TopicState({ topic: { leaderless, under_replicated } }: { topic: Topic }) {
  if (leaderless > 0) return <Status tone="bad">{integer(leaderless)} leaderless</Status>;
  if (under_replicated > 0) return <Status tone="warn">{integer(under_replicated)} under-replicated</Status>;
  return <Status tone="good">In sync</Status>;
}
