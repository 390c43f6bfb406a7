import { Page, useActivity, useCluster, useSession } from "../api/cluster";
import { Resource, useResource, useSteady } from "../api/resource";
import { Activity, Sample } from "../api/schema";
import { setParams, useParam } from "../app/route";
import { LineChart, Series } from "../charts/LineChart";
import { River } from "../map/River";
import { useLinks } from "../map/useLinks";
import { bytes, bytesPerSecond, exactSum, milliseconds, perSecond, plural } from "../text/format";
import { Text } from "../text/Text";
import { Segments } from "../ui/fields";
import { Panel } from "../ui/Panel";
import { Stat, Stats } from "../ui/Stats";
import { View } from "../ui/View";
import { HealthPanel } from "./HealthPanel";
import { LateGroupsPanel } from "./LateGroupsPanel";
import { QuorumPanel } from "./QuorumPanel";
import { RacksPanel } from "./RacksPanel";
import { Welcome } from "./Welcome";

const THROUGHPUT: Series<Sample>[] = [
  { label: "In", color: "accent", valueOf: (sample) => sample.bytes_in },
  { label: "Out", color: "violet", valueOf: (sample) => sample.bytes_out },
];

const LATENCY: Series<Sample>[] = [
  { label: "Median", color: "accent", valueOf: (sample) => sample.produce_p50_ms },
  { label: "p99", color: "amber", valueOf: (sample) => sample.produce_p99_ms },
];

const SPANS = ["5", "15", "30"];

function Figures({ activity }: { activity: Resource<Activity> }) {
  const samples = activity.data?.samples.slice(-40) ?? [];
  const last = activity.error ? undefined : samples.at(-1);
  return (
    <Stats>
      <Stat label="Records in" value={perSecond(last?.records_in)} trend={samples.map((one) => one.records_in)} />
      <Stat label="Requests" value={perSecond(last?.requests)} trend={samples.map((one) => one.requests)} />
      <Stat
        label="Produce latency, p99"
        value={milliseconds(last?.produce_p99_ms)}
        trend={samples.map((one) => one.produce_p99_ms)}
      />
      <Stat
        label="Size on disk, all replicas"
        value={bytes(
          last && !activity.failures?.length ? exactSum(activity.data?.brokers ?? [], (one) => one.size_bytes) : null,
        )}
      />
    </Stats>
  );
}

function Sources() {
  const links = useLinks();
  if (links.remote.length === 0) return null;
  return (
    <Panel
      title="Source clusters"
      of={links.resource}
      detail={`${plural(links.remote.length, "link")} into this cluster`}
    >
      {() => <River links={links} />}
    </Panel>
  );
}

export function OverviewView() {
  const chosen = useParam("minutes");
  const minutes = SPANS.includes(chosen) ? chosen : "5";
  const activity = useSteady(useActivity(Number(minutes)));
  const cluster = useCluster().data;
  const region = useSession().data?.region;
  // As in the list of topics, internal ones do not count.
  const topics = useResource<Page<unknown>>("v1/topics?limit=1").data?.total;
  const summary =
    cluster && `Cluster ${region ?? cluster.cluster_id}${topics === undefined ? "" : ` · ${plural(topics, "topic")}`}`;
  return (
    <View
      title="Overview"
      summary={<Text>{summary ?? "\u00a0"}</Text>}
      actions={
        <Segments
          label="Time range of the charts"
          value={minutes}
          onChange={(value) => setParams({ minutes: value })}
          choices={SPANS.map((span) => [span, `${span} min`])}
        />
      }
    >
      <HealthPanel />
      {cluster && topics === 0 && <Welcome cluster={cluster} />}
      <Figures activity={activity} />
      <LateGroupsPanel />
      <Sources />
      <div className="halves">
        <Panel title="Throughput" of={activity}>
          {({ samples }) => (
            <LineChart
              label="Bytes in and out per second"
              samples={samples.some((one) => one.bytes_in + one.bytes_out > 0) ? samples : samples.slice(-1)}
              series={THROUGHPUT}
              format={bytesPerSecond}
              blank="No traffic was measured in this time range."
            />
          )}
        </Panel>
        <Panel title="Produce latency" of={activity} showsFailures>
          {({ samples }) => (
            <LineChart
              label="Latency of produce requests at the slowest broker"
              samples={samples}
              series={LATENCY}
              format={milliseconds}
              blank="No produce request was measured in this time range."
            />
          )}
        </Panel>
      </div>
      <div className="thirds">
        <RacksPanel activity={activity.data} />
        <QuorumPanel />
      </div>
    </View>
  );
}
