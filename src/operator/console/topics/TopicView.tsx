import { pathOf, withQuery } from "../api/client";
import { useRates } from "../api/rates";
import { useResource } from "../api/resource";
import { PartitionPage } from "../api/schema";
import { href } from "../app/route";
import { TablePanel } from "../archive/TablePanel";
import { TimelinePanel } from "../archive/TimelinePanel";
import { ChangeButton } from "../change/ChangeButton";
import { ProduceDialog } from "../records/ProduceDialog";
import { RecordsPanel } from "../records/RecordsPanel";
import { SettingsPanel } from "../settings/SettingsPanel";
import { bytes, compact, perSecond, plural } from "../text/format";
import { Badge } from "../ui/Badge";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { Tabs, View } from "../ui/View";
import { ClientsPanel } from "./ClientsPanel";
import { DeleteTopic } from "./dialogs";
import { PartitionsPanel } from "./PartitionsPanel";
import { countersOf, TopicState } from "./topic";

const TABS = ["records", "clients", "partitions", "settings", "timeline", "table"];

function summaryOf({ topic: { partitions, replicas, activity }, is_compacted }: PartitionPage, rate?: number): string {
  const parts = [plural(partitions, "partition"), `replication factor ${replicas}`];
  if (activity) {
    // It is the number of offsets, and compaction leaves gaps between them.
    const records = `${compact(activity.records)} ${activity.records === 1 ? "record" : "records"}`;
    parts.push(is_compacted ? `at most ${records}` : records, bytes(activity.size_bytes));
  }
  if (rate) parts.push(`${perSecond(rate)} in`);
  return parts.join(" · ");
}

export function TopicView({ topic, tab = "records" }: { topic: string; tab?: string }) {
  const { data, error } = useResource<PartitionPage>(withQuery(pathOf("topics", topic, "/partitions"), { limit: 1 }));
  const rate = useRates(data?.topic, countersOf)(`records:${topic}`).at(-1);
  // A table outlives its topic.
  if (error?.status === 404 && tab === "table") {
    return (
      <View title={topic} parent="topics" summary="This topic does not exist.">
        <TablePanel topic={topic} />
      </View>
    );
  }
  if (error?.status === 404) {
    return (
      <View title={topic} parent="topics">
        <Empty icon="topics" title="This topic does not exist">
          The topic may have been deleted. <a href={href(["archive", topic])}>Look for it in the archive</a>.
        </Empty>
      </View>
    );
  }
  const actions = (
    <>
      {!data?.is_copy && (
        <ChangeButton kind="primary" icon="send" onClick={() => openDialog(<ProduceDialog topic={topic} />)}>
          Produce
        </ChangeButton>
      )}
      <ChangeButton kind="quiet" icon="trash" onClick={() => openDialog(<DeleteTopic topic={topic} />)}>
        Delete
      </ChangeButton>
    </>
  );
  return (
    <View
      title={topic}
      parent="topics"
      badge={
        data &&
        !error && (
          <>
            <TopicState topic={data.topic} />
            {data.is_copy && <Badge tone="info">Read-only copy</Badge>}
            {data.is_compacted && <Badge>Compacted</Badge>}
          </>
        )
      }
      summary={data ? summaryOf(data, rate) : "\u00a0"}
      actions={actions}
    >
      <Tabs base={["topics", topic]} tabs={TABS} current={tab} />
      {tab === "records" && <RecordsPanel topic={topic} />}
      {tab === "clients" && <ClientsPanel topic={topic} />}
      {tab === "partitions" && <PartitionsPanel topic={topic} />}
      {tab === "settings" && (
        <SettingsPanel path={pathOf("topics", topic, "/settings")} owner={topic} ownSource="DYNAMIC_TOPIC_CONFIG" />
      )}
      {tab === "timeline" && <TimelinePanel topic={topic} />}
      {tab === "table" && <TablePanel topic={topic} />}
    </View>
  );
}
