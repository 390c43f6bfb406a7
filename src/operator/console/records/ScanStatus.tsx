import { ReactNode } from "react";
import { Unscanned } from "../api/schema";
import { useParam } from "../app/route";
import { bytes, integer, offsetRange, plural, sentence } from "../text/format";
import { Text } from "../text/Text";
import { Status } from "../ui/Badge";
import { Button } from "../ui/Button";
import { Notice, Notices } from "../ui/Notice";
import { Age } from "../ui/Panel";
import { Meter } from "../ui/Stats";
import { hasLostItsPlace, isComplete } from "./scan";
import { RunningScan } from "./useScan";

function State({ scan, isTail }: { scan: RunningScan; isTail: boolean }) {
  if (scan.error) return <Status tone="bad">{scan.isRunning ? "Retrying" : "Failed"}</Status>;
  if (scan.isRunning) return <Status tone="info">{isTail ? "Live" : "Searching"}</Status>;
  if (isTail) return <Status>Paused</Status>;
  if (isComplete(scan))
    return scan.unscanned.length > 0 ? <Status tone="warn">Partly done</Status> : <Status tone="good">Done</Status>;
  if (scan.stopped === "error") return <Status tone="warn">Some partitions are unavailable</Status>;
  return <Status>{scan.stopped === "limit" ? "More available" : "Stopped"}</Status>;
}

function lineOf({ partition, start_offset, end_offset, reason }: Unscanned): string {
  const isKnown =
    start_offset !== null &&
    end_offset !== null &&
    Number(start_offset) >= 0 &&
    Number(end_offset) > Number(start_offset);
  return `Partition ${partition}${isKnown ? `, ${offsetRange(start_offset, end_offset)}` : ""}: ${reason}`;
}

/** How far a search is, why it has stopped, and what it has not seen. */
export function ScanStatus({
  scan,
  isTail = false,
  children,
}: {
  scan: RunningScan;
  isTail?: boolean;
  children?: ReactNode;
}) {
  const { matched, scanned_records, scanned_bytes, unparsable, skipped, error, isRunning } = scan;
  const typed = useParam("filter");
  const remaining = isTail ? 0 : Number(scan.remaining);
  const uncounted = isTail ? 0 : scan.uncounted_partitions.length;
  const facts = [`${integer(matched)} matched`, `${integer(scanned_records)} scanned (${bytes(scanned_bytes)})`];
  if (remaining > 0) facts.push(`${integer(scan.remaining)} left`);
  if (uncounted > 0) facts.push(`${plural(uncounted, "partition")} not counted`);
  if (unparsable > 0) facts.push(`${integer(unparsable)} unreadable`);
  if (skipped > 0) facts.push(`${plural(skipped, "offset")} skipped to keep up`);
  return (
    <>
      <div className="scan" role="group" aria-label="Progress of the search">
        <span role="status">
          <State scan={scan} isTail={isTail} />
        </span>
        <span className="muted">{facts.join(" · ")}</span>
        {scan.filter && scan.filter !== typed && (
          <span className="muted">
            Interpreted as{" "}
            <code>
              <Text>{scan.filter}</Text>
            </code>
          </span>
        )}
        {remaining > 0 && (isRunning || scan.stopped !== "limit") && (
          <Meter role="progressbar" label="Scanned" share={scanned_records / (scanned_records + remaining)} />
        )}
        <div className="tools">
          <Age of={scan} />
          {(isTail || !isComplete(scan)) && (
            <Button kind="quiet" icon={isRunning ? "pause" : "play"} onClick={isRunning ? scan.stop : scan.start}>
              {isRunning ? "Stop" : hasLostItsPlace(scan) ? "Search again" : "Continue"}
            </Button>
          )}
          {children}
        </div>
      </div>
      {error && <Notice tone="bad" text={sentence(error.message)} />}
      {unparsable > 0 && (
        <Notice
          tone="warn"
          title={`The filter could not read ${plural(unparsable, "record")}, so matches may be missing`}
          text={`For example, ${scan.unparsable_example}`}
        />
      )}
      <Notices tone="warn" title="Not scanned" lines={scan.unscanned.map(lineOf)} />
    </>
  );
}
