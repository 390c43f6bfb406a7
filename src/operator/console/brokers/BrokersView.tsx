import { useActivity, useBrokers } from "../api/cluster";
import { Broker } from "../api/schema";
import { href } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { bytes, bytesPerSecond, integer, UNKNOWN } from "../text/format";
import { openDialog } from "../ui/Dialog";
import { LocalTable, useListing } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { NameLink, View } from "../ui/View";
import { ElectLeaders, Reassign } from "./dialogs";
import { MovesPanel } from "./MovesPanel";
import { addressOf, BrokerState, DiskMeter } from "./parts";

export function BrokersView() {
  const listing = useListing();
  const loads = useActivity(1).data?.brokers;
  const loadOf = (broker: Broker) => loads?.find(({ id }) => id === broker.id);
  const columns: Column<Broker>[] = [
    {
      title: "Broker",
      sort: "id",
      by: ({ id }) => id,
      cell: ({ id }) => <NameLink to={href(["brokers", id])}>{`Broker ${id}`}</NameLink>,
    },
    { title: "State", cell: (broker) => <BrokerState broker={broker} /> },
    { title: "Address", look: "mono minor", cell: addressOf },
    { title: "Rack", sort: "rack", by: ({ rack }) => rack, cell: ({ rack }) => rack ?? UNKNOWN },
    {
      title: "Leaders",
      look: "number",
      sort: "leaders",
      by: ({ leaders }) => leaders,
      cell: ({ leaders }) => integer(leaders),
    },
    {
      title: "Replicas",
      look: "number minor",
      sort: "replicas",
      by: ({ replicas }) => replicas,
      cell: ({ replicas }) => integer(replicas),
    },
    { title: "Bytes in", look: "number minor", cell: (broker) => bytesPerSecond(loadOf(broker)?.bytes_in) },
    { title: "Bytes out", look: "number minor", cell: (broker) => bytesPerSecond(loadOf(broker)?.bytes_out) },
    { title: "Size", look: "number minor", cell: (broker) => bytes(loadOf(broker)?.size_bytes) },
    { title: "Disk", look: "minor", cell: ({ id }) => <DiskMeter broker={id} /> },
  ];
  const actions = (
    <>
      <a className="button" href={href(["brokers", "defaults"])}>
        Cluster-wide settings
      </a>
      <ChangeButton onClick={() => openDialog(<ElectLeaders />)}>Elect leaders</ChangeButton>
      <ChangeButton onClick={() => openDialog(<Reassign />)}>Reassign replicas</ChangeButton>
    </>
  );
  return (
    <View title="Brokers" summary="Select a broker to drain, replace or decommission it." actions={actions}>
      <Panel title="All brokers" of={useBrokers()}>
        {(brokers) => (
          <LocalTable
            label="Brokers"
            listing={listing}
            rows={brokers}
            rowKey={({ id }) => id}
            columns={columns}
            empty={<p className="nothing">No broker is registered.</p>}
          />
        )}
      </Panel>
      <MovesPanel />
    </View>
  );
}
