import { useEffect, useRef, useState } from "react";
import { asApiError, pathOf, send } from "../api/client";
import { Search } from "../api/schema";
import { useParam } from "../app/route";
import { bytes, integer, plural, sum } from "../text/format";
import { Button } from "../ui/Button";
import { closeDialog, Dialog } from "../ui/Dialog";
import { Choices, Select } from "../ui/fields";
import { Notice } from "../ui/Notice";
import { Meter } from "../ui/Stats";
import { columnsOf } from "./columns";
import { csvHead, csvRows } from "./csv";
import { save } from "./record";

const LARGEST_FILE = 256_000_000;

interface Export {
  state: "ready" | "running" | "paused" | "done";
  cursor?: string;
  /** The fields for the columns of CSV; none for whole values. Missing for lines of JSON. */
  csv?: string[];
  records: number;
  size: number;
  files: number;
  total?: number;
  remaining: number;
  unscanned: number;
  fault?: string;
}

/** Saves one file: up to the end, the largest size, an error or a stop. The result tells where to go on. */
async function exportFile(
  topic: string,
  options: Search,
  from: Export,
  signal: AbortSignal,
  show: (now: Export) => void,
): Promise<Export> {
  const parts: Blob[] = [];
  let now: Export = { ...from, state: "running", fault: undefined };
  try {
    while (now.state === "running" && sum(parts, ({ size }) => size) < LARGEST_FILE) {
      show(now);
      const call = {
        method: "POST",
        path: pathOf("topics", topic, "/export"),
        body: { ...options, cursor: now.cursor },
      } as const;
      const { headers, body } = await send(call, { signal, timeoutMs: 120_000 });
      const count = (name: string) => Number(headers.get(`X-Tributary-${name}`));
      const cursor = headers.get("X-Tributary-Cursor") ?? undefined;
      if (cursor !== undefined && cursor === now.cursor && body.byteLength === 0) {
        now = { ...now, fault: "The remaining partitions cannot be read right now. Continue when they have a leader." };
        break;
      }
      const part = new Blob([from.csv ? csvRows(body, from.csv) : body]);
      parts.push(part);
      now = {
        ...now,
        state: cursor === undefined ? "done" : "running",
        cursor,
        records: now.records + count("Records"),
        size: now.size + part.size,
        total: now.total ?? count("Remaining") + count("Records"),
        remaining: count("Remaining"),
        unscanned: now.unscanned + count("Unscanned"),
      };
    }
  } catch (error) {
    if (!signal.aborted) now = { ...now, fault: asApiError(error).message };
  }
  const files = now.files + (now.size > from.size ? 1 : 0);
  const name = files === 1 && now.state === "done" ? topic : `${topic}.part${files}`;
  if (files > now.files)
    save(from.csv ? [csvHead(from.csv), ...parts] : parts, `${name}.${from.csv ? "csv" : "jsonl"}`);
  return { ...now, files, state: now.state === "done" ? "done" : "paused" };
}

const FORMATS: Choices<string> = [
  ["json", "JSON Lines"],
  ["csv", "CSV"],
];

function Format({ job, onChange }: { job: Export; onChange: (job: Export) => void }) {
  const columns = columnsOf(useParam("columns"));
  return (
    <>
      <p className="muted">
        Exports every record that matches this search,{" "}
        {job.csv ? "with the columns shown in the list" : "as one JSON object per line"}. Each file holds up to{" "}
        {bytes(LARGEST_FILE)}.
      </p>
      {job.state === "ready" && (
        <Select
          label="Format"
          value={job.csv ? "csv" : "json"}
          onChange={(format) => onChange({ ...job, csv: format === "csv" ? columns : undefined })}
          choices={FORMATS}
        />
      )}
    </>
  );
}

export function ExportDialog({ topic, options }: { topic: string; options: Search }) {
  const [job, setJob] = useState<Export>({ state: "ready", records: 0, size: 0, files: 0, remaining: 0, unscanned: 0 });
  const controller = useRef<AbortController>();
  useEffect(() => () => controller.current?.abort(), []);
  const { state, records, size, total, remaining, unscanned, fault } = job;
  const start = () => {
    controller.current = new AbortController();
    void exportFile(topic, options, job, controller.current.signal, setJob).then(setJob);
  };
  const amount = `${plural(records, "record")}, ${bytes(size)}`;
  return (
    <Dialog title={`Export from ${topic}`} onClose={closeDialog} small>
      <div className="dialog-body">
        <Format job={job} onChange={setJob} />
        {state === "running" && (
          <div className="metered">
            <Meter role="progressbar" label="Exported" share={total ? 1 - remaining / total : 0} />
            {amount}
          </div>
        )}
        {state === "paused" && (
          <Notice
            tone="warn"
            title="The export is not complete"
            text={`Saved so far: ${amount}. Select Continue to save the next file.`}
          />
        )}
        {state === "done" && (
          <Notice
            tone={unscanned > 0 ? "warn" : "good"}
            title={unscanned > 0 ? "Partly done" : "Done"}
            text={records > 0 ? `Saved ${amount}.` : "No record matches, so no file was saved."}
          />
        )}
        {unscanned > 0 && (
          <Notice tone="warn" text={`${integer(unscanned)} offsets could not be read and were skipped.`} />
        )}
        {fault && <Notice tone="bad" text={fault} />}
      </div>
      <footer>
        <Button kind="quiet" onClick={closeDialog}>
          Close
        </Button>
        {state !== "done" && (
          <Button kind="primary" onClick={state === "running" ? () => controller.current?.abort() : start}>
            {{ ready: "Export", running: "Stop", paused: "Continue" }[state]}
          </Button>
        )}
      </footer>
    </Dialog>
  );
}
