import { useState } from "react";
import { pathOf } from "../api/client";
import { LinkChange } from "../api/schema";
import { setParams } from "../app/route";
import { ChangeDialog } from "../change/ChangeDialog";
import { capital, plural, splitList } from "../text/format";
import { TextField } from "../ui/fields";

const ABOUT = {
  pause: "A paused link stops copying and keeps its positions.",
  resume: "The link continues from where it stopped.",
  promote: "Each mirror first copies the remaining records from the source, then becomes a normal, writable topic.",
  failover:
    "Each mirror immediately becomes a normal, writable topic with the records copied so far. Fail over if the source cluster is lost.",
};

export type LinkAction = keyof typeof ABOUT;

function linkSummary(name: string, action: LinkAction, changes: LinkChange[]): string {
  const topics = changes.flatMap((change) => ("topic" in change ? [change.topic] : []));
  const mirrors = `${plural(topics.length, "mirror")} of link ${name}${topics.length <= 3 ? ` (${topics.join(", ")})` : ""}`;
  if (action === "promote") return `Make ${mirrors} writable after copying the remaining records.`;
  if (action === "failover") return `Make ${mirrors} writable now, without waiting for the source.`;
  return `${capital(action)} ${topics.length > 0 ? mirrors : `link ${name}`}.`;
}

export function ChangeLink({ name, action }: { name: string; action: LinkAction }) {
  const [topics, setTopics] = useState("");
  const verb = action === "failover" ? "Fail over" : capital(action);
  return (
    <ChangeDialog
      title={`${verb} link ${name}`}
      verb={verb}
      summary={(changes: LinkChange[]) => linkSummary(name, action, changes)}
      about={ABOUT[action]}
      caution={
        action === "promote" &&
        "Stop the producers on the source cluster first. Records that they write after the promotion are not copied."
      }
      confirm={action === "promote" || action === "failover" ? name : undefined}
      call={{ method: "POST", path: pathOf("links", name, `/${action}`), body: { topics: splitList(topics) } }}
    >
      <TextField
        label="Topics"
        placeholder="All"
        hint="Use the topic names in this cluster, separated by spaces."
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
      summary={() => `Cancel the promotion of ${plural(topics.length, "mirror")} of link ${name}.`}
      about="The topics remain read-only mirrors, and the link continues to copy them."
      call={{ method: "POST", path: pathOf("links", name, "/resume"), body: { topics } }}
    />
  );
}

export function DeleteLink({ name, mirrors = 0 }: { name: string; mirrors?: number }) {
  return (
    <ChangeDialog
      title={`Delete link ${name}`}
      verb="Delete link"
      summary={() => `Delete link ${name} and keep the records that it has copied.`}
      caution={
        mirrors > 0 && `The link has ${plural(mirrors, "mirror")}. A mirror stays read-only until you fail over.`
      }
      confirm={name}
      call={{ method: "DELETE", path: pathOf("links", name) }}
      onDone={() => setParams({ link: null })}
    />
  );
}
