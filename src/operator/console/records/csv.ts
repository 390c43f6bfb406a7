// Turns the lines of an export into CSV for spreadsheets.
import { Int, parseExact } from "../api/json";
import { preciseTime } from "../text/time";
import { partOf } from "./columns";

type Line = Record<string, unknown> & { timestamp: Int };

function cellOf(value: unknown): string {
  if (value === null || value === undefined) return "";
  const text = typeof value === "string" ? value : JSON.stringify(value);
  // A spreadsheet would run such a text as a formula.
  const isFormula = /^\s*[=+@-]/.test(text) && !/^-?[\d.]+(e[+-]?\d+)?$/.test(text);
  return `"${isFormula ? "'" : ""}${text.replace(/"/g, '""')}"`;
}

const rowOf = (cells: unknown[]) => `${cells.map(cellOf).join(",")}\r\n`;

function documentOf({ value_json, value }: Line): unknown {
  try {
    return value_json ?? parseExact(String(value));
  } catch {
    return undefined;
  }
}

/** It begins with a byte order mark, by which spreadsheets know UTF-8. */
export const csvHead = (columns: string[]) =>
  `\ufeff${rowOf(["time (UTC)", "partition", "offset", "key", ...(columns.length > 0 ? columns : ["value"])])}`;

/** Bytes that are neither text nor decoded come as Base64. */
export function csvRows(lines: ArrayBuffer, columns: string[]): string {
  const rows = new TextDecoder()
    .decode(lines)
    .split("\n")
    .filter(Boolean)
    .map((text) => {
      const line = parseExact(text) as Line;
      const whole = (name: string) => line[`${name}_json`] ?? line[name] ?? line[`${name}_base64`];
      const document = columns.length > 0 && documentOf(line);
      const values = columns.length > 0 ? columns.map((path) => partOf(document, path)) : [whole("value")];
      return rowOf([preciseTime(line.timestamp), line.partition, line.offset, whole("key"), ...values]);
    });
  return rows.join("");
}
