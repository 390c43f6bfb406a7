// A click on a part of a record adds a condition to the search.
import { createContext, KeyboardEvent, ReactNode, useContext } from "react";
import { Field } from "../api/schema";
import { Leaf, stringOf } from "../text/Json";
import { visible } from "../text/Text";

/** Null where records are shown without a search. */
export const Narrow = createContext<((condition: string) => void) | null>(null);

const LONGEST_CONDITION = 500;

const quoted = (text: string) => `"${text.replace(/["\\]/g, "\\$&")}"`;

/** The field for the filter has one line, and an address has no room for long texts. */
const ifTypable = (condition: string) =>
  condition.length <= LONGEST_CONDITION && !/[\p{Cc}\p{Cs}]/u.test(condition) ? condition : null;

function conditionOf(left: string, field: Field | null): string | null {
  if (field?.decoded?.by === "integer") return `contains("${field.decoded.json}")`;
  return field?.text === undefined || field.cut ? null : ifTypable(`${left} == ${quoted(field.text)}`);
}

export const keyCondition = (key: Field | null) => conditionOf("key", key);

export const headerCondition = (name: Field, value: Field | null) =>
  name.text === undefined || name.cut ? null : conditionOf(`header(${quoted(name.text)})`, value);

function jsonCondition(pointer: string, token: string): string | null {
  const field = `json(${quoted(pointer)})`;
  if (token === "null") return ifTypable(`not ${field} exists`);
  const text = stringOf(token);
  return ifTypable(`${field} == ${text === null ? token : quoted(text)}`);
}

/** It is no button element, so that its text can be selected together with what is around it. */
export function Narrowing({ condition, children }: { condition: string | null; children: ReactNode }) {
  const narrow = useContext(Narrow);
  if (!narrow || !condition) return <>{children}</>;
  return (
    <span
      className="narrowing"
      role="button"
      tabIndex={-1}
      title={`Search for ${visible(condition)}`}
      onClick={() => getSelection()?.isCollapsed !== false && narrow(condition)}
      onKeyDown={({ key }) => key === "Enter" && narrow(condition)}
    >
      {children}
    </span>
  );
}

export const narrowingLeaf: Leaf = (pointer, token, content) => (
  <Narrowing condition={jsonCondition(pointer, token)}>{content}</Narrowing>
);

/** The parts of a block share one stop of the Tab key. The arrows to the right and left lead through them. */
export function stepThroughParts({ key, target, currentTarget }: KeyboardEvent<HTMLElement>): void {
  if (key !== "ArrowRight" && key !== "ArrowLeft") return;
  const parts = [...currentTarget.querySelectorAll<HTMLElement>(".narrowing")];
  parts[parts.findIndex((part) => part === target) + (key === "ArrowRight" ? 1 : -1)]?.focus();
}
