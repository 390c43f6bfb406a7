import { Field } from "../api/schema";
import { hex, hexLines } from "../text/bytes";
import { capital } from "../text/format";
import { isJson, Json } from "../text/Json";
import { Text } from "../text/Text";
import { keyCondition, Narrowing, narrowingLeaf, stepThroughParts } from "./narrow";
import { bytesOf } from "./record";

const LONGEST_LINE = 200;

/** The start of a key or value, on one line. */
export function FieldLine({ field }: { field: Field | null }) {
  if (!field) return <span className="absent">null</span>;
  if (field.size === 0) return <span className="absent">empty</span>;
  if (field.text === undefined) {
    const start = bytesOf({ ...field, base64: field.base64?.slice(0, 64) });
    return (
      <>
        <span className="badge">binary</span> <span className="muted">{hex(start)}</span>
      </>
    );
  }
  const start = field.text.slice(0, LONGEST_LINE);
  return isJson(field.text, field.cut) ? <Json text={start} inline /> : <Text>{start}</Text>;
}

export type Look = "json" | "text" | "hex";

export function looksOf({ text, cut }: Field): Look[] {
  if (text === undefined) return ["hex"];
  return isJson(text, cut) ? ["json", "text", "hex"] : ["text", "hex"];
}

export function FieldBlock({ field, look, name }: { field: Field; look: Look; name: "key" | "value" }) {
  const text = field.text ?? "";
  return (
    <pre className={`block ${look}`} tabIndex={0} role="group" aria-label={capital(name)} onKeyDown={stepThroughParts}>
      <Narrowing condition={name === "key" && look !== "hex" ? keyCondition(field) : null}>
        {look === "json" && <Json text={text} leaf={name === "value" ? narrowingLeaf : undefined} />}
        {look === "text" && <Text multiline>{text}</Text>}
      </Narrowing>
      {look === "hex" &&
        hexLines(bytesOf(field)).map(({ position, digits, letters }) => (
          <span key={position}>
            <span className="absent">{position}</span>
            {`  ${digits}  `}
            <span className="json-string">{letters}</span>
            {"\n"}
          </span>
        ))}
    </pre>
  );
}
