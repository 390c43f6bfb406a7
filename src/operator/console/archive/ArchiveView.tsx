import { Resource, useResource } from "../api/resource";
import { Archive, ArchivedTopic } from "../api/schema";
import { href } from "../app/route";
import { bytes, integer, largest, seconds, sentence, sum, UNKNOWN } from "../text/format";
import { dateTime } from "../text/time";
import { Empty } from "../ui/Empty";
import { LocalTable, SearchBox, useListing } from "../ui/lists";
import { Notices } from "../ui/Notice";
import { Panel } from "../ui/Panel";
import { Stat, Stats } from "../ui/Stats";
import { Column } from "../ui/Table";
import { NameLink, View } from "../ui/View";
import { useArchive } from "./status";
import { TablesPanel } from "./TablesPanel";
import { TimelinePanel } from "./TimelinePanel";

const linkTo = (topic: string) => <NameLink to={href(["archive", topic])}>{topic}</NameLink>;

const COLUMNS: Column<ArchivedTopic>[] = [
  { title: "Topic", sort: "topic", by: ({ topic }) => topic, cell: ({ topic }) => linkTo(topic) },
  { title: "Partitions", look: "number minor", cell: ({ partitions }) => integer(partitions) },
  {
    title: "Pending records",
    look: "number minor",
    sort: "lag",
    by: ({ lag }) => lag,
    cell: ({ lag }) => integer(lag),
  },
  {
    title: "Pending bytes",
    look: "number",
    sort: "bytes",
    by: (one) => one.lag_bytes,
    cell: (one) => bytes(one.lag === null ? null : one.lag_bytes),
  },
  {
    title: "Archive lag",
    look: "number",
    sort: "seconds",
    by: (one) => one.lag_seconds,
    cell: (one) => seconds(one.lag === null ? null : one.lag_seconds),
  },
  {
    title: "Hourly files complete to (UTC)",
    look: "number minor",
    cell: ({ hourly_files_until: until }) => (until ? dateTime(Date.parse(until)) : UNKNOWN),
  },
];

/** Topics that the store has, and that no broker archives any more. */
function FormerTopics({ current }: { current: ArchivedTopic[] }) {
  const listing = useListing("former-");
  const archived = new Set(current.map(({ topic }) => topic));
  return (
    <Panel
      title="Other topics in the archive"
      detail="Deleted, or no longer archived"
      of={useResource<string[]>("v1/archive/topics", 60_000)}
      tools={<SearchBox label="Search the archive" listing={listing} />}
    >
      {(names) => (
        <LocalTable
          label="Other topics in the archive"
          listing={listing}
          rows={names.filter((name) => !archived.has(name))}
          textOf={String}
          columns={[{ title: "Topic", cell: linkTo }]}
          empty={
            <p className="nothing">
              The archive has no other topics. A deleted topic is listed here so that you can restore it.
            </p>
          }
        />
      )}
    </Panel>
  );
}

function Figures({ status }: { status: Resource<Archive> }) {
  const { topics = [], faults = [] } = status.data ?? {};
  // A broker that does not respond may have a backlog or an error of its own.
  const isKnown = !status.error && (status.failures?.length ?? 0) <= faults.length;
  const isLagKnown = isKnown && topics.every(({ lag }) => lag !== null);
  return (
    <Stats>
      <Stat label="Archived topics" value={integer(topics.length)} />
      <Stat label="Pending upload" value={bytes(isLagKnown ? sum(topics, (one) => one.lag_bytes) : null)} />
      <Stat label="Maximum lag" value={seconds(isLagKnown ? largest(topics, (one) => one.lag_seconds) : null)} />
      <Stat
        label="Errors"
        value={integer(isKnown || faults.length > 0 ? faults.length : null)}
        tone={faults.length > 0 ? "bad" : undefined}
      />
    </Stats>
  );
}

export function ArchiveView() {
  const { status, lacksStore } = useArchive();
  const listing = useListing();
  const { topics = [], faults = [] } = status.data ?? {};
  const summary =
    "The archive keeps copies of records in an object store, where they outlive retention and the loss of the cluster.";
  if (lacksStore) {
    return (
      <View title="Archive" summary={summary}>
        <div className="card">
          <Empty
            icon="archive"
            title="This cluster has no archive"
            command="tributary.archive: {topics: ['.*'], s3: {bucket: my-backup}}"
          >
            With a bucket in S3, Azure or Google Cloud Storage, you can replay or restore any time range of an archived
            topic. Add this setting to the configuration file of each broker:
          </Empty>
        </div>
      </View>
    );
  }
  const empty = (
    <Empty
      icon="archive"
      title="No topic is archived"
      command="tributary config set --broker-defaults tributary.archive.topics='orders.*'"
    >
      Select the topics to archive with regular expressions:
    </Empty>
  );
  return (
    <View title="Archive" summary={summary}>
      {topics.length > 0 && <Figures status={status} />}
      <Panel
        title="Archived topics"
        of={status}
        showsFailures={faults.length > 0}
        tools={<SearchBox label="Search topics" listing={listing} />}
      >
        {() => (
          <>
            <Notices
              tone="bad"
              title="Archiving is blocked"
              lines={faults.map(({ broker, reason }) =>
                broker < 0 ? sentence(reason) : `Broker ${broker}: ${reason}`,
              )}
            />
            <LocalTable
              label="Archived topics"
              listing={listing}
              rows={topics}
              columns={COLUMNS}
              textOf={({ topic }) => topic}
              empty={empty}
            />
          </>
        )}
      </Panel>
      {status.data && <TablesPanel />}
      {status.data && <FormerTopics current={topics} />}
    </View>
  );
}

export function ArchivedTopicView({ topic }: { topic: string }) {
  return (
    <View
      title={topic}
      parent="archive"
      summary="Select a time range and a filter, then count, replay or restore the records."
    >
      <TimelinePanel topic={topic} />
    </View>
  );
}
