import { Fragment } from "react";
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

/** Colours and indents JSON token by token. No number is ever parsed, so each keeps all its digits. */
export function Json({ text, inline }: { text: string; inline?: boolean }) {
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
    if (!kind)
      return (
        <Text key={index} multiline>
          {space + token}
        </Text>
      );
    return (
      <Fragment key={index}>
        {space}
        <span className={`json-${kind}`}>
          <Text>{token}</Text>
        </span>
      </Fragment>
    );
  });
  return <span className="json">{parts}</span>;
}
