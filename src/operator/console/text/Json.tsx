import { Fragment, ReactNode } from "react";
import { Text } from "./Text";

// A string may lack its end, because previews are cut.
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[{}[\]:,]|[^ \t\r\n{}[\]:,"]+/g;
const DEEPEST_INDENT = 24;

/** Tells whether the text is an object or an array. Of a text that is cut, only the start can be judged. */
export function isJson(text: string, isCut = false): boolean {
  if (isCut) return /^\s*(\{\s*"|\[\s*["{[\d-])/.test(text);
  if (!/^\s*[{[]/.test(text)) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

const opens = (token?: string) => token === "{" || token === "[";
const closes = (token?: string) => token === "}" || token === "]";

function kindOf(token: string, next?: string): string | null {
  if (token.startsWith('"')) return next === ":" ? "key" : "string";
  if (/^[-\d]/.test(token)) return "number";
  return /^[a-z]/.test(token) ? "word" : null;
}

/** Follows the tokens, and knows the place of the last one as a JSON Pointer. */
class Place {
  private readonly steps: (string | number)[] = [];

  pass(token: string, isKey: boolean): void {
    const last = this.steps.length - 1;
    const step = this.steps[last];
    if (opens(token)) this.steps.push(token === "[" ? 0 : "");
    else if (closes(token)) this.steps.pop();
    else if (token === "," && typeof step === "number") this.steps[last] = step + 1;
    else if (isKey && last >= 0) this.steps[last] = stringOf(token) ?? "";
  }

  /** Null if it is too deep to be of use. */
  get pointer(): string | null {
    if (this.steps.length > DEEPEST_INDENT) return null;
    return this.steps.map((step) => `/${String(step).replace(/~/g, "~0").replace(/\//g, "~1")}`).join("");
  }
}

/** Null if the token is no whole string. */
export function stringOf(token: string): string | null {
  try {
    return token.startsWith('"') ? (JSON.parse(token) as string) : null;
  } catch {
    return null;
  }
}

/** Draws a string, number or word that is not a key. */
export type Leaf = (pointer: string, token: string, content: ReactNode) => ReactNode;

/** Colours and indents JSON token by token. No number is ever parsed, so each keeps all its digits. */
export function Json({ text, inline, leaf }: { text: string; inline?: boolean; leaf?: Leaf }) {
  const place = leaf && new Place();
  const tokens: string[] = text.match(TOKEN) ?? [];
  let depth = 0;
  const parts = tokens.map((token, index) => {
    const [previous, next] = [tokens[index - 1], tokens[index + 1]];
    if (closes(token)) depth = Math.max(0, depth - 1);
    const beginsLine = previous === "," || opens(previous) !== closes(token);
    let space = previous === ":" || previous === "," ? " " : "";
    if (beginsLine && !inline) space = "\n" + "  ".repeat(Math.min(depth, DEEPEST_INDENT));
    if (opens(token)) depth++;
    const kind = kindOf(token, next);
    place?.pass(token, kind === "key");
    if (!kind)
      return (
        <Text key={index} multiline>
          {space + token}
        </Text>
      );
    const content = (
      <span className={`json-${kind}`}>
        <Text>{token}</Text>
      </span>
    );
    // The last token may be cut.
    const pointer = kind !== "key" && next !== undefined ? place?.pointer : null;
    return (
      <Fragment key={index}>
        {space}
        {leaf && pointer ? leaf(pointer, token, content) : content}
      </Fragment>
    );
  });
  return <span className="json">{parts}</span>;
}
