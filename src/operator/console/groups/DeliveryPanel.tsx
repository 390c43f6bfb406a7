// The locks, delivery counts and dead-letter topic of a share group.
import { pathOf } from "../api/client";
import { Resource, useResource } from "../api/resource";
import { DescribedSetting, Group, GroupOffset, RecordsInFlight } from "../api/schema";
import { href } from "../app/route";
import { integer, largest, milliseconds, sum, UNKNOWN } from "../text/format";
import { Text } from "../text/Text";
import { Panel } from "../ui/Panel";
import { Stat, Stats } from "../ui/Stats";
import { Column } from "../ui/Table";

export type InFlight = Resource<RecordsInFlight[]>;

export const useInFlight = (group: string, isShare: boolean): InFlight =>
  useResource(isShare ? pathOf("groups", group, "/in-flight") : null, 3000);

const isWhole = ({ data, error, failures }: InFlight) => data !== undefined && !error && !failures?.length;

/** A leader reports only the partitions that members use. The others have no locks, but unknown delivery counts. */
export function inFlightColumns(inFlight: InFlight): Column<GroupOffset>[] {
  const rows = new Map(
    (inFlight.error ? [] : (inFlight.data ?? [])).map((one) => [`${one.topic}-${one.partition}`, one]),
  );
  const rowOf = ({ topic, partition }: GroupOffset) => rows.get(`${topic}-${partition}`);
  const lockedOf = (one: GroupOffset) =>
    rowOf(one)?.locked ?? (isWhole(inFlight) && one.end_offset !== null ? 0 : null);
  function deliveries(one: GroupOffset) {
    const { max_delivery_count: count, max_delivery_offset: offset = null } = rowOf(one) ?? {};
    if (offset === null) return integer(count);
    const query = { partitions: one.partition, offset, order: "oldest", record: `${one.partition}-${offset}` };
    return (
      <a href={href(["topics", one.topic, "records"], query)} title="Show the record with this delivery count">
        {integer(count)} (offset {integer(offset)})
      </a>
    );
  }
  return [
    { title: "Locked", look: "number", sort: "locked", by: lockedOf, cell: (one) => integer(lockedOf(one)) },
    {
      title: "Highest delivery count",
      look: "number minor",
      sort: "deliveries",
      by: (one) => rowOf(one)?.max_delivery_count ?? null,
      cell: deliveries,
    },
  ];
}

export function DeliveryPanel({ group, inFlight }: { group: Group; inFlight: InFlight }) {
  const settings = useResource<DescribedSetting[]>(pathOf("groups", group.group, "/settings"), 15_000).data;
  const valueOf = (name: string) => settings?.find((setting) => setting.name === name)?.value ?? "";
  const numberOf = (name: string) => (valueOf(name) ? Number(valueOf(name)) : null);
  const [limit, topic] = [numberOf("share.delivery.count.limit"), valueOf("errors.deadletterqueue.topic.name")];
  const rows = inFlight.data ?? [];
  const areLocksKnown = isWhole(inFlight) && group.offsets.every(({ end_offset }) => end_offset !== null);
  const isAllKnown = areLocksKnown && rows.length > 0 && rows.length >= group.offsets.length;
  const most = isAllKnown ? largest(rows, (one) => one.max_delivery_count) : null;
  const blocked = isAllKnown ? sum(rows, (one) => one.awaiting_dead_letter) : null;
  const link = topic && (
    <a className="button" href={href(["dead-letters", topic])}>
      Dead-letter records
    </a>
  );
  return (
    <Panel title="Records in flight" of={inFlight} tools={link}>
      {() => (
        <>
          <Stats>
            <Stat label="Locked by members" value={integer(areLocksKnown ? sum(rows, (one) => one.locked) : null)} />
            <Stat
              label="Awaiting redelivery"
              value={integer(isAllKnown ? sum(rows, (one) => one.awaiting_redelivery) : null)}
            />
            <Stat
              label="Highest delivery count"
              value={most === null ? UNKNOWN : `${most}${limit ? ` of ${limit}` : ""}`}
              tone={most !== null && most > 1 ? "warn" : undefined}
            />
            <Stat label="Awaiting dead-letter write" value={integer(blocked)} tone={blocked ? "warn" : undefined} />
          </Stats>
          <p className="footnote">
            {settings && (
              <Text>{`A lock expires after ${milliseconds(numberOf("share.record.lock.duration.ms"))}. A record that is rejected, or not acknowledged after ${integer(limit)} deliveries, is ${topic ? `written to the dead-letter topic ${topic}` : "skipped, because the group has no dead-letter topic"}.`}</Text>
            )}
            {areLocksKnown &&
              !isAllKnown &&
              " Delivery counts are known only for partitions that a member is consuming."}
          </p>
        </>
      )}
    </Panel>
  );
}
