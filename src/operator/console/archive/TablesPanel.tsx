import { useResource } from "../api/resource";
import { TableRow } from "../api/schema";
import { href } from "../app/route";
import { bytes, capital, integer, seconds, UNKNOWN } from "../text/format";
import { Status } from "../ui/Badge";
import { LocalTable, SearchBox, useListing } from "../ui/lists";
import { Notices } from "../ui/Notice";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { NameLink } from "../ui/View";

export function TableState({ table: { state, problem } }: { table: TableRow }) {
  const tone = problem ? "bad" : state === "following" ? "good" : state === "stopped" ? "plain" : "info";
  return <Status tone={tone}>{capital(state)}</Status>;
}

const COLUMNS: Column<TableRow>[] = [
  {
    title: "Table",
    sort: "table",
    by: ({ table }) => table,
    cell: ({ table }) => <NameLink to={href(["topics", table, "table"])}>{table}</NameLink>,
  },
  { title: "Kind", look: "minor", cell: ({ kind }) => kind ?? UNKNOWN },
  { title: "State", cell: (one) => <TableState table={one} /> },
  { title: "Rows", look: "number", sort: "rows", by: ({ rows }) => rows, cell: ({ rows }) => integer(rows) },
  { title: "Size", look: "number minor", cell: (one) => bytes(one.size_bytes) },
  { title: "Lag", look: "number", sort: "lag", by: (one) => one.lag_seconds, cell: (one) => seconds(one.lag_seconds) },
];

export function TablesPanel() {
  const tables = useResource<TableRow[]>("v1/tables", 10_000);
  const listing = useListing("tables-");
  return (
    <Panel
      title="Iceberg tables"
      of={tables}
      showsFailures
      tools={<SearchBox label="Search tables" listing={listing} />}
    >
      {(rows) => (
        <>
          <Notices tone="bad" lines={tables.failures} />
          <LocalTable
            label="Iceberg tables"
            listing={listing}
            rows={rows}
            rowKey={({ table }) => table}
            columns={COLUMNS}
            textOf={({ table }) => table}
            empty={
              <p className="nothing">
                No table is known. The topic config <code>tributary.table</code> creates one.
              </p>
            }
          />
        </>
      )}
    </Panel>
  );
}
