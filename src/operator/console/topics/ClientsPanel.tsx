import { pathOf } from "../api/client";
import { Resource, useResource } from "../api/resource";
import { ClientMetric, TopicClients, TopicConsumer, TopicProducer } from "../api/schema";
import { href } from "../app/route";
import { GroupState } from "../groups/group";
import { ReasonCell } from "../groups/reason";
import { bytesPerSecond, integer, milliseconds, perSecond, seconds, UNKNOWN } from "../text/format";
import { Text } from "../text/Text";
import { LocalTable, SearchBox, useListing } from "../ui/lists";
import { Notices } from "../ui/Notice";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { NameLink } from "../ui/View";

const ago = (ms: number) => (ms < 2000 ? "just now" : `${milliseconds(ms - (ms % 1000))} ago`);

const GROUPS: Column<TopicConsumer>[] = [
  {
    title: "Group",
    sort: "name",
    by: ({ group }) => group,
    cell: ({ group }) => <NameLink to={href(["groups", group])}>{group}</NameLink>,
  },
  { title: "State", cell: ({ state }) => <GroupState state={state} /> },
  { title: "Lag in records", look: "number", sort: "lag", by: ({ lag }) => lag, cell: ({ lag }) => integer(lag) },
  {
    title: "Lag in time",
    look: "number minor",
    sort: "time",
    by: (one) => one.lag_seconds,
    cell: (one) => seconds(one.lag_seconds),
  },
  { title: "Status of the group", look: "prose", cell: ({ reason }) => <ReasonCell reason={reason} /> },
];

const PRODUCERS: Column<TopicProducer>[] = [
  {
    title: "Client ID",
    look: "prose",
    sort: "client",
    by: (one) => one.client_id,
    cell: (one) => one.client_id || UNKNOWN,
  },
  { title: "User", sort: "user", by: (one) => one.principal, cell: (one) => one.principal.replace(/^User:/, "") },
  { title: "Address", look: "mono", sort: "host", by: ({ host }) => host, cell: ({ host }) => host },
  {
    title: "Records",
    look: "number",
    sort: "records",
    by: (one) => one.records_in,
    cell: (one) => perSecond(one.records_in),
  },
  {
    title: "Bytes",
    look: "number",
    sort: "bytes",
    by: (one) => one.bytes_in,
    cell: (one) => bytesPerSecond(one.bytes_in),
  },
  {
    title: "Last batch",
    look: "number",
    sort: "idle",
    by: ({ idle_ms }) => idle_ms,
    cell: ({ idle_ms }) => ago(idle_ms),
  },
];

const METRICS: Column<ClientMetric>[] = [
  {
    title: "Client ID",
    look: "prose",
    sort: "client",
    by: (one) => one.client_id,
    cell: (one) => (
      <span title={`Instance ${one.client_instance_id}`}>
        <Text>{one.client_id || UNKNOWN}</Text>
      </span>
    ),
  },
  { title: "Software", look: "minor", cell: ({ software }) => software },
  {
    title: "Metric",
    look: "prose",
    sort: "metric",
    by: ({ name }) => name,
    cell: ({ name }) => name.replace(/^org\.apache\.kafka\./, ""),
  },
  { title: "Labels", look: "prose", cell: ({ labels }) => labels },
  {
    title: "Value",
    look: "number",
    sort: "value",
    by: ({ value }) => value,
    cell: ({ value }) => (Math.abs(value) >= 1000 ? integer(Math.round(value)) : String(Number(value.toPrecision(4)))),
  },
  { title: "Reported", look: "number minor", cell: ({ age_ms }) => ago(age_ms) },
];

function MetricsPanel({ clients }: { clients: Resource<TopicClients> }) {
  const pushed = useListing("metrics-");
  return (
    <Panel
      title="Client metrics"
      detail="Reported by the clients (KIP-714)"
      of={clients}
      tools={<SearchBox label="Search metrics" listing={pushed} />}
    >
      {({ metrics }) => (
        <>
          <Notices tone="info" lines={clients.notes} />
          <LocalTable
            label="Client metrics"
            listing={pushed}
            rows={metrics}
            columns={METRICS}
            textOf={({ client_id, name, labels }) => `${client_id} ${name} ${labels}`}
            empty={
              <p className="nothing">
                No client of this topic reports metrics. Add a subscription with <code>kafka-client-metrics.sh</code>,
                then start the clients.
              </p>
            }
          />
        </>
      )}
    </Panel>
  );
}

export function ClientsPanel({ topic }: { topic: string }) {
  const clients = useResource<TopicClients>(pathOf("topics", topic, "/clients"), 3000);
  const [readers, writers] = [useListing("groups-"), useListing("producers-")];
  const isWhole = !clients.failures?.length;
  return (
    <>
      <Panel title="Consumer groups" detail="Lag is shown for this topic only" of={clients}>
        {({ groups }) => (
          <LocalTable
            label="Consumer groups"
            listing={readers}
            rows={groups}
            rowKey={({ group }) => group}
            columns={GROUPS}
            empty={
              <p className="nothing">
                No group is known to consume this topic. Consumers without a group are not listed.
              </p>
            }
          />
        )}
      </Panel>
      <Panel
        title="Producers"
        detail="Active in the last 15 minutes"
        of={clients}
        showsFailures
        tools={<SearchBox label="Search producers" listing={writers} />}
      >
        {({ producers }) => (
          <LocalTable
            label="Producers"
            listing={writers}
            rows={producers}
            columns={PRODUCERS}
            textOf={({ client_id, principal, host }) => `${client_id} ${principal} ${host}`}
            empty={
              <p className="nothing">
                {isWhole
                  ? "No client has produced to this topic in the last 15 minutes."
                  : "The producers are unknown."}{" "}
                Links, replays and restores are listed on the <a href={href(["map"])}>map</a>.
              </p>
            }
          />
        )}
      </Panel>
      <MetricsPanel clients={clients} />
    </>
  );
}
