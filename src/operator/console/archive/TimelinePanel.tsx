import { pathOf } from "../api/client";
import { useResource } from "../api/resource";
import { Timeline } from "../api/schema";
import { setParams, useParam } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { bytes, integer, offsetRange } from "../text/format";
import { dateTime, parseTime } from "../text/time";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { Notice, Notices } from "../ui/Notice";
import { Panel } from "../ui/Panel";
import { Brush } from "./Brush";
import { RestoreDialog } from "./dialogs";
import { SpanCard } from "./SpanCard";
import { clamp, KINDS, Range, rangeOf } from "./timeline";
import { TimelineChart } from "./TimelineChart";

function Legend({ timeline: { partitions, partitions_total, hourly_files_until } }: { timeline: Timeline }) {
  const used = new Set<string>(partitions.flatMap(({ spans }) => spans.map(({ kind }) => kind)));
  return (
    <div className="legend timeline-legend">
      {Object.entries(KINDS).map(
        ([kind, name]) =>
          used.has(kind) && (
            <span key={kind}>
              <i className={`swatch ${kind}`} />
              {name}
            </span>
          ),
      )}
      {hourly_files_until !== null && (
        <span>
          <i className="swatch hourly" />
          Hourly files are complete up to {dateTime(hourly_files_until)}
        </span>
      )}
      {partitions_total > partitions.length && (
        <span>
          The first {partitions.length} of {integer(partitions_total)} partitions
        </span>
      )}
      <span className="tools">Bars show record counts. Drag to select a time range. Times are in UTC.</span>
    </div>
  );
}

function gapsOf({ partitions }: Timeline): string[] {
  return partitions.flatMap(({ partition, spans }) =>
    spans
      .filter(({ kind }) => kind === "gap")
      .map((gap) => `Partition ${partition}: ${offsetRange(gap.start_offset, gap.end_offset)}`),
  );
}

function archivedSize({ is_archived, archived_bytes }: Timeline, failures: string[] = []): string {
  if (archived_bytes > 0) return `${bytes(archived_bytes)} in the archive`;
  if (!is_archived) return "This topic is not archived";
  return failures.length > 0 ? "Archived size unknown" : "Nothing in the archive yet";
}

function DeletedTopic({ timeline: { topic, deleted_topic_id: id } }: { timeline: Timeline }) {
  if (!id) return null;
  const restore = () => openDialog(<RestoreDialog topic={topic} exists={false} topicId={id} selection={{}} />);
  return (
    <Notice
      tone="warn"
      text="A topic with this name was deleted, and the archive has its records. A restore puts them before the records that the topic has now."
      action={
        <ChangeButton icon="archive" onClick={restore}>
          Restore the deleted topic
        </ChangeButton>
      }
    />
  );
}

export function TimelinePanel({ topic }: { topic: string }) {
  const resource = useResource<Timeline>(pathOf("topics", topic, "/timeline"), 15_000);
  const [from, to] = [useParam("from"), useParam("to")];
  const timeline = resource.data;
  const whole = timeline && rangeOf(timeline);
  if (!timeline || !whole) {
    return (
      <Panel title="Timeline" of={resource}>
        {(loaded) => (
          <>
            <DeletedTopic timeline={loaded} />
            <Empty icon="archive" title="No records to show">
              The timeline shows when records were written, and whether they are on disk or in the archive.
            </Empty>
          </>
        )}
      </Panel>
    );
  }
  const start = clamp(parseTime(from, timeline.now) ?? whole.from, whole.from, whole.to);
  const span = { from: start, to: clamp(parseTime(to, timeline.now) ?? whole.to, start, whole.to) };
  const choose = (chosen: Range) =>
    setParams({
      from: chosen.from > whole.from && dateTime(chosen.from),
      to: chosen.to < whole.to && dateTime(chosen.to),
    });
  return (
    <>
      <Panel title="Timeline" detail={archivedSize(timeline, resource.failures)} of={resource}>
        {() => (
          <>
            <DeletedTopic timeline={timeline} />
            <TimelineChart timeline={timeline} whole={whole}>
              <Brush whole={whole} span={span} onChange={choose} />
            </TimelineChart>
            <Legend timeline={timeline} />
            <Notices tone="warn" title="These records are missing from the archive" lines={gapsOf(timeline)} />
          </>
        )}
      </Panel>
      <SpanCard topic={topic} timeline={timeline} span={span} wholeStart={dateTime(whole.from)} />
    </>
  );
}
