import { pathOf, withQuery } from "../api/client";
import { useResource, useSteady } from "../api/resource";
import { PartitionPage, PartitionRow } from "../api/schema";
import { href, useParam } from "../app/route";
import { ElectLeaders, Reassign } from "../brokers/dialogs";
import { ChangeButton } from "../change/ChangeButton";
import { bytes, integer } from "../text/format";
import { Text } from "../text/Text";
import { Badge, Status } from "../ui/Badge";
import { openDialog } from "../ui/Dialog";
import { PagedTable, ParamCheck, useListing } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { NameLink } from "../ui/View";
import { AddPartitions, DeleteRecords } from "./dialogs";
import { InSync } from "./topic";

function Replicas({ partition: { leader, replicas, isr, offline_replicas } }: { partition: PartitionRow }) {
  const chip = (id: number) => {
    if (offline_replicas.includes(id))
      return (
        <Badge key={id} tone="bad">
          {id} (offline)
        </Badge>
      );
    if (!isr.includes(id))
      return (
        <Badge key={id} tone="warn">
          {id} (not in ISR)
        </Badge>
      );
    return (
      <Badge key={id} tone={id === leader ? "info" : "plain"}>
        {id === leader ? `${id} (leader)` : id}
      </Badge>
    );
  };
  return <div className="chips">{replicas.map(chip)}</div>;
}

function State({ topic, partition: { leader, replicas, isr, error } }: { topic: string; partition: PartitionRow }) {
  if (leader === null || leader < 0) return <Status tone="bad">Leaderless</Status>;
  if (error)
    return (
      <Status tone="bad">
        <Text>{error}</Text>
      </Status>
    );
  return isr.length < replicas.length ? <Status tone="warn">Under-replicated</Status> : <InSync topic={topic} />;
}

export function PartitionsPanel({ topic }: { topic: string }) {
  const listing = useListing();
  const query = { offset: listing.offset || null, unhealthy: Boolean(useParam("unhealthy")) };
  const partitions = useSteady(useResource<PartitionPage>(withQuery(pathOf("topics", topic, "/partitions"), query)));
  const columns: Column<PartitionRow>[] = [
    {
      title: "Partition",
      cell: ({ partition }) => (
        <NameLink to={href(["topics", topic, "records"], { partitions: partition })}>{String(partition)}</NameLink>
      ),
    },
    { title: "State", cell: (partition) => <State topic={topic} partition={partition} /> },
    { title: "Replicas", cell: (partition) => <Replicas partition={partition} /> },
    { title: "Start offset", look: "number minor", cell: ({ start_offset }) => integer(start_offset) },
    { title: "End offset", look: "number", cell: ({ end_offset }) => integer(end_offset) },
    { title: "Size", look: "number", cell: ({ size_bytes }) => bytes(size_bytes) },
  ];
  const count = partitions.data?.topic.partitions;
  const tools = count !== undefined && (
    <>
      <ChangeButton onClick={() => openDialog(<ElectLeaders topic={topic} />)}>Elect leaders</ChangeButton>
      <ChangeButton onClick={() => openDialog(<Reassign topic={topic} />)}>Reassign replicas</ChangeButton>
      <ChangeButton icon="plus" onClick={() => openDialog(<AddPartitions topic={topic} now={count} />)}>
        Add partitions
      </ChangeButton>
      <ChangeButton kind="quiet" icon="trash" onClick={() => openDialog(<DeleteRecords topic={topic} />)}>
        Delete records
      </ChangeButton>
    </>
  );
  return (
    <Panel
      title="Partitions"
      of={partitions}
      lead={<ParamCheck label="Unhealthy only" name="unhealthy" />}
      tools={tools}
    >
      {(page) => (
        <PagedTable
          label="Partitions"
          page={page}
          listing={listing}
          rowKey={({ partition }) => partition}
          columns={columns}
          empty={<p className="nothing">Every partition has a leader and is in sync.</p>}
        />
      )}
    </Panel>
  );
}
