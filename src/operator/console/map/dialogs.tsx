import { useState } from "react";
import { pathOf } from "../api/client";
import { setParams } from "../app/route";
import { ChangeDialog } from "../change/ChangeDialog";
import { capital, splitList } from "../text/format";
import { TextField } from "../ui/fields";

const ABOUT = {
  pause: "The link stops copying, and keeps its positions.",
  resume: "The link goes on where it has stopped.",
  promote:
    "The mirrors first copy all that the source has, and then become normal topics. Stop the source's producers first.",
  failover: "The mirrors become normal topics at once, with what was copied so far. Use this if the source is lost.",
};

export type LinkAction = keyof typeof ABOUT;

export function ChangeLink({ name, action }: { name: string; action: LinkAction }) {
  const [topics, setTopics] = useState("");
  const verb = action === "failover" ? "Fail over" : capital(action);
  return (
    <ChangeDialog
      title={`${verb} ${name}`}
      verb={verb}
      about={ABOUT[action]}
      confirm={action === "promote" || action === "failover" ? name : undefined}
      call={{ method: "POST", path: pathOf("links", name, `/${action}`), body: { topics: splitList(topics) } }}
    >
      <TextField
        label="Topics"
        placeholder="All"
        hint="Their names in this cluster, with blanks between them."
        value={topics}
        onChange={setTopics}
      />
    </ChangeDialog>
  );
}

export function CancelPromotion({ name, topics }: { name: string; topics: string[] }) {
  return (
    <ChangeDialog
      title={`Cancel the promotion of ${name}`}
      verb="Keep mirroring"
      about="These topics stay read-only mirrors, and the link goes on copying them."
      call={{ method: "POST", path: pathOf("links", name, "/resume"), body: { topics } }}
    />
  );
}

export function DeleteLink({ name }: { name: string }) {
  return (
    <ChangeDialog
      title={`Delete ${name}`}
      verb="Delete link"
      about="Copying ends. The copied records stay, and mirrors stay read-only until you fail over."
      confirm={name}
      call={{ method: "DELETE", path: pathOf("links", name) }}
      onDone={() => setParams({ link: null })}
    />
  );
}
