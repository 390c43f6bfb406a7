import { useState } from "react";
import { pathOf } from "../api/client";
import { href, navigate } from "../app/route";
import { DeletedTopic } from "../api/schema";
import { ChangeDialog } from "../change/ChangeDialog";
import { TIME_EXAMPLE } from "../records/SearchForm";
import { plural, splitList, withoutCommas } from "../text/format";
import { Choices, NumberField, numberOf, Row, Select, TextArea, TextField } from "../ui/fields";

export function CreateTopic() {
  const [name, setName] = useState("");
  const [partitions, setPartitions] = useState("");
  const [replicas, setReplicas] = useState("");
  const [settings, setSettings] = useState("");
  const configs = settings
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean);
  const body = { name, partitions: numberOf(partitions), replicas: numberOf(replicas), configs };
  return (
    <ChangeDialog
      title="Create a topic"
      verb="Create topic"
      call={name ? { method: "POST", path: "v1/topics", body } : null}
      onDone={() => navigate(href(["topics", name]))}
    >
      <TextField label="Name" placeholder="orders" value={name} onChange={setName} />
      <Row>
        <NumberField
          label="Partitions"
          min={1}
          placeholder="The cluster's default"
          value={partitions}
          onChange={setPartitions}
        />
        <NumberField
          label="Replicas"
          min={1}
          placeholder="The cluster's default"
          value={replicas}
          onChange={setReplicas}
        />
      </Row>
      <TextArea
        label="Settings"
        hint="One on each line."
        placeholder="retention.ms=86400000"
        rows={2}
        value={settings}
        onChange={setSettings}
      />
    </ChangeDialog>
  );
}

export function DeleteTopic({ topic }: { topic: string }) {
  return (
    <ChangeDialog
      title={`Delete ${topic}`}
      verb="Delete topic"
      confirm={topic}
      pin={(result) => ({ topic_id: (result as DeletedTopic[])[0]?.topic_id })}
      call={{ method: "DELETE", path: pathOf("topics", topic) }}
      onDone={() => navigate(href(["topics"]))}
    />
  );
}

const BOUNDS: Choices<"time" | "offset" | "end"> = [
  ["time", "Before a time"],
  ["offset", "Before an offset"],
  ["end", "All"],
];

export function DeleteRecords({ topic }: { topic: string }) {
  const [bound, setBound] = useState<"time" | "offset" | "end">("time");
  const [text, setText] = useState("");
  const [partitions, setPartitions] = useState("");
  const offset = { time: text && `@${text.trim()}`, offset: withoutCommas(text), end: "end" }[bound];
  const body = { offset, partitions: splitList(partitions).join(",") || undefined };
  return (
    <ChangeDialog
      title={`Delete records of ${topic}`}
      verb="Delete records"
      confirm={topic}
      call={offset ? { method: "POST", path: pathOf("topics", topic, "/trim"), body } : null}
    >
      <Row>
        <Select label="Which records" value={bound} onChange={setBound} choices={BOUNDS} />
        {bound === "time" && (
          <TextField label="Time (UTC)" placeholder={TIME_EXAMPLE} value={text} onChange={setText} />
        )}
        {bound === "offset" && <TextField label="First offset to keep" value={text} onChange={setText} />}
        <TextField label="Partitions" placeholder="All" value={partitions} onChange={setPartitions} />
      </Row>
    </ChangeDialog>
  );
}

export function AddPartitions({ topic, now }: { topic: string; now: number }) {
  const [total, setTotal] = useState("");
  return (
    <ChangeDialog
      title={`Add partitions to ${topic}`}
      verb="Add partitions"
      about={`It has ${plural(now, "partition")}. With more, new records of a key may go to another partition. Partitions cannot be removed.`}
      call={
        total ? { method: "POST", path: pathOf("topics", topic, "/partitions"), body: { total: Number(total) } } : null
      }
    >
      <NumberField label="Partitions in total" min={now + 1} value={total} onChange={setTotal} />
    </ChangeDialog>
  );
}
