import { useState } from "react";
import { isObject } from "../api/json";
import { UNKNOWN, words } from "../text/format";
import { Text } from "../text/Text";
import { Column, Pager, Table } from "../ui/Table";

type Row = Record<string, unknown>;

const PAGE_SIZE = 8;

const TITLES: Record<string, string> = {
  into: "Target topic",
  prior_offset: "Current offset",
  from: "Current replicas",
  to: "New replicas",
};

const isBlank = (value: unknown) =>
  value === null || value === undefined || value === "" || (Array.isArray(value) && value.length === 0);
const isRows = (value: unknown): value is Row[] => Array.isArray(value) && value.length > 0 && value.every(isObject);

function textOf(value: unknown): string {
  if (isBlank(value)) return UNKNOWN;
  if (Array.isArray(value)) return value.map(textOf).join(isRows(value) ? "; " : ", ");
  if (isObject(value))
    return Object.entries(value)
      .map(([name, part]) => `${name} ${textOf(part)}`)
      .join(", ");
  return typeof value === "boolean" ? (value ? "yes" : "no") : String(value);
}

function Rows({ rows }: { rows: Row[] }) {
  const [offset, setOffset] = useState(0);
  const names = Object.keys(rows[0] ?? {}).filter((name) => rows.some((row) => !isBlank(row[name])));
  const columns = names.map((name): Column<Row> => ({
    title: TITLES[name] ?? words(name),
    cell: (row) => textOf(row[name]),
    look: name === "message" || name === "reason" ? "prose" : undefined,
  }));
  if (columns.length === 0) return null;
  return (
    <div className="result">
      <Table label="Result" columns={columns} rows={rows.slice(offset, offset + PAGE_SIZE)} />
      <Pager total={rows.length} offset={offset} size={PAGE_SIZE} onOffset={setOffset} />
    </div>
  );
}

const NAMES = ["name", "group", "quota", "resource_type", "resource_name", "topic_id"];

/** The result only repeats what was to be changed.  */
export const onlyNames = (result: unknown) =>
  isRows(result) &&
  result.every((row) => Object.entries(row).every(([name, value]) => NAMES.includes(name) || isBlank(value)));

/** Shows the JSON of any change: an array as a table, an object as its fields and the tables in it. */
export function ResultTable({ result }: { result: unknown }) {
  if (isRows(result)) return <Rows rows={result} />;
  if (!isObject(result))
    return isBlank(result) ? null : (
      <p>
        <Text>{textOf(result)}</Text>
      </p>
    );
  const entries = Object.entries(result);
  return (
    <>
      <Rows rows={[Object.fromEntries(entries.filter(([, value]) => !isRows(value)))]} />
      {entries.map(([name, value]) => isRows(value) && <Rows key={name} rows={value} />)}
    </>
  );
}
