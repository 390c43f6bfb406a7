import { Page } from "../api/cluster";
import { LATE_WITH_MEMBERS, LATE_WITHOUT_MEMBERS, MOST_LATE_GROUPS } from "../api/lateGroups";
import { useResource } from "../api/resource";
import { GroupRow } from "../api/schema";
import { href } from "../app/route";
import { isFine, ReasonCell } from "../groups/reason";
import { integer, seconds } from "../text/format";
import { Panel } from "../ui/Panel";
import { Column, Table } from "../ui/Table";
import { NameLink } from "../ui/View";

const WORST_FIRST = { sort: "lag_seconds", descending: true };

const COLUMNS: Column<GroupRow>[] = [
  { title: "Group", cell: ({ group }) => <NameLink to={href(["groups", group])}>{group}</NameLink> },
  { title: "Lag in records", look: "number", cell: ({ activity }) => integer(activity?.lag) },
  { title: "Lag in time", look: "number", cell: ({ activity }) => seconds(activity?.lag_seconds) },
  { title: "Status", look: "prose", cell: ({ reason }) => <ReasonCell reason={reason} /> },
];

function useLateGroups(path: string) {
  const groups = useResource<Page<GroupRow>>(path, 10_000);
  const late = groups.data?.items.filter(
    ({ activity, reason }) => activity?.lag !== 0 && activity && reason && !isFine(reason),
  );
  return { groups, late: late ?? [] };
}

/**
 * The groups with the oldest unread records. Those with members come first, because abandoned groups are always the
 * furthest behind. It is left out while all keep up.
 */
export function LateGroupsPanel() {
  const { groups, late: live } = useLateGroups(LATE_WITH_MEMBERS);
  const { late: empty } = useLateGroups(LATE_WITHOUT_MEMBERS);
  const others = empty.filter(({ group }) => !live.some((one) => one.group === group));
  const late = [...live, ...others].slice(0, MOST_LATE_GROUPS);
  if (late.length === 0 && !groups.error) return null;
  return (
    <Panel
      title="Lagging groups"
      of={groups}
      showsFailures
      tools={<a href={href(["groups"], WORST_FIRST)}>All groups</a>}
    >
      {() =>
        late.length > 0 && <Table label="Lagging groups" columns={COLUMNS} rows={late} rowKey={({ group }) => group} />
      }
    </Panel>
  );
}
