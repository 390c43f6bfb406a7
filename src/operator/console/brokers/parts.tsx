import { useHealth } from "../api/cluster";
import { Broker } from "../api/schema";
import { bytes, sum, UNKNOWN, words } from "../text/format";
import { Status } from "../ui/Badge";
import { Meter } from "../ui/Stats";

const TONES = { RUNNING: "good", DRAINED: "warn", SILENT: "bad", OFFLINE: "bad" } as const;

export const addressOf = ({ host, port }: Broker) => (host === null ? UNKNOWN : `${host}:${port ?? ""}`);

export const stateOf = ({ state, silent }: Broker) => (silent ? "SILENT" : state);

export const stateNameOf = (broker: Broker) => (broker.silent ? "Unresponsive" : words(broker.state));

export const BrokerState = ({ broker }: { broker: Broker }) => (
  <Status tone={TONES[stateOf(broker)]}>{stateNameOf(broker)}</Status>
);

export function DiskMeter({ broker }: { broker: number }) {
  const dirs = useHealth().data?.log_dirs.filter((dir) => dir.broker === broker) ?? [];
  const total = sum(dirs, (dir) => dir.total_bytes);
  const free = sum(dirs, (dir) => dir.usable_bytes);
  if (total === 0) return <>{UNKNOWN}</>;
  const share = 1 - free / total;
  return (
    <div className="metered" title={`${bytes(free)} of ${bytes(total)} free`}>
      <Meter
        label={`Disk usage of broker ${broker}`}
        share={share}
        tone={share > 0.95 ? "bad" : share > 0.85 ? "warn" : "info"}
      />
      {Math.round(share * 100)}%
    </div>
  );
}
