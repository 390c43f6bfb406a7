import { useHealth, useQuorum } from "../api/cluster";
import { QuorumNode } from "../api/schema";
import { integer, milliseconds, UNKNOWN, words } from "../text/format";
import { Badge } from "../ui/Badge";
import { Panel } from "../ui/Panel";
import { Table } from "../ui/Table";

function Role({ node }: { node: QuorumNode }) {
  const voter = useHealth().data?.voters.find(({ id }) => id === node.id);
  if (node.role === "VOTER" && voter?.working === false) return <Badge tone="bad">Voter, not voting</Badge>;
  return <Badge tone={node.role === "LEADER" ? "info" : "plain"}>{words(node.role)}</Badge>;
}

export function QuorumPanel() {
  const quorum = useQuorum();
  const detail = quorum.data && `${quorum.data.leader === null ? "No leader, epoch" : "Epoch"} ${quorum.data.epoch}`;
  return (
    <Panel title="Controller quorum" detail={detail} of={quorum}>
      {({ nodes, high_watermark }) => (
        <Table
          label="Nodes of the quorum"
          rows={nodes}
          columns={[
            { title: "Node", cell: ({ id }) => id },
            { title: "Role", cell: (node) => <Role node={node} /> },
            {
              title: "Lag",
              look: "number",
              cell: ({ end_offset }) =>
                end_offset === null ? UNKNOWN : integer(Math.max(0, Number(high_watermark) - Number(end_offset))),
            },
            {
              title: "Last fetch",
              look: "number",
              cell: ({ silent_ms }) => (silent_ms === null ? UNKNOWN : `${milliseconds(silent_ms)} ago`),
            },
          ]}
        />
      )}
    </Panel>
  );
}
