import { pathOf } from "../api/client";
import { Resource, useResource } from "../api/resource";
import { Group, GroupOffset, Lag, LagPoint, Member } from "../api/schema";
import { href } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { LineChart, Series } from "../charts/LineChart";
import { SettingsPanel } from "../settings/SettingsPanel";
import { compact, integer, largest, plural, seconds, UNKNOWN } from "../text/format";
import { Text } from "../text/Text";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { LocalTable, SearchBox, useListing } from "../ui/lists";
import { Notice } from "../ui/Notice";
import { Panel } from "../ui/Panel";
import { Meter } from "../ui/Stats";
import { Column } from "../ui/Table";
import { Tabs, TopicLink, View } from "../ui/View";
import { DeleteGroup, DeleteOffsets, ResetOffsets } from "./dialogs";
import { DeletedUnread, GroupState } from "./group";
import { ReasonNotice } from "./reason";
import { ShareTerms } from "./ShareTerms";

const RECORDS: Series<LagPoint>[] = [{ label: "Now", color: "accent", valueOf: ({ lag }) => lag }];
const SECONDS: Series<LagPoint>[] = [{ label: "Now", color: "violet", valueOf: ({ lag_seconds }) => lag_seconds }];
const NO_SAMPLES = "The chart begins when the group has partitions, and their lag is known.";

const isShareGroup = (group?: Group) => group?.type === "share";

/** In a share group, several members read a partition. */
function readersColumn(group: Group): Column<GroupOffset> {
  if (!isShareGroup(group)) {
    const clients = new Map(group.members.map(({ member_id, client_id }) => [member_id, client_id]));
    return { title: "Client", look: "minor", cell: ({ member_id }) => clients.get(member_id ?? "") ?? UNKNOWN };
  }
  const assigned = group.members.flatMap(({ assignment }) => assignment);
  return {
    title: "Members",
    look: "number minor",
    cell: ({ topic, partition }) =>
      assigned.filter((one) => one.topic === topic && one.partitions.includes(partition)).length,
  };
}

function offsetColumns(group: Group): Column<GroupOffset>[] {
  const most = largest(group.offsets, ({ lag }) => lag) ?? 0;
  return [
    { title: "Topic", sort: "topic", by: ({ topic }) => topic, cell: ({ topic }) => <TopicLink topic={topic} /> },
    { title: "Partition", look: "number", cell: ({ partition }) => partition },
    {
      title: isShareGroup(group) ? "Start offset" : "Committed",
      look: "number minor",
      cell: ({ committed_offset }) => integer(committed_offset),
    },
    { title: "End", look: "number minor", cell: ({ end_offset }) => integer(end_offset) },
    {
      title: "Lag",
      look: "number",
      sort: "lag",
      by: ({ lag }) => lag,
      cell: ({ lag, deleted_unread, error }) =>
        error ?? (
          <div className="trend">
            <DeletedUnread offsets={deleted_unread} />
            <Meter label="Share of the largest lag" share={Number(lag) / most} />
            <span>{integer(lag)}</span>
          </div>
        ),
    },
    readersColumn(group),
  ];
}

const MOST_NAMED = 12;

function assignmentOf({ assignment }: Member): string {
  const parts = assignment
    .slice(0, MOST_NAMED)
    .map(
      ({ topic, partitions }) =>
        `${topic}: ${partitions.length > MOST_NAMED ? plural(partitions.length, "partition") : partitions.join(", ")}`,
    );
  if (assignment.length > MOST_NAMED) parts.push(`${assignment.length - MOST_NAMED} more topics`);
  return parts.join("; ") || UNKNOWN;
}

const MEMBER_COLUMNS: Column<Member>[] = [
  { title: "Client", sort: "client", by: ({ client_id }) => client_id, cell: ({ client_id }) => client_id },
  { title: "Host", look: "mono", sort: "host", by: ({ host }) => host, cell: ({ host }) => host },
  { title: "Member", look: "mono minor", cell: ({ member_id, instance_id }) => instance_id ?? member_id },
  { title: "Partitions", look: "prose", cell: assignmentOf },
];

function Tables({ described, tab }: { described: Resource<Group>; tab: string }) {
  const listing = useListing();
  const isMembers = tab === "members";
  const name = described.data?.group;
  return (
    <Panel
      title={isMembers ? "Members" : "Offsets"}
      of={described}
      lead={<SearchBox label={isMembers ? "Search members" : "Search topics"} listing={listing} />}
      tools={
        !isMembers &&
        name && (
          <ChangeButton
            onClick={() => openDialog(<DeleteOffsets group={name} isShare={isShareGroup(described.data)} />)}
          >
            Delete offsets
          </ChangeButton>
        )
      }
    >
      {(group) =>
        isMembers ? (
          <LocalTable
            label="Members"
            listing={listing}
            rows={group.members}
            columns={MEMBER_COLUMNS}
            textOf={(one) => `${one.client_id} ${one.host} ${one.member_id}`}
            empty={<p className="nothing">No consumer is in this group now, so its offsets can be reset.</p>}
          />
        ) : (
          <LocalTable
            label="Offsets"
            listing={listing}
            rows={group.offsets}
            columns={offsetColumns(group)}
            textOf={({ topic }) => topic}
            empty={
              <p className="nothing">The group has {isShareGroup(group) ? "no start" : "committed no"} offsets.</p>
            }
          />
        )
      }
    </Panel>
  );
}

const NoSuchGroup = ({ group }: { group: string }) => (
  <View title={group} parent="groups">
    <Empty icon="groups" title="There is no such group">
      It may have been deleted, or its offsets have expired. <a href={href(["groups"])}>See all groups</a>.
    </Empty>
  </View>
);

export function GroupView({ group, tab = "offsets" }: { group: string; tab?: string }) {
  const described = useResource<Group>(pathOf("groups", group));
  const lag = useResource<Lag | null>(pathOf("groups", group, "/lag"));
  const { data } = described;
  if (described.error?.status === 404) return <NoSuchGroup group={group} />;
  const summary =
    data &&
    `${plural(data.members.length, "member")} · ${plural(data.offsets.length, "partition")} · ${data.type} protocol · coordinated by broker ${data.coordinator}`;
  const actions = (
    <>
      <ChangeButton kind="primary" icon="replay" onClick={() => openDialog(<ResetOffsets group={group} />)}>
        Reset offsets
      </ChangeButton>
      <ChangeButton kind="quiet" icon="trash" onClick={() => openDialog(<DeleteGroup group={group} />)}>
        Delete
      </ChangeButton>
    </>
  );
  return (
    <View
      title={group}
      parent="groups"
      badge={data && <GroupState state={data.state} />}
      summary={<Text>{summary ?? "\u00a0"}</Text>}
      actions={actions}
    >
      {Number(data?.total_deleted_unread) > 0 && (
        <Notice
          tone="bad"
          title={`${integer(data?.total_deleted_unread)} offsets were deleted before this group has read them`}
          text={`They are no part of its lag. Its consumers go on ${isShareGroup(data) ? "with the oldest record" : "as their auto.offset.reset says"}.`}
        />
      )}
      {data && data.reason.kind !== "caught_up" && data.reason.kind !== "lost" && <ReasonNotice reason={data.reason} />}
      {isShareGroup(data) && <ShareTerms group={group} />}
      <div className="halves">
        <Panel title="Lag in records" of={lag}>
          {(known) => (
            <LineChart
              label="Lag in records over time"
              samples={known?.history ?? []}
              series={RECORDS}
              format={compact}
              blank={NO_SAMPLES}
            />
          )}
        </Panel>
        <Panel title="Lag in time" of={lag}>
          {(known) => (
            <LineChart
              label="Lag in seconds over time"
              samples={known?.history ?? []}
              series={SECONDS}
              format={seconds}
              blank={NO_SAMPLES}
            />
          )}
        </Panel>
      </div>
      <Tabs base={["groups", group]} tabs={["offsets", "members", "settings"]} current={tab} />
      {tab === "settings" ? (
        <SettingsPanel path={pathOf("groups", group, "/settings")} owner={group} ownSource="DYNAMIC_GROUP_CONFIG" />
      ) : (
        <Tables described={described} tab={tab} />
      )}
    </View>
  );
}
