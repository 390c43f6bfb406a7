import { Field } from "../api/schema";
import { toBase64 } from "../text/bytes";
import { bytesOf } from "./record";

/** A key or value that is being typed. "original" stands for bytes that stay as they are, "schema" for JSON to encode. */
export interface Draft {
  encoding: "text" | "base64" | "null" | "original" | "schema";
  text: string;
  subject?: string;
  message?: string;
}

/** A browser's fields change line ends, so bytes that have them are edited as Base64. */
export function draftOf(field: Field | null, isMultiline = false): Draft {
  if (!field) return { encoding: "null", text: "" };
  const { text } = field;
  if (text !== undefined && !field.decoded && !(isMultiline ? /\r/ : /[\r\n]/).test(text))
    return { encoding: "text", text };
  return { encoding: "base64", text: toBase64(bytesOf(field)) };
}

/** The option of a request for this draft. `original` is in Base64. */
export function optionOf(
  name: string,
  { encoding, text, subject, message }: Draft,
  original?: string,
): Record<string, unknown> {
  if (encoding === "null") return { [name]: null };
  if (encoding === "schema")
    return { [name]: text, [`${name}_subject`]: subject, [`${name}_message`]: message || undefined };
  if (encoding === "text") return { [name]: text };
  return { [`${name}_base64`]: encoding === "original" ? original : text.replace(/\s/g, "") };
}
