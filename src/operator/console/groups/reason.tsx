// Why a group is behind. The broker writes the sentence.
import { LagReason } from "../api/schema";
import { href } from "../app/route";
import { Text } from "../text/Text";
import { Status, Tone } from "../ui/Badge";
import { Notice } from "../ui/Notice";

const LOOKS: Record<LagReason["kind"], [title: string, tone: Tone]> = {
  unknown: ["Not known", "plain"],
  caught_up: ["Caught up", "good"],
  keeps_up: ["Keeps up", "good"],
  catching_up: ["Catching up", "info"],
  steady: ["Stays behind", "warn"],
  slow: ["Too slow", "warn"],
  no_members: ["No members", "warn"],
  rebalancing: ["Rebalancing", "warn"],
  unread: ["Not read", "warn"],
  no_commits: ["No commits", "warn"],
  stuck: ["Stuck", "bad"],
  held: ["Held up", "bad"],
  lost: ["Records lost", "bad"],
  dead_letters_blocked: ["Dead letters blocked", "bad"],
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
  if (!reason) return null;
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
    <section aria-label="Why it is behind">
      <Notice tone={tone} title={title} text={reason.text} action={<Lead reason={reason} />} />
    </section>
  );
}
