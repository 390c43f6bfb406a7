import { Broker, useHealth } from "../api/cluster";
import { bytes, sum, UNKNOWN, words } from "../text/format";
import { Status } from "../ui/Badge";
import { Meter } from "../ui/Stats";

const TONES = { RUNNING: "good", DRAINED: "warn", OFFLINE: "bad" } as const;

export const addressOf = ({ host, port }: Broker) => (host === null ? UNKNOWN : `${host}:${port ?? ""}`);

export const BrokerState = ({ broker: { state } }: { broker: Broker }) => (
  <Status tone={TONES[state]}>{words(state)}</Status>
);

export function DiskMeter({ broker }: { broker: number }) {
  const dirs = useHealth().data?.log_dirs.filter((dir) => dir.broker === broker) ?? [];
  const total = sum(dirs, (dir) => dir.total_bytes);
  const free = sum(dirs, (dir) => dir.usable_bytes);
  if (total === 0) return <>{UNKNOWN}</>;
  const share = 1 - free / total;
  return (
    <div className="metered" title={`${bytes(free)} of ${bytes(total)} are free`}>
      <Meter
        label={`Used disk of broker ${broker}`}
        share={share}
        tone={share > 0.95 ? "bad" : share > 0.85 ? "warn" : "info"}
      />
      {Math.round(share * 100)}%
    </div>
  );
}
