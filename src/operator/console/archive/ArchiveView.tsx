import { useResource } from "../api/resource";
import { ArchivedTopic } from "../api/schema";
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
import { TimelinePanel } from "./TimelinePanel";

const linkTo = (topic: string) => <NameLink to={href(["archive", topic])}>{topic}</NameLink>;

const COLUMNS: Column<ArchivedTopic>[] = [
  { title: "Topic", sort: "topic", by: ({ topic }) => topic, cell: ({ topic }) => linkTo(topic) },
  { title: "Partitions", look: "number minor", cell: ({ partitions }) => integer(partitions) },
  {
    title: "Waiting records",
    look: "number minor",
    sort: "lag",
    by: ({ lag }) => lag,
    cell: ({ lag }) => integer(lag),
  },
  {
    title: "Waiting bytes",
    look: "number",
    sort: "bytes",
    by: (one) => one.lag_bytes,
    cell: (one) => bytes(one.lag_bytes),
  },
  {
    title: "Behind",
    look: "number",
    sort: "seconds",
    by: (one) => one.lag_seconds,
    cell: (one) => seconds(one.lag_seconds),
  },
  {
    title: "Hourly files until (UTC)",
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
      title="Also in the store"
      detail="Deleted, or no longer archived"
      of={useResource<string[]>("v1/archive/topics", 60_000)}
      tools={<SearchBox label="Search the store" listing={listing} />}
    >
      {(names) => (
        <LocalTable
          label="Other topics in the store"
          listing={listing}
          rows={names.filter((name) => !archived.has(name))}
          textOf={String}
          columns={[{ title: "Topic", cell: linkTo }]}
          empty={
            <p className="nothing">
              The store has no other topics. A deleted topic stays here, so that you can restore it.
            </p>
          }
        />
      )}
    </Panel>
  );
}

export function ArchiveView() {
  const { status, lacksStore } = useArchive();
  const listing = useListing();
  const { topics = [], faults = [] } = status.data ?? {};
  const summary = "Records in an object store, beyond the retention and the loss of a cluster.";
  if (lacksStore) {
    return (
      <View title="Archive" summary={summary}>
        <div className="card">
          <Empty
            icon="archive"
            title="This cluster has no archive"
            command="tributary.archive: {topics: ['.*'], s3: {bucket: my-backup}}"
          >
            Give the brokers a bucket in S3, Azure or Google Cloud Storage, and you can replay or restore any hour of
            any topic. Add this to their file:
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
      Choose the topics by regular expressions.
    </Empty>
  );
  return (
    <View title="Archive" summary={summary}>
      {topics.length > 0 && (
        <Stats>
          <Stat label="Archived topics" value={integer(topics.length)} />
          <Stat label="Waiting for upload" value={bytes(sum(topics, (one) => one.lag_bytes))} />
          <Stat label="Furthest behind" value={seconds(largest(topics, (one) => one.lag_seconds))} />
          <Stat label="Faults" value={integer(faults.length)} tone={faults.length > 0 ? "bad" : undefined} />
        </Stats>
      )}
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
              title="The archive is held up"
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
      {status.data && <FormerTopics current={topics} />}
    </View>
  );
}

export function ArchivedTopicView({ topic }: { topic: string }) {
  return (
    <View
      title={topic}
      parent="archive"
      summary="Choose a span and a filter, count the records, then replay or restore them."
    >
      <TimelinePanel topic={topic} />
    </View>
  );
}
