import { useState } from "react";
import { Timeline } from "../api/schema";
import { href, setParams, useParam } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { isComplete } from "../records/scan";
import { ScanStatus } from "../records/ScanStatus";
import { useScan } from "../records/useScan";
import { compact, integer } from "../text/format";
import { Button } from "../ui/Button";
import { openDialog } from "../ui/Dialog";
import { Form, TextField } from "../ui/fields";
import { Card } from "../ui/Panel";
import { ReplayDialog, RestoreDialog, Selection } from "./dialogs";
import { Range } from "./timeline";

function Count({ topic, selection, round }: { topic: string; selection: Selection; round: number }) {
  const scan = useScan(topic, { ...selection, mode: "count", order: "oldest" }, round);
  const isExact = isComplete(scan) && scan.unscanned.length === 0;
  return (
    <>
      <ScanStatus scan={scan} />
      {scan.time !== undefined && (
        <p className="tally">
          {!isExact && "At least "}
          <strong>{integer(scan.matched)}</strong> {scan.matched === 1 ? "record matches" : "records match"}
        </p>
      )}
    </>
  );
}

/** Buckets that the span covers in part count in part. */
function estimate({ buckets }: Timeline, span: Range): number {
  return buckets.reduce((all, { from_time, to_time, records }) => {
    const covered = Math.min(to_time, span.to) - Math.max(from_time, span.from);
    return covered < 0 ? all : all + records * (to_time > from_time ? covered / (to_time - from_time) : 1);
  }, 0);
}

interface Props {
  topic: string;
  timeline: Timeline;
  span: Range;
  wholeStart: string;
}

function Copies({ topic, timeline, selection }: Pick<Props, "topic" | "timeline"> & { selection: Selection }) {
  const { exists, archived_bytes } = timeline;
  const from = useParam("from") || undefined;
  const restore = () => openDialog(<RestoreDialog topic={topic} exists={exists} selection={{ ...selection, from }} />);
  const replay = () => openDialog(<ReplayDialog topic={topic} selection={selection} />);
  return (
    <div className="tools">
      {archived_bytes > 0 && (
        <ChangeButton kind={exists ? undefined : "primary"} icon="archive" onClick={restore}>
          Restore
        </ChangeButton>
      )}
      {exists && (
        <ChangeButton kind="primary" icon="replay" onClick={replay}>
          Replay
        </ChangeButton>
      )}
    </div>
  );
}

export function SpanCard({ topic, timeline, span, wholeStart }: Props) {
  const [from, to, filter] = [useParam("from"), useParam("to"), useParam("filter")];
  const [counted, setCounted] = useState({ selection: "", round: 0 });
  const { exists } = timeline;
  // Only a replay or search with a start also reads the archive. A late record can be older than the timeline.
  const selection = { from: from || "1970-01-01", to: to || undefined, filter: filter || undefined };
  const key = JSON.stringify([from, to, filter]);
  const count = () => setCounted({ selection: key, round: counted.round + 1 });
  return (
    <Card
      title="Selected time range"
      detail={`About ${compact(Math.round(estimate(timeline, span)))} records before filtering`}
      tools={
        (from || to) && (
          <Button kind="quiet" onClick={() => setParams({ from: null, to: null })}>
            Select all
          </Button>
        )
      }
    >
      <Form className="query" onSubmit={count}>
        <div className="fields span-fields">
          <TextField
            label="From (UTC)"
            placeholder={wholeStart}
            value={from}
            onChange={(text) => setParams({ from: text })}
          />
          <TextField
            label="To (UTC)"
            placeholder="End of the topic"
            value={to}
            onChange={(text) => setParams({ to: text })}
          />
          {exists && (
            <TextField
              label="Filter"
              className="mono"
              placeholder='json("/price") > 100 and key starts_with "eu-"'
              value={filter}
              onChange={(text) => setParams({ filter: text })}
            />
          )}
        </div>
        <div className="query-line">
          {exists && (
            <Button type="submit" icon="search">
              Count
            </Button>
          )}
          {exists && (
            <a className="button" href={href(["topics", topic, "records"], { ...selection, order: "oldest" })}>
              Show records
            </a>
          )}
          {!exists && (
            <span className="muted">This topic has been deleted. Restore it to search or replay its records.</span>
          )}
          <Copies topic={topic} timeline={timeline} selection={selection} />
        </div>
      </Form>
      {counted.selection === key && <Count topic={topic} selection={selection} round={counted.round} />}
    </Card>
  );
}
