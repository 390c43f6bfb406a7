import { ReactNode, useState } from "react";
import { pathOf } from "../api/client";
import { isObject } from "../api/json";
import { useResource } from "../api/resource";
import { Link } from "../api/schema";
import { href } from "../app/route";
import { ChangeDialog } from "../change/ChangeDialog";
import { ForgedOrigin } from "../dead_letters/ForgedOrigin";
import { DeleteLink } from "../map/dialogs";
import { isDone } from "../map/link";
import { TopicField } from "../topics/TopicField";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Check, Choices, Select, TextField } from "../ui/fields";
import { Notice } from "../ui/Notice";

export interface Selection {
  from?: string;
  to?: string;
  filter?: string;
}

function Follow({ link }: { link: string }) {
  const { data } = useResource<Link>(pathOf("links", link), 1000);
  const isOver = data && isDone(data) && !data.partitions.some(({ reason }) => reason);
  return (
    <p>
      {isOver ? "All records are copied." : "The brokers copy the records now."}{" "}
      <a href={href(["map"], { link })} onClick={closeDialog}>
        Follow the progress
      </a>
      {isOver && (
        <>
          , or{" "}
          <button className="link" onClick={() => openDialog(<DeleteLink name={link} />)}>
            delete its link
          </button>
        </>
      )}
    </p>
  );
}

const RULES: Choices<string> = [
  ["", "As the dry run says"],
  ["source", "The one that it came from"],
  ["murmur2", "By its key, as in Java clients"],
  ["crc32", "By its key, as in librdkafka"],
];

function placementOf(rule: string, isOrigin: boolean) {
  if (rule === "") return isOrigin ? { partition_by: "headers" } : {};
  return rule === "source" ? { partition_by: rule } : { partition_by: "key", partitioner: rule };
}

interface ReplayProps {
  topic: string;
  selection: Selection;
  /** Where dead letters say that they came from. */
  origin?: string;
  onSent?: () => void;
  children?: ReactNode;
}

export function ReplayDialog({ topic, selection, origin, onSent, children }: ReplayProps) {
  const [into, setInto] = useState(origin ?? "");
  const [keepsTimes, setKeepsTimes] = useState(false);
  const [rule, setRule] = useState("");
  const isLetters = origin !== undefined;
  const body = { topic, into, ...selection, keep_timestamps: keepsTimes, ...placementOf(rule, into === origin) };
  return (
    <ChangeDialog
      title={isLetters ? "Send dead letters back" : `Replay from ${topic}`}
      verb={isLetters ? "Send back" : "Replay"}
      allowsFailures
      about={`The brokers copy each chosen record once. The originals stay in ${topic}, so doing this again copies them again.`}
      call={into ? { method: "POST", path: "v1/replay", body } : null}
      after={(result) => isObject(result) && typeof result.link === "string" && <Follow link={result.link} />}
      onApplied={onSent}
    >
      {children}
      <TopicField label="Into the topic" value={into} onChange={setInto} />
      {origin && <ForgedOrigin />}
      <Select label="Partition of each copy" value={rule} choices={RULES} onChange={setRule} />
      <Check
        label="Keep the timestamps, even if the target's retention then deletes the copies soon"
        value={keepsTimes}
        onChange={setKeepsTimes}
      />
    </ChangeDialog>
  );
}

export function RestoreDialog({
  topic,
  exists,
  selection: { from, to, filter },
}: {
  topic: string;
  exists: boolean;
  selection: Selection;
}) {
  const [into, setInto] = useState(exists ? `${topic}.restored` : topic);
  return (
    <ChangeDialog
      title={`Restore ${topic}`}
      verb="Restore"
      allowsFailures
      about="A new topic gets the archived records, at the same offsets and with the same settings."
      call={into ? { method: "POST", path: "v1/restore", body: { topics: [topic], into, from, to } } : null}
      after={() => (
        <p>
          Clients can read the records as they arrive.{" "}
          <a href={href(["map"], { link: "@archive" })} onClick={closeDialog}>
            Follow the progress
          </a>
          , or{" "}
          <a href={href(["topics", into])} onClick={closeDialog}>
            open the topic
          </a>
          .
        </p>
      )}
    >
      <TextField label="Name of the new topic" value={into} onChange={setInto} />
      {filter && (
        <Notice tone="warn" text="A restore takes all records of the span. Only a replay applies the filter." />
      )}
    </ChangeDialog>
  );
}
