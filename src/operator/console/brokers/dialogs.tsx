import { useState } from "react";
import { useBrokers } from "../api/cluster";
import { ChangeDialog } from "../change/ChangeDialog";
import { NumberField, numberOf, Select } from "../ui/fields";

const ABOUT = {
  drain: "Other brokers take over what it leads. It keeps its replicas, and gets no new ones.",
  undrain: "It leads partitions and gets new replicas again.",
  decommission:
    "All its replicas move to other brokers. When the moves have ended, stop the broker and decommission it once more.",
};

export function ChangeBroker({ id, action }: { id: number; action: keyof typeof ABOUT }) {
  const verb = { drain: "Drain", undrain: "Undrain", decommission: "Decommission" }[action];
  return (
    <ChangeDialog
      title={`${verb} broker ${id}`}
      verb={verb}
      about={ABOUT[action]}
      call={{ method: "POST", path: `v1/brokers/${id}/${action}` }}
      confirm={action === "decommission" ? String(id) : undefined}
    />
  );
}

export function ReplaceBroker({ id }: { id: number }) {
  const [successor, setSuccessor] = useState("");
  const others = useBrokers().data?.filter((broker) => broker.id !== id) ?? [];
  return (
    <ChangeDialog
      title={`Replace broker ${id}`}
      verb="Replace"
      about="All its replicas move to one other broker."
      confirm={String(id)}
      call={
        successor ? { method: "POST", path: `v1/brokers/${id}/replace`, body: { successor: Number(successor) } } : null
      }
    >
      <Select
        label="Successor"
        value={successor}
        onChange={setSuccessor}
        choices={[
          ["", "Choose a broker"],
          ...others.map((other): [string, string] => [String(other.id), `Broker ${other.id}`]),
        ]}
      />
    </ChangeDialog>
  );
}

const scopeOf = (topic?: string) => (topic === undefined ? { all: true } : { topics: [topic] });

/** Without a topic, these dialogs concern all topics. */
export function Reassign({ topic }: { topic?: string }) {
  const [replicas, setReplicas] = useState("");
  return (
    <ChangeDialog
      title={`Reassign ${topic ?? "all topics"}`}
      verb="Reassign"
      about="Replicas spread over the racks, then evenly over the brokers. Those that are well placed stay."
      call={{ method: "POST", path: "v1/topics/reassign", body: { ...scopeOf(topic), replicas: numberOf(replicas) } }}
    >
      <NumberField label="Replicas" min={1} placeholder="As many as now" value={replicas} onChange={setReplicas} />
    </ChangeDialog>
  );
}

export function ElectLeaders({ topic }: { topic?: string }) {
  return (
    <ChangeDialog
      title={`Elect the leaders of ${topic ?? "all topics"}`}
      verb="Elect"
      about="Each partition is led by its first replica again, if that is in sync."
      call={{ method: "POST", path: "v1/topics/elect", body: scopeOf(topic) }}
    />
  );
}

export function CancelMoves({ topic, partition }: { topic?: string; partition?: number }) {
  const body = { ...scopeOf(topic), partitions: partition?.toString() };
  return (
    <ChangeDialog
      title={topic === undefined ? "Cancel all moves" : `Cancel the move of ${topic}-${partition ?? ""}`}
      verb="Cancel moves"
      about="The partitions go back to the replicas that they had."
      call={{ method: "POST", path: "v1/topics/cancel-moves", body }}
    />
  );
}
