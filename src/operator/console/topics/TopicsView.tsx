import { useRates } from "../api/rates";
import { TopicRow } from "../api/schema";
import { useParam } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { Sparkline } from "../charts/Sparkline";
import { bytes, bytesPerSecond, compact, integer, perSecond, plural } from "../text/format";
import { Badge } from "../ui/Badge";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { PagedTable, ParamCheck, SearchBox, useListing, usePagePath, usePageWithActivity } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { TopicLink, View } from "../ui/View";
import { CreateTopic } from "./dialogs";
import { ErasuresPanel } from "./ErasuresPanel";
import { countersOf, TopicState } from "./topic";

function columnsOf(ratesOf: (key: string) => number[]): Column<TopicRow>[] {
  return [
    {
      title: "Name",
      sort: "name",
      cell: ({ name, internal }) => (
        <>
          <TopicLink topic={name} /> {internal && <Badge>Internal</Badge>}
        </>
      ),
    },
    { title: "State", cell: (topic) => <TopicState topic={topic} /> },
    { title: "Partitions", look: "number minor", sort: "partitions", cell: ({ partitions }) => integer(partitions) },
    { title: "Replicas", look: "number minor", cell: ({ replicas }) => replicas },
    { title: "Records", look: "number minor", cell: ({ activity }) => compact(activity?.records) },
    { title: "Size", look: "number", sort: "size", cell: ({ activity }) => bytes(activity?.size_bytes) },
    {
      title: "Records in",
      look: "number minor",
      cell: ({ name }) => (
        <div className="trend">
          <Sparkline values={ratesOf(`records:${name}`)} />
          <span>{perSecond(ratesOf(`records:${name}`).at(-1))}</span>
        </div>
      ),
    },
    { title: "Bytes in", look: "number minor", cell: ({ name }) => bytesPerSecond(ratesOf(`in:${name}`).at(-1)) },
    { title: "Bytes out", look: "number minor", cell: ({ name }) => bytesPerSecond(ratesOf(`out:${name}`).at(-1)) },
  ];
}

export function TopicsView() {
  const listing = useListing();
  const topics = usePageWithActivity<TopicRow>(
    usePagePath("v1/topics", listing, { internal: Boolean(useParam("internal")) }),
  );
  const ratesOf = useRates(topics.data, ({ items }) => items.flatMap(countersOf));
  const create = (
    <ChangeButton kind="primary" icon="plus" onClick={() => openDialog(<CreateTopic />)}>
      Create topic
    </ChangeButton>
  );
  const empty = (
    <Empty icon="topics" title="No topics yet" command="tributary topic create orders -p 6">
      Create a topic on this page or with the CLI.
    </Empty>
  );
  return (
    <View
      title="Topics"
      summary={topics.data ? plural(topics.data.total, listing.q ? "matching topic" : "topic") : "\u00a0"}
      actions={create}
    >
      <Panel
        title="Topics"
        of={topics}
        lead={
          <>
            <SearchBox label="Search topics" listing={listing} />
            <ParamCheck label="Internal topics" name="internal" />
          </>
        }
      >
        {(page) => (
          <PagedTable
            label="Topics"
            page={page}
            listing={listing}
            rowKey={({ name }) => name}
            columns={columnsOf(ratesOf)}
            empty={empty}
          />
        )}
      </Panel>
      <ErasuresPanel />
    </View>
  );
}
