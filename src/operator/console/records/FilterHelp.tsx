import { Button } from "../ui/Button";
import { closeDialog, Dialog, openDialog } from "../ui/Dialog";

const EXAMPLES: [filter: string, finds: string][] = [
  ["4711 refund", "All of these words occur in the key, the value or a header (case-insensitive)."],
  ['"not found" OR timeout', "The phrase or the word occurs. Write OR and NOT in uppercase."],
  [
    "order.total > 100 and key = eu-1",
    "Compares fields of a JSON, Avro or Protobuf value, or key, value, partition, offset or timestamp.",
  ],
  ["items[0].name contains bolt", "The field contains this text (case-insensitive)."],
  ['country in ("DE", "FR")', "The field has one of these values."],
  ['key starts_with "eu-"', "The key has this prefix."],
  ['value =~ "time(d )?out"', "The value matches this regular expression."],
  ['not header("trace") exists', "The header is missing. This also works for fields."],
  ['json("/a.b/0") == 5', "Selects a field by its JSON Pointer. Links and replays accept only this form."],
  ["sample(100)", "Selects about one record in 100, and the same records every time."],
];

function FilterHelp() {
  return (
    <Dialog title="How to search" onClose={closeDialog}>
      <div className="dialog-body">
        <dl className="examples" tabIndex={0}>
          {EXAMPLES.map(([filter, finds]) => (
            <div key={filter}>
              <dt>
                <code>{filter}</code>
              </dt>
              <dd className="muted">{finds}</dd>
            </div>
          ))}
        </dl>
        <p>
          Combine conditions with <code>and</code>, <code>or</code>, <code>not</code> and parentheses. In an open
          record, click the key, a field or a header to add it to the filter. With the keyboard, use the arrow keys and
          Enter.
        </p>
      </div>
    </Dialog>
  );
}

export const FilterHelpButton = () => (
  <Button kind="quiet" icon="info" label="How to search" onClick={() => openDialog(<FilterHelp />)} />
);
