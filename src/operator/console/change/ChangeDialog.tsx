import { ReactNode, useEffect, useRef, useState } from "react";
import { ApiError, Call } from "../api/client";
import { sentence } from "../text/format";
import { visible } from "../text/Text";
import { Button, CopyButton } from "../ui/Button";
import { closeDialog, Dialog } from "../ui/Dialog";
import { Command } from "../ui/Empty";
import { Check, Form, TextField } from "../ui/fields";
import { Notice, Notices } from "../ui/Notice";
import { onlyNames, ResultTable } from "./ResultTable";
import { isUnanswered, Outcome, Pin, useChange } from "./useChange";

const LONGEST_COMMAND = 20_000;
const MOST_NOTES = 70;

/** The broker refuses a change that would lock the nodes out, unless it is forced. */
const needsForce = (outcome: Outcome | null) => outcome?.error?.report.code === "needs_force";

function Failure({ error, isDryRun }: { error: ApiError; isDryRun: boolean }) {
  let title = isDryRun ? "The dry run failed" : "The change failed";
  let advice = "";
  if (error.status === 413) {
    [title, advice] = ["The request is too large", "Nothing was changed."];
  } else if (error.status === 401 || error.status === 403) {
    [title, advice] = [error.status === 401 ? "You are not logged in" : "This is not allowed", "Nothing was changed."];
  } else if (!isDryRun && isUnanswered(error)) {
    [title, advice] = [
      "The change may have taken effect",
      "No answer confirms or denies it. Check before you repeat it.",
    ];
  } else if (!isDryRun && error.report.result) {
    title = "The change failed, in whole or in part";
  }
  return <Notice tone="bad" title={title} text={`${sentence(error.message)}\n${advice}`.trim()} />;
}

function EqualCommand({ command }: { command: string }) {
  if (command.length <= LONGEST_COMMAND) return <Command>{command}</Command>;
  const copy = <CopyButton text={command} label="Copy the command" />;
  return <Notice tone="info" text="The equal command is too long to show." action={copy} />;
}

function Details({ outcome: { report, error }, isDryRun }: { outcome: Outcome; isDryRun: boolean }) {
  const { result, notes, failures, command } = report;
  return (
    <>
      {error && <Failure error={error} isDryRun={isDryRun} />}
      <Notices tone="bad" lines={failures?.filter((line) => !error?.message.includes(line))} />
      <Notices tone={isDryRun ? "warn" : "info"} lines={notes?.map(sentence)} most={MOST_NOTES} />
      {!(isDryRun && notes?.length && onlyNames(result)) && <ResultTable result={result} />}
      {command && <EqualCommand command={command} />}
    </>
  );
}

function Done({ outcome, onClose, children }: { outcome: Outcome; onClose: () => void; children: ReactNode }) {
  return (
    <>
      <div className="dialog-body">
        <Notice tone="good" title="Done" />
        <Details outcome={outcome} isDryRun={false} />
        {children}
      </div>
      <footer>
        <Button kind="primary" autoFocus onClick={onClose}>
          Close
        </Button>
      </footer>
    </>
  );
}

function DryRun({ preview, hasPassed, isBusy }: { preview: Outcome | null; hasPassed: boolean; isBusy: boolean }) {
  return (
    <section className="preview" aria-label="Dry run" aria-live="polite" aria-busy={isBusy}>
      <h3>Dry run{hasPassed && <span>Nothing has changed yet</span>}</h3>
      {preview && <Details outcome={preview} isDryRun />}
      {!preview && (
        <p className="muted">
          {isBusy ? "Asking the broker…" : "Preview shows what would happen, and the equal command."}
        </p>
      )}
    </section>
  );
}

/** Force counts only for the very request that was refused. */
function useForce(call: Call | null) {
  const [forcedCall, setForcedCall] = useState("");
  const isForced = call !== null && forcedCall === JSON.stringify(call);
  return {
    forced: isForced ? { ...call, body: { ...call.body, force: true } } : call,
    isForced,
    setForced: (forces: boolean) => setForcedCall(forces ? JSON.stringify(call) : ""),
  };
}

interface Props {
  title: string;
  /** The name of the button that makes the change. */
  verb: string;
  /** Null while the form is not complete. */
  call: Call | null;
  about?: string;
  /** What the person must type, for a change that cannot be undone. */
  confirm?: string;
  /** The change is of use even if its dry run fails in part. */
  allowsFailures?: boolean;
  pin?: Pin;
  /** Adds to what is shown after the change. */
  after?: (result: unknown) => ReactNode;
  /** Runs as soon as the change is made. */
  onApplied?: () => void;
  /** Runs when the dialog closes after the change. */
  onDone?: () => void;
  children?: ReactNode;
}

/** Every change goes through this dialog: first its dry run, then the change itself. */
export function ChangeDialog(props: Props) {
  const { title, verb, call, about, confirm, allowsFailures, pin, after, onApplied, onDone, children } = props;
  const { forced, isForced, setForced } = useForce(call);
  const { busy, preview, applied, run } = useChange(forced, pin, onApplied);
  const [typed, setTyped] = useState("");
  const firstRun = useRef(run);
  const end = useRef<HTMLDivElement>(null);
  useEffect(() => void firstRun.current("preview"), []);
  useEffect(() => {
    if (preview ?? applied) end.current?.scrollIntoView({ block: "nearest" });
  }, [preview, applied]);

  if (applied && !applied.error) {
    const finish = () => {
      closeDialog();
      onDone?.();
    };
    return (
      <Dialog title={title} onClose={finish}>
        <Done outcome={applied} onClose={finish}>
          {after?.(applied.report.result)}
        </Done>
      </Dialog>
    );
  }

  const hasPassed = preview !== null && (!preview.error || Boolean(allowsFailures && preview.report.result));
  const isAllowed = hasPassed && (confirm === undefined || typed === confirm || typed === visible(confirm));
  return (
    <Dialog title={title} onClose={closeDialog} isBusy={busy === "apply"}>
      <Form onSubmit={() => void run(isAllowed && confirm !== undefined ? "apply" : "preview")}>
        <div className="dialog-body">
          {about && <p className="muted">{about}</p>}
          {children}
          {applied && <Details outcome={applied} isDryRun={false} />}
          <DryRun preview={preview} hasPassed={hasPassed} isBusy={busy === "preview"} />
          {(isForced || needsForce(preview)) && (
            <Check label="Force the change in spite of that" value={isForced} onChange={setForced} />
          )}
          {confirm !== undefined && (
            <TextField label={`Type ${visible(confirm)} to confirm`} value={typed} onChange={setTyped} />
          )}
          <div ref={end} className="dialog-end" />
        </div>
        <footer>
          <Button kind="quiet" disabled={busy === "apply"} onClick={closeDialog}>
            Cancel
          </Button>
          <Button type="submit" className="unseen" tabIndex={-1} aria-hidden disabled={!call} />
          <Button kind={hasPassed ? undefined : "primary"} disabled={!call} onClick={() => void run("preview")}>
            Preview
          </Button>
          <Button
            kind={!hasPassed ? undefined : confirm === undefined ? "primary" : "danger"}
            disabled={!isAllowed || busy !== null}
            onClick={() => void run("apply")}
          >
            {busy === "apply" ? "Working…" : verb}
          </Button>
        </footer>
      </Form>
    </Dialog>
  );
}
