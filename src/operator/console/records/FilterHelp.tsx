import { Button } from "../ui/Button";
import { closeDialog, Dialog, openDialog } from "../ui/Dialog";

const EXAMPLES: [filter: string, finds: string][] = [
  ["4711 refund", "All these words in the key, the value or a header, ignoring case."],
  ['"not found" OR timeout', "A phrase, or a word. OR and NOT need capitals."],
  [
    "order.total > 100 and key = eu-1",
    "Fields of JSON, Avro or Protobuf, and key, value, partition, offset or timestamp.",
  ],
  ["items[0].name contains bolt", "A part of a field, ignoring case."],
  ['country in ("DE", "FR")', "One of several values."],
  ['key starts_with "eu-"', "A beginning."],
  ['value =~ "time(d )?out"', "A regular expression."],
  ['not header("trace") exists', "A header or field that is missing."],
  ['json("/a.b/0") == 5', "A field by its JSON Pointer. Links and replays take only this form."],
  ["sample(100)", "One record in a hundred, always the same ones."],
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
          Join conditions with <code>and</code>, <code>or</code>, <code>not</code> and parentheses. In an open record, a
          click on the key, a field or a header adds its condition. The arrow keys and Enter do the same.
        </p>
      </div>
    </Dialog>
  );
}

export const FilterHelpButton = () => (
  <Button kind="quiet" icon="info" label="How to search" onClick={() => openDialog(<FilterHelp />)} />
);
