import { GroupRow } from "../api/schema";
import { href, setParams, useParam } from "../app/route";
import { Sparkline } from "../charts/Sparkline";
import { integer, plural, seconds, UNKNOWN } from "../text/format";
import { Empty } from "../ui/Empty";
import { Segments } from "../ui/fields";
import { PagedTable, SearchBox, useListing, usePagePath, usePageWithActivity } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { NameLink, View } from "../ui/View";
import { DeletedUnread, GroupState } from "./group";
import { ReasonCell } from "./reason";

const COLUMNS: Column<GroupRow>[] = [
  { title: "Name", sort: "name", cell: ({ group }) => <NameLink to={href(["groups", group])}>{group}</NameLink> },
  { title: "State", sort: "state", cell: ({ state }) => <GroupState state={state} /> },
  { title: "Type", look: "minor", cell: ({ type }) => type ?? UNKNOWN },
  {
    title: "Lag in records",
    sort: "lag",
    look: "number",
    cell: ({ activity }) => (
      <div className="trend">
        <DeletedUnread offsets={activity?.deleted_unread} />
        <Sparkline values={activity?.history.map(({ lag }) => lag) ?? []} />
        <span>{integer(activity?.lag)}</span>
      </div>
    ),
  },
  {
    title: "Lag in time",
    sort: "lag_seconds",
    look: "number minor",
    cell: ({ activity }) => seconds(activity?.lag_seconds),
  },
  { title: "Status", look: "prose", cell: ({ reason }) => <ReasonCell reason={reason} /> },
];

export function GroupsView() {
  const listing = useListing();
  const state = useParam("state");
  const groups = usePageWithActivity<GroupRow>(usePagePath("v1/groups", listing, { state }));
  const lead = (
    <>
      <SearchBox label="Search groups" listing={listing} />
      <Segments
        label="State"
        value={state}
        onChange={(chosen) => setParams({ state: chosen, skip: null })}
        choices={[
          ["", "All"],
          ["Stable", "Stable"],
          ["Empty", "Empty"],
        ]}
      />
    </>
  );
  const empty = state ? (
    <p className="nothing">No group is in this state.</p>
  ) : (
    <Empty icon="groups" title="No consumer groups yet" command="tributary consume orders -g readers">
      A group appears when its first consumer joins. This page then shows its lag.
    </Empty>
  );
  return (
    <View
      title="Groups"
      summary={groups.data ? plural(groups.data.total, listing.q || state ? "matching group" : "group") : "\u00a0"}
    >
      <Panel title="Groups" of={groups} lead={lead}>
        {(page) => (
          <PagedTable
            label="Groups"
            page={page}
            listing={listing}
            rowKey={({ group }) => group}
            columns={COLUMNS}
            empty={empty}
          />
        )}
      </Panel>
    </View>
  );
}
