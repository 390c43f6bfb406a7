import { Call, pathOf, send, withQuery } from "../api/client";
import { Int } from "../api/json";
import { fromBase64, utf8 } from "../text/bytes";

/** Bytes as text if they are UTF-8. With `cut`, only the first of them are here. */
export interface Field {
  size: number;
  text?: string;
  base64?: string;
  cut?: boolean;
}

export interface KafkaRecord {
  partition: number;
  offset: Int;
  timestamp: Int;
  key: Field | null;
  value: Field | null;
  headers: { key: Field; value: Field | null }[];
  header_count: number;
}

export const idOf = ({ partition, offset }: KafkaRecord) => `${partition}-${offset}`;

export const bytesOf = ({ text, base64 = "" }: Field) => (text === undefined ? fromBase64(base64) : utf8(text));

export async function readWhole(
  topic: string,
  { partition, offset }: KafkaRecord,
  field: "key" | "value",
): Promise<ArrayBuffer> {
  const call: Call = {
    method: "GET",
    path: withQuery(pathOf("topics", topic, "/field"), { partition, offset, field }),
  };
  return (await send(call, { timeoutMs: 120_000 })).body;
}

/** Hands the browser a file. Its type keeps the browser from showing it as a page. */
export function save(parts: BlobPart[], name: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
