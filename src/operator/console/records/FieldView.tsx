import { Decoded, Field } from "../api/schema";
import { hex, hexLines } from "../text/bytes";
import { capital } from "../text/format";
import { isJson, Json } from "../text/Json";
import { Text } from "../text/Text";
import { Badge } from "../ui/Badge";
import { keyCondition, Narrowing, narrowingLeaf, stepThroughParts } from "./narrow";
import { bytesOf } from "./record";

const LONGEST_LINE = 200;

/** Marks a schema that has failed, and raw fields. An integer needs the room for itself. */
function DecodedMark({ decoded: { by, schema_id, error } }: { decoded: Decoded }) {
  if (!error && by !== "fields") return null;
  const mark = error ? `schema ${schema_id ?? "GUID"}?` : by;
  return (
    <>
      <Badge tone={error ? "warn" : "plain"}>{mark}</Badge>{" "}
    </>
  );
}

/** The start of a key or value, on one line. */
export function FieldLine({ field }: { field: Field | null }) {
  if (!field) return <span className="absent">null</span>;
  if (field.size === 0) return <span className="absent">empty</span>;
  const { decoded } = field;
  if (decoded?.json) {
    return (
      <>
        <DecodedMark decoded={decoded} />
        <Json text={decoded.json.slice(0, LONGEST_LINE)} inline />
      </>
    );
  }
  if (field.text === undefined || decoded) {
    const start = bytesOf({ ...field, text: field.text?.slice(0, 48), base64: field.base64?.slice(0, 64) });
    return (
      <>
        {decoded ? (
          <DecodedMark decoded={decoded} />
        ) : (
          <>
            <span className="badge">binary</span>{" "}
          </>
        )}
        <span className="muted">{hex(start)}</span>
      </>
    );
  }
  const start = field.text.slice(0, LONGEST_LINE);
  return isJson(field.text, field.cut) ? <Json text={start} inline /> : <Text>{start}</Text>;
}

export type Look = "decoded" | "json" | "text" | "hex";

export function looksOf({ text, cut, decoded }: Field): Look[] {
  if (decoded?.json) return text === undefined ? ["decoded", "hex"] : ["decoded", "text", "hex"];
  if (text === undefined) return ["hex"];
  if (decoded) return ["hex", "text"];
  return isJson(text, cut) ? ["json", "text", "hex"] : ["text", "hex"];
}

export function FieldBlock({ field, look, name }: { field: Field; look: Look; name: "key" | "value" }) {
  const text = field.text ?? "";
  return (
    <pre className={`block ${look}`} tabIndex={0} role="group" aria-label={capital(name)} onKeyDown={stepThroughParts}>
      <Narrowing condition={name === "key" && look !== "hex" ? keyCondition(field) : null}>
        {look === "decoded" && (
          <Json
            text={field.decoded?.json ?? ""}
            leaf={name === "value" && field.decoded?.by === "schema" ? narrowingLeaf : undefined}
          />
        )}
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
