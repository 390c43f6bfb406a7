import { Call, pathOf, request, send, withQuery } from "../api/client";
import { Field, KafkaRecord } from "../api/schema";
import { fromBase64, utf8 } from "../text/bytes";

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

/** A list has only the beginning of each part. */
export async function readRecord(topic: string, { partition, offset }: KafkaRecord): Promise<KafkaRecord> {
  const path = withQuery(pathOf("topics", topic, "/record"), { partition, offset });
  return (await request<KafkaRecord>({ method: "GET", path }, { timeoutMs: 120_000 })).result;
}

/** Hands the browser a file. Its type keeps the browser from showing it as a page. */
export function save(parts: BlobPart[], name: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
