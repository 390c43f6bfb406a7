import { useState } from "react";
import { pathOf } from "../api/client";
import { href, navigate } from "../app/route";
import { ChangeDialog } from "../change/ChangeDialog";
import { TIME_EXAMPLE } from "../records/SearchForm";
import { withoutCommas } from "../text/format";
import { Choices, Row, Select, TextField } from "../ui/fields";

type Target = "start" | "end" | "time" | "offset" | "shift";

const TARGETS: Choices<Target> = [
  ["start", "The start"],
  ["end", "The end"],
  ["time", "A time"],
  ["offset", "An offset"],
  ["shift", "Some records away"],
];

const TOPICS_HINT = "With blanks between them. orders:0,1 names two partitions.";

const INPUTS = {
  time: { label: "Time (UTC)", placeholder: TIME_EXAMPLE, optionOf: (text: string) => ({ to: `@${text}` }) },
  offset: { label: "Offset", placeholder: "100", optionOf: (text: string) => ({ to_offset: withoutCommas(text) }) },
  shift: { label: "Shift by", placeholder: "-10", optionOf: (text: string) => ({ shift_by: withoutCommas(text) }) },
};

export function ResetOffsets({ group }: { group: string }) {
  const [target, setTarget] = useState<Target>("start");
  const [text, setText] = useState("");
  const [topics, setTopics] = useState("");
  const input = target === "start" || target === "end" ? null : INPUTS[target];
  const body = {
    ...(input ? input.optionOf(text.trim()) : { to: target }),
    topics: topics.split(/\s+/).filter(Boolean),
  };
  return (
    <ChangeDialog
      title={`Reset the offsets of ${group}`}
      verb="Reset offsets"
      about="The group must have no members. Its consumers then go on at the new offsets."
      call={input && !text ? null : { method: "POST", path: pathOf("groups", group, "/seek"), body }}
    >
      <Row>
        <Select label="Move to" value={target} onChange={setTarget} choices={TARGETS} />
        {input && <TextField label={input.label} placeholder={input.placeholder} value={text} onChange={setText} />}
      </Row>
      <TextField
        label="Topics"
        placeholder="All that the group has offsets for"
        hint={TOPICS_HINT}
        value={topics}
        onChange={setTopics}
      />
    </ChangeDialog>
  );
}

export function DeleteOffsets({ group, isShare }: { group: string; isShare: boolean }) {
  const [text, setText] = useState("");
  const topics = text.split(/\s+/).filter(Boolean);
  return (
    <ChangeDialog
      title={`Delete offsets of ${group}`}
      verb="Delete offsets"
      about={`This ends the lag in topics that the group no longer reads.${isShare ? " A share group must have no members." : ""}`}
      call={
        topics.length > 0 ? { method: "DELETE", path: pathOf("groups", group, "/offsets"), body: { topics } } : null
      }
    >
      <TextField
        label="Topics"
        hint={isShare ? "With blanks between them." : TOPICS_HINT}
        value={text}
        onChange={setText}
      />
    </ChangeDialog>
  );
}

export function DeleteGroup({ group }: { group: string }) {
  return (
    <ChangeDialog
      title={`Delete ${group}`}
      verb="Delete group"
      about="Its offsets are lost."
      confirm={group}
      call={{ method: "DELETE", path: pathOf("groups", group) }}
      onDone={() => navigate(href(["groups"]))}
    />
  );
}
