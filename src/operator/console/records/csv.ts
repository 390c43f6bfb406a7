// Turns the lines of an export into CSV for spreadsheets.
import { Numeral, parseRecord, recordText } from "../api/json";
import { fromBase64, toBase64, utf8 } from "../text/bytes";
import { preciseTime } from "../text/time";
import { partOf } from "./columns";

type Line = Record<string, unknown> & { timestamp: Numeral };

function cellOf(value: unknown): string {
  if (value === null || value === undefined) return "";
  const text = typeof value === "string" ? value : recordText(value);
  // A spreadsheet would run such a text as a formula.
  const isFormula = /^\s*[=+@-]/.test(text) && !/^-?[\d.]+(e[+-]?\d+)?$/i.test(text);
  return `"${isFormula ? "'" : ""}${text.replace(/"/g, '""')}"`;
}

const rowOf = (cells: unknown[]) => `${cells.map(cellOf).join(",")}\r\n`;

function documentOf({ value_json, value }: Line): unknown {
  try {
    return value_json ?? parseRecord(String(value));
  } catch {
    return undefined;
  }
}

/** Reads the big-endian integers of Java's serializers, as the list of records does. */
function integerOf(bytes: Uint8Array): string | null {
  if (![2, 4, 8].includes(bytes.length)) return null;
  const unsigned = bytes.reduce((sum, byte) => sum * BigInt(256) + BigInt(byte), BigInt(0));
  return BigInt.asIntN(bytes.length * 8, unsigned).toString();
}

/** Text can have control characters too, such as the colours of a log line. */
const isBinary = (text: string, name: "key" | "value") =>
  text.includes("\0") || (name === "key" && integerOf(utf8(text)) !== null && /[^\P{Cc}\t\n\r]/u.test(text));

function wholeOf(line: Line, name: "key" | "value"): unknown {
  const [decoded, text, base64] = [line[`${name}_json`], line[name], line[`${name}_base64`]];
  if (decoded !== undefined) return decoded;
  if (typeof text === "string" && !isBinary(text, name)) return text;
  const bytes = typeof text === "string" ? utf8(text) : typeof base64 === "string" ? fromBase64(base64) : null;
  return bytes && ((name === "key" ? integerOf(bytes) : null) ?? toBase64(bytes));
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
      const line = parseRecord(text) as Line;
      const document = columns.length > 0 && documentOf(line);
      const values = columns.length > 0 ? columns.map((path) => partOf(document, path)) : [wholeOf(line, "value")];
      const time = preciseTime(Number(line.timestamp.digits));
      return rowOf([time, line.partition, line.offset, wholeOf(line, "key"), ...values]);
    });
  return rows.join("");
}
