/** An integer of 64 bits. It is text if a number cannot hold it. */
export type Int = number | string;

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

const isTooLarge = (token: string) => /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));

/** Parses like JSON.parse, but integers that it would round become text. */
export function parseExact(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text.replace(TOKEN, (token) => (isTooLarge(token) ? `"${token}"` : token)));
}

/** A number in a user's record, with the digits that the record has. */
export class Numeral {
  constructor(readonly digits: string) {}
}

/** Parses a user's record. Each of its numbers becomes a Numeral. */
export function parseRecord(text: string): unknown {
  JSON.parse(text); // refuses what is not JSON
  const numerals: Numeral[] = [];
  const indexed = text.replace(TOKEN, (token) =>
    token.startsWith('"') ? token : String(numerals.push(new Numeral(token)) - 1),
  );
  return JSON.parse(indexed, (_name, value: unknown) => (typeof value === "number" ? numerals[value] : value));
}

/** Writes a part of what parseRecord() has returned as JSON. */
export function recordText(value: unknown): string {
  if (value instanceof Numeral) return value.digits;
  if (Array.isArray(value)) return `[${value.map(recordText).join(",")}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const members = Object.entries(value).map(([name, member]) => `${JSON.stringify(name)}:${recordText(member)}`);
  return `{${members.join(",")}}`;
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Numeral);
}
