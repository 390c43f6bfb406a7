// Fields of the value as columns of the list.
import { isObject, parseRecord, recordText } from "../api/json";
import { Field } from "../api/schema";
import { splitList } from "../text/format";
import { Text } from "../text/Text";

const MOST_COLUMNS = 8;
const LONGEST_CELL = 200;

/** Each is a path such as order.items[0].name. */
export const columnsOf = (typed: string) => [...new Set(splitList(typed))].slice(0, MOST_COLUMNS);

function documentOf(value: Field | null): unknown {
  try {
    return parseRecord((value?.decoded?.by === "schema" ? value.decoded.json : value?.text) ?? "");
  } catch {
    return undefined;
  }
}

export function partOf(document: unknown, path: string): unknown {
  const step = (within: unknown, name: string) =>
    (isObject(within) || Array.isArray(within)) && Object.keys(within).includes(name)
      ? (within as Record<string, unknown>)[name]
      : undefined;
  return path
    .split(/[.[\]]/)
    .filter(Boolean)
    .reduce(step, document);
}

export function FieldCells({ value, columns }: { value: Field | null; columns: string[] }) {
  const document = documentOf(value);
  const cells = columns.map((path) => {
    const part = partOf(document, path);
    const text = typeof part === "string" ? part : recordText(part ?? null);
    const whyUnread = (value?.decoded ?? value)?.cut ? "too long" : "unreadable";
    const absent = document === undefined && value ? whyUnread : "missing";
    return (
      <td key={path} className="mono">
        {part === undefined ? <span className="absent">{absent}</span> : <Text>{text.slice(0, LONGEST_CELL)}</Text>}
      </td>
    );
  });
  return <>{cells}</>;
}
