import { useResource } from "../api/resource";
import { Erasure, ErasurePlace } from "../api/schema";
import { capital, integer, sentence, UNKNOWN } from "../text/format";
import { Text } from "../text/Text";
import { dateTime } from "../text/time";
import { Status, Tone } from "../ui/Badge";
import { LocalTable, SearchBox, useListing } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";

const TONES: Record<Erasure["state"], Tone> = { done: "good", pending: "info", incomplete: "bad", cancelled: "warn" };

const topicsOf = ({ places }: Erasure) => [...new Set(places.map(({ topic }) => topic))].join(", ");
const isDone = ({ state }: ErasurePlace) => state === "done";

function Progress({ places }: Erasure) {
  return (
    <>
      {places.filter(isDone).length} of {places.length} done
      {places
        .filter((one) => !isDone(one))
        .map(({ topic, place, state, reason }) => (
          <div key={`${topic} ${place}`}>
            <Text>{sentence(`${place} (${topic}) is ${state}: ${reason}`)}</Text>
          </div>
        ))}
    </>
  );
}

const COLUMNS: Column<Erasure>[] = [
  { title: "ID", look: "mono", cell: ({ id }) => id },
  { title: "Topics", look: "prose", cell: topicsOf },
  { title: "State", cell: ({ state }) => <Status tone={TONES[state]}>{capital(state)}</Status> },
  { title: "Places", look: "prose", cell: (one) => <Progress {...one} /> },
  {
    title: "Erased copies",
    look: "number minor",
    cell: ({ places }) => integer(places.reduce((sum, { erased }) => sum + erased, 0)),
  },
  { title: "Ordered by", look: "minor", cell: ({ principal }) => <Text>{principal || UNKNOWN}</Text> },
  { title: "Begun (UTC)", look: "minor", cell: ({ begun }) => (begun ? dateTime(Date.parse(begun)) : UNKNOWN) },
];

/** It takes no room in a cluster that has had no erasure. */
export function ErasuresPanel() {
  const erasures = useResource<Erasure[]>("v1/erasures");
  const listing = useListing("erasures-");
  if (!erasures.data?.length) return null;
  return (
    <Panel title="Erasures" of={erasures} tools={<SearchBox label="Search erasures" listing={listing} />}>
      {(rows) => (
        <LocalTable
          label="Erasures"
          listing={listing}
          rows={rows}
          rowKey={({ id }) => id}
          columns={COLUMNS}
          textOf={(one) => `${one.id} ${topicsOf(one)}`}
          empty={null}
        />
      )}
    </Panel>
  );
}
