import { DiffLine, SchemaVersion } from "../api/schema";
import { href } from "../app/route";
import { Json } from "../text/Json";
import { Text } from "../text/Text";
import { Column, Table } from "../ui/Table";
import { NameLink } from "../ui/View";

// Colours need an element for each token.
const LONGEST_COLOURED = 100_000;

const REFERENCES: Column<SchemaVersion["references"][number]>[] = [
  { title: "Reference", look: "mono", cell: ({ name }) => name },
  {
    title: "Subject",
    cell: ({ subject, version }) => <NameLink to={href(["schemas", subject], { version })}>{subject}</NameLink>,
  },
  { title: "Version", look: "number", cell: ({ version }) => version },
];

export function SchemaText({ version: { type, schema, references } }: { version: SchemaVersion }) {
  return (
    <>
      <pre className="block schema" tabIndex={0} role="group" aria-label="Schema text">
        {type !== "PROTOBUF" && schema.length <= LONGEST_COLOURED ? (
          <Json text={schema} />
        ) : (
          <Text multiline>{schema}</Text>
        )}
      </pre>
      {references.length > 0 && <Table label="References" columns={REFERENCES} rows={references} />}
    </>
  );
}

const CONTEXT = 5;

/** Shows the changed lines, and a few around them. */
export function Difference({ lines }: { lines: DiffLine[] }) {
  const isShown = lines.map((_, index) =>
    lines.slice(Math.max(0, index - CONTEXT), index + CONTEXT + 1).some(({ change }) => change !== "same"),
  );
  if (!isShown.includes(true)) return <p className="nothing">These versions have the same text.</p>;
  return (
    <pre className="block schema difference" tabIndex={0} role="group" aria-label="Changes">
      {lines.map(({ change, text }, index) => {
        if (!isShown[index])
          return (
            isShown[index - 1] !== false && (
              <span key={index} className="absent">
                ⋯
              </span>
            )
          );
        const Line = change === "added" ? "ins" : change === "removed" ? "del" : "span";
        return (
          <Line key={index}>
            <Text multiline>{text}</Text>
          </Line>
        );
      })}
    </pre>
  );
}
