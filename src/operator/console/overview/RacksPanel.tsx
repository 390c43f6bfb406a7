import { useBrokers, useHealth } from "../api/cluster";
import { Activity, Broker } from "../api/schema";
import { href } from "../app/route";
import { BrokerState, DiskMeter, stateOf } from "../brokers/parts";
import { bytesPerSecond, integer, plural } from "../text/format";
import { Text } from "../text/Text";
import { Badge } from "../ui/Badge";
import { Panel } from "../ui/Panel";

function BrokerTile({ broker, activity }: { broker: Broker; activity?: Activity }) {
  const load = activity?.brokers.find(({ id }) => id === broker.id);
  return (
    <a className="tile" href={href(["brokers", broker.id])} data-state={stateOf(broker)}>
      <div className="spread">
        <strong>Broker {broker.id}</strong>
        <BrokerState broker={broker} />
      </div>
      <div className="spread">
        <span>Leaders</span>
        {integer(broker.leaders)} of {integer(broker.replicas)}
      </div>
      <div className="spread">
        <span>Bytes in</span>
        {bytesPerSecond(load?.bytes_in)}
      </div>
      <div className="spread">
        <span>Disk</span>
        <DiskMeter broker={broker.id} />
      </div>
    </a>
  );
}

export function RacksPanel({ activity }: { activity?: Activity }) {
  const health = useHealth().data;
  const spare = health?.spare_racks ?? null;
  const detail =
    spare === null
      ? undefined
      : spare > 0
        ? `Tolerates the loss of ${plural(spare, "rack")}`
        : "Does not tolerate the loss of a rack";
  return (
    <Panel title="Racks" detail={detail} of={useBrokers()}>
      {(brokers) => (
        <div className="racks">
          {[...new Set(brokers.map(({ rack }) => rack))].sort().map((rack) => (
            <div key={rack ?? ""}>
              <h3>
                <Text>{rack ?? "No rack"}</Text>
                {rack !== null && health?.lost_racks.includes(rack) && <Badge tone="bad">Offline</Badge>}
              </h3>
              {brokers
                .filter((broker) => broker.rack === rack)
                .map((broker) => (
                  <BrokerTile key={broker.id} broker={broker} activity={activity} />
                ))}
            </div>
          ))}
        </div>
      )}
    </Panel>
  );
}
