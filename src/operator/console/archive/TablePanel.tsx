import { pathOf } from "../api/client";
import { useResource } from "../api/resource";
import { TableColumn, TableDetail } from "../api/schema";
import { bytes, integer, seconds, sentence, UNKNOWN } from "../text/format";
import { Text } from "../text/Text";
import { dateTime } from "../text/time";
import { Command, Empty } from "../ui/Empty";
import { LocalTable, SearchBox, useListing } from "../ui/lists";
import { Notice } from "../ui/Notice";
import { Card, Panel } from "../ui/Panel";
import { Stat, Stats } from "../ui/Stats";
import { Column } from "../ui/Table";
import { useArchive } from "./status";
import { TableState } from "./TablesPanel";

const COLUMNS: Column<TableColumn>[] = [
  { title: "Column", look: "prose", cell: ({ name }) => <Text>{name}</Text> },
  { title: "Type", look: "mono", cell: ({ type }) => type },
  { title: "Field ID", look: "number minor", cell: ({ id }) => String(id) },
];

const KINDS = { records: "One row for each record", latest: "One row for each key" };

function Figures({ table }: { table: TableDetail }) {
  return (
    <Stats>
      <Stat label="Rows" value={integer(table.rows)} />
      <Stat label="Size" value={bytes(table.size_bytes)} />
      <Stat label="Lag" value={seconds(table.lag_seconds)} />
      <Stat label="Unparsed values" value={integer(table.unparsed)} tone={table.unparsed ? "warn" : undefined} />
    </Stats>
  );
}

function Query({ table }: { table: TableDetail }) {
  const quoted = (text: string, quote: string) => quote + text.split(quote).join(quote + quote) + quote;
  const endpoint = quoted(new URL("iceberg", location.origin + location.pathname).href, "'");
  const statements = [
    `ATTACH '' AS lake (TYPE iceberg, ENDPOINT ${endpoint}, ACCESS_DELEGATION_MODE 'none', TOKEN 'USER:PASSWORD');`,
    `SELECT * FROM lake.topics.${quoted(table.table, '"')} LIMIT 10;`,
  ];
  return (
    <Card title="Query it with DuckDB" detail="It also needs credentials for the bucket">
      <Command>{statements.join("\n")}</Command>
    </Card>
  );
}

function NoTable({ topic, lacksStore }: { topic: string; lacksStore: boolean }) {
  return (
    <div className="card">
      <Empty
        icon="archive"
        title="This topic has no Iceberg table"
        command={`tributary topic alter-config --set tributary.table=records -- ${topic}`}
      >
        With a table, DuckDB, Spark and PyIceberg can query the topic's whole history.{" "}
        {lacksStore ? "Give the brokers an object store for the archive, and then run:" : "To create one, run:"}
      </Empty>
    </div>
  );
}

export function TablePanel({ topic }: { topic: string }) {
  const { lacksStore } = useArchive();
  const found = useResource<TableDetail>(lacksStore ? null : pathOf("topics", topic, "/table"), 10_000);
  const listing = useListing("columns-");
  if (lacksStore || found.error?.status === 404) return <NoTable topic={topic} lacksStore={lacksStore} />;
  const table = found.data;
  const until = table?.complete_until ? `${dateTime(Date.parse(table.complete_until))} UTC` : UNKNOWN;
  return (
    <>
      {table && <Figures table={table} />}
      <Panel
        title="Iceberg table"
        detail={table?.kind && `${KINDS[table.kind]} · complete to ${until}`}
        of={found}
        showsFailures={Boolean(table?.problem)}
        tools={
          <>
            {table && !found.error && <TableState table={table} />}
            <SearchBox label="Search columns" listing={listing} />
          </>
        }
      >
        {({ problem, columns }) => (
          <>
            {problem && <Notice tone="bad" title="The table has a problem" text={sentence(problem)} />}
            <LocalTable
              label="Columns"
              listing={listing}
              rows={columns}
              columns={COLUMNS}
              textOf={({ name }) => name}
              empty={<p className="nothing">The columns are not known yet.</p>}
            />
          </>
        )}
      </Panel>
      {table && <Query table={table} />}
    </>
  );
}
