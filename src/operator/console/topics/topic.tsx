import { Counter } from "../api/rates";
import { useResource } from "../api/resource";
import { LinkRow, TopicRow } from "../api/schema";
import { integer } from "../text/format";
import { Status } from "../ui/Badge";

/** Their keys are "records:NAME", "in:NAME" and "out:NAME". */
export function countersOf({ name, activity }: TopicRow): Counter[] {
  if (!activity) return [];
  const { time, records_in_total, bytes_in_total, bytes_out_total } = activity;
  return [
    { key: `records:${name}`, time, total: Number(records_in_total) },
    { key: `in:${name}`, time, total: Number(bytes_in_total) },
    { key: `out:${name}`, time, total: Number(bytes_out_total) },
  ];
}

/** The replicas of a mirror agree with each other also while its link is cut. */
export function InSync({ topic }: { topic: string }) {
  const { data: links = [] } = useResource<LinkRow[]>("v1/links");
  return links.some(({ late_topics }) => late_topics.includes(topic)) ? (
    <Status tone="warn">Lagging behind source</Status>
  ) : (
    <Status tone="good">In sync</Status>
  );
}

export function TopicState({ topic: { name, leaderless, under_replicated } }: { topic: TopicRow }) {
  if (leaderless > 0) return <Status tone="bad">{integer(leaderless)} leaderless</Status>;
  if (under_replicated > 0) return <Status tone="warn">{integer(under_replicated)} under-replicated</Status>;
  return <InSync topic={name} />;
}
