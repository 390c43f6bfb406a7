import { useState } from "react";
import { DeadLetters } from "../api/schema";
import { hrefWith, href, setParams, useParam } from "../app/route";
import { ReplayDialog } from "../archive/dialogs";
import { ChangeButton } from "../change/ChangeButton";
import { RecordDetail } from "../records/RecordDetail";
import { isComplete } from "../records/scan";
import { ScanStatus } from "../records/ScanStatus";
import { useScan } from "../records/useScan";
import { integer, largest, plural, sum } from "../text/format";
import { Text, visible } from "../text/Text";
import { dateTime } from "../text/time";
import { Badge } from "../ui/Badge";
import { Button } from "../ui/Button";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { Choices, Segments } from "../ui/fields";
import { Notice } from "../ui/Notice";
import { Card } from "../ui/Panel";
import { Meter } from "../ui/Stats";
import { rememberSent, useLastSent } from "./sent";

interface Props {
  topic: string;
  from?: string;
  /** The search has seen all records of the span. */
  isCounted: boolean;
}

const WHY_BARE =
  "A share group copies these only with errors.deadletterqueue.copy.record.enable=true. The headers name the topic, partition and offset of each original.";

function Amount({ topic, isCounted, groups }: Props & { groups: DeadLetters[] }) {
  const sent = useLastSent(
    topic,
    groups.map(({ filter }) => filter),
  );
  const amount = plural(
    sum(groups, ({ count }) => count),
    "record",
  );
  return (
    <>
      <Notice
        tone="info"
        text={`This sends ${isCounted ? "" : "at least "}${amount} back, and those that have come since the search.`}
      />
      {sent && (
        <Notice
          tone="warn"
          text={`You have sent ${plural(sent.count, "record")} of this kind back at ${dateTime(sent.time)} UTC. They may be sent again.`}
        />
      )}
    </>
  );
}

function sendBack(scope: Props, groups: DeadLetters[]) {
  const { topic, from } = scope;
  const filter = groups.map((group) => (groups.length > 1 ? `(${group.filter})` : group.filter)).join(" or ");
  openDialog(
    <ReplayDialog
      topic={topic}
      origin={groups[0]?.topic ?? ""}
      selection={{ from, filter: filter || undefined }}
      onSent={() => rememberSent(topic, groups)}
    >
      <Amount {...scope} groups={groups} />
    </ReplayDialog>,
  );
}

function Reason({ group, most, ...scope }: Props & { group: DeadLetters; most: number }) {
  const isOpen = useParam("example") === group.filter;
  const { reason, count, first_time, last_time, filter, example } = group;
  const sent = useLastSent(scope.topic, [filter]);
  return (
    <li>
      <div className="reason">
        <div className="amount">
          <strong>{integer(count)}</strong>
          <Meter label="Share of the largest group" share={count / most} tone="warn" />
        </div>
        <div>
          <p>
            <Text>{reason || "No reason is given"}</Text>
          </p>
          <span className="muted">
            {dateTime(first_time)} to {dateTime(last_time)} UTC
          </span>{" "}
          {sent && (
            <Badge tone="good">
              {integer(sent.count)} sent back at {dateTime(sent.time)}
            </Badge>
          )}
        </div>
        <div className="tools">
          <a className="button quiet" href={hrefWith({ example: isOpen ? null : filter })} aria-expanded={isOpen}>
            Example
          </a>
          <a
            className="button quiet"
            href={href(["topics", scope.topic, "records"], { filter, from: scope.from, origin: group.topic })}
          >
            Records
          </a>
          {!group.is_bare && (
            <ChangeButton
              icon="replay"
              label={`Send back: ${visible(reason)}`}
              onClick={() => sendBack(scope, [group])}
            >
              Send back
            </ChangeButton>
          )}
        </div>
      </div>
      {group.is_bare && (
        <Notice
          tone="warn"
          title="These letters have no key and no value, so they cannot be sent back"
          text={WHY_BARE}
        />
      )}
      {isOpen && <RecordDetail topic={scope.topic} record={example} />}
    </li>
  );
}

const SPANS: Choices<string> = [
  ["-1h", "1 hour"],
  ["-1d", "1 day"],
  ["-7d", "7 days"],
  ["", "All"],
];

export function Letters({ topic }: { topic: string }) {
  const since = useParam("since");
  const [round, setRound] = useState(0);
  const from = since || undefined;
  const scan = useScan(topic, { mode: "dead_letters", from }, round);
  const scope = { topic, from, isCounted: isComplete(scan) && scan.unscanned.length === 0 };
  const groups = [...scan.dead_letters].sort((a, b) => b.count - a.count);
  const most = largest(groups, ({ count }) => count) ?? 1;
  const ungrouped = scan.matched - sum(groups, ({ count }) => count);
  const spans = (
    <Segments label="Span" value={since} onChange={(value) => setParams({ since: value })} choices={SPANS} />
  );
  return (
    <>
      <Card title="Search" lead={spans} tools={<Button onClick={() => setRound(round + 1)}>Search again</Button>}>
        <ScanStatus scan={scan} />
        {ungrouped > 0 && (
          <Notice
            tone="info"
            text={`${plural(ungrouped, "record")} in none of the groups below. Choose a shorter span to see more groups.`}
          />
        )}
        {isComplete(scan) && groups.length === 0 && (
          <Empty icon="letter" title="No dead letters here">
            No record of this span says why it has failed.
          </Empty>
        )}
      </Card>
      {[...new Set(groups.map((group) => group.topic))].map((origin) => {
        const own = groups.filter((group) => group.topic === origin);
        const whole = own.filter(({ is_bare }) => !is_bare);
        const all = whole.length > 1 && (
          <ChangeButton kind="primary" icon="replay" onClick={() => sendBack(scope, whole)}>
            {whole.length < own.length ? "Send all with records back" : "Send all back"}
          </ChangeButton>
        );
        return (
          <Card
            key={origin ?? ""}
            title={origin === null ? "Of unknown origin" : `From ${origin}`}
            detail={`${plural(
              sum(own, ({ count }) => count),
              "record",
            )}, ${plural(own.length, "reason")}`}
            tools={all}
          >
            <ul className="reasons">
              {own.map((group) => (
                <Reason key={group.filter} {...scope} group={group} most={most} />
              ))}
            </ul>
          </Card>
        );
      })}
    </>
  );
}
