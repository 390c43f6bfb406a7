import { useResource } from "../api/resource";
import { RunningMove } from "../api/schema";
import { ChangeButton } from "../change/ChangeButton";
import { bytes, plural, sentence, sum, words } from "../text/format";
import { openDialog } from "../ui/Dialog";
import { LocalTable, useListing } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Meter } from "../ui/Stats";
import { Column } from "../ui/Table";
import { TopicLink } from "../ui/View";
import { CancelMoves } from "./dialogs";

const COLUMNS: Column<RunningMove>[] = [
  { title: "Topic", cell: ({ topic }) => <TopicLink topic={topic} tab="partitions" /> },
  { title: "Partition", look: "number", cell: ({ partition }) => partition },
  { title: "Replicas", cell: ({ from, to }) => `${from.join(", ")} → ${to.join(", ")}` },
  {
    title: "Progress",
    cell: ({ topic, partition, copied_bytes, total_bytes }) => (
      <div className="metered">
        <Meter role="progressbar" label={`Reassignment of ${topic}-${partition}`} share={copied_bytes / total_bytes} />
        {bytes(copied_bytes)} of {bytes(total_bytes)}
      </div>
    ),
  },
  {
    title: "State",
    look: "prose",
    cell: ({ state, reason }) => (reason ? `${words(state)}. ${sentence(reason)}` : words(state)),
  },
  {
    title: "Actions",
    look: "actions",
    cell: ({ topic, partition }) => (
      <ChangeButton
        kind="quiet"
        label={`Cancel the reassignment of ${topic}-${partition}`}
        onClick={() => openDialog(<CancelMoves topic={topic} partition={partition} />)}
      >
        Cancel
      </ChangeButton>
    ),
  },
];

/** With a broker: only the moves to and from it, and no panel without such a move. */
export function MovesPanel({ broker }: { broker?: number }) {
  const moves = useResource<RunningMove[]>("v1/topics/moves", 3000);
  const listing = useListing("moves-");
  const isOwn = ({ from, to }: RunningMove) => broker === undefined || from.includes(broker) !== to.includes(broker);
  const own = moves.data?.filter(isOwn) ?? [];
  const count = own.length;
  const copied = `${bytes(sum(own, (one) => one.copied_bytes))} of ${bytes(sum(own, (one) => one.total_bytes))}`;
  if (broker !== undefined && count === 0) return null;
  return (
    <Panel
      title="Reassignments"
      of={moves}
      detail={count > 0 && `${plural(count, "partition")} · ${copied} copied`}
      tools={
        count > 0 &&
        broker === undefined && (
          <ChangeButton onClick={() => openDialog(<CancelMoves />)}>Cancel all reassignments</ChangeButton>
        )
      }
    >
      {() => (
        <LocalTable
          label="Reassignments"
          listing={listing}
          rows={own}
          columns={COLUMNS}
          empty={
            <p className="nothing">
              No reassignment is in progress. Reassignments start when you reassign replicas, or decommission or replace
              a broker.
            </p>
          }
        />
      )}
    </Panel>
  );
}
