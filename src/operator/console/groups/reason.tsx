// Why a group is behind. The broker writes the sentence.
import { LagReason } from "../api/schema";
import { href } from "../app/route";
import { UNKNOWN } from "../text/format";
import { Text } from "../text/Text";
import { Status, Tone } from "../ui/Badge";
import { Notice } from "../ui/Notice";

const LOOKS: Record<LagReason["kind"], [title: string, tone: Tone]> = {
  unknown: ["Unknown", "plain"],
  caught_up: ["Caught up", "good"],
  keeps_up: ["Keeping up", "good"],
  catching_up: ["Catching up", "info"],
  steady: ["Constant lag", "warn"],
  slow: ["Falling behind", "warn"],
  no_members: ["No members", "warn"],
  rebalancing: ["Rebalancing", "warn"],
  unread: ["Partition not consumed", "warn"],
  no_commits: ["No commits", "warn"],
  stuck: ["Stuck", "bad"],
  held: ["Blocked by a transaction", "bad"],
  lost: ["Records lost", "bad"],
  dead_letters_blocked: ["Cannot write dead-letter records", "bad"],
};

/** A broker of a later version may know more kinds. */
const lookOf = ({ kind }: LagReason) => (kind in LOOKS ? LOOKS[kind] : LOOKS.unknown);

export const isFine = (reason: LagReason) => lookOf(reason)[1] === "good";

function Lead({ reason: { kind, place, transactional_id } }: { reason: LagReason }) {
  if (kind === "held") return <a href={href(["transactions"], { q: transactional_id })}>Show the transaction</a>;
  if (kind !== "stuck" || !place) return null;
  const { topic, partition, offset } = place;
  const query = { partitions: partition, offset, order: "oldest", record: `${partition}-${offset}` };
  return <a href={href(["topics", topic, "records"], query)}>Show the record</a>;
}

export function ReasonCell({ reason }: { reason?: LagReason | null }) {
  if (!reason) return <>{UNKNOWN}</>;
  const [title, tone] = lookOf(reason);
  return (
    <div className="why">
      <Status tone={tone}>{title}</Status>
      {reason.kind !== "caught_up" && (
        <small>
          <Text>{reason.text}</Text> <Lead reason={reason} />
        </small>
      )}
    </div>
  );
}

export function ReasonNotice({ reason }: { reason: LagReason }) {
  const [title, tone] = lookOf(reason);
  return (
    <section aria-label="Status of the group">
      <Notice tone={tone} title={title} text={reason.text} action={<Lead reason={reason} />} />
    </section>
  );
}
