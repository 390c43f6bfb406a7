import { useState } from "react";
import { Page } from "../api/cluster";
import { useResource, useSteady } from "../api/resource";
import { Quota } from "../api/schema";
import { ChangeButton } from "../change/ChangeButton";
import { ChangeDialog } from "../change/ChangeDialog";
import { bytesPerSecond, perSecond, UNKNOWN } from "../text/format";
import { visible } from "../text/Text";
import { Badge } from "../ui/Badge";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { Row, Select, TextField } from "../ui/fields";
import { PagedTable, SearchBox, useListing, usePagePath } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";

/** Null: not part of the entity. Empty: each. */
type Entity = Pick<Quota, "user" | "client_id" | "ip">;

const CONNECTIONS = "connection_creation_rate";

const HINTS: Record<string, string> = {
  producer_byte_rate: "Bytes per second at each broker, such as 10MB.",
  consumer_byte_rate: "Bytes per second at each broker, such as 10MB.",
  request_percentage: "100 is the time of one thread.",
  controller_mutation_rate: "Partitions created or deleted per second.",
  [CONNECTIONS]: "New connections per second.",
};

function optionsOf({ user, client_id, ip }: Entity): Record<string, unknown> {
  const parts = Object.entries({ user, client_id, ip }).filter(([, name]) => name !== null);
  return Object.fromEntries(
    parts.map(([part, name]): [string, unknown] => (name ? [part, name] : [`each_${part}`, true])),
  );
}

const nameOf = ({ user, client_id, ip }: Entity) =>
  [user, client_id, ip]
    .filter((name) => name !== null)
    .map((name) => name || "each")
    .join(", ");

function SetQuota({ old }: { old?: Quota }) {
  const [quota, setQuota] = useState(old?.quota ?? "producer_byte_rate");
  const [value, setValue] = useState(String(old?.value ?? ""));
  const [typed, setTyped] = useState({ user: "", client_id: "", ip: "" });
  const parts = quota === CONNECTIONS ? (["ip"] as const) : (["user", "client_id"] as const);
  const entity: Entity = { user: null, client_id: null, ip: null };
  for (const part of parts) entity[part] = typed[part] === "*" ? "" : typed[part] || null;
  const options = optionsOf(old ?? entity);
  return (
    <ChangeDialog
      title={old ? `Change ${quota} of ${nameOf(old)}` : "Set a quota"}
      verb="Set quota"
      call={
        value && Object.keys(options).length > 0
          ? { method: "POST", path: "v1/quotas/set", body: { ...options, quotas: [`${quota}=${value}`] } }
          : null
      }
    >
      <Row>
        {!old && (
          <Select
            label="Quota"
            value={quota}
            onChange={setQuota}
            choices={Object.keys(HINTS).map((name) => [name, name])}
          />
        )}
        <TextField label="Limit" hint={HINTS[quota]} value={value} onChange={setValue} />
      </Row>
      {!old && (
        <Row>
          {parts.map((part) => (
            <TextField
              key={part}
              label={{ user: "User", client_id: "Client id", ip: "Address" }[part]}
              placeholder="A name, or * for each"
              value={typed[part]}
              onChange={(text) => setTyped({ ...typed, [part]: text })}
            />
          ))}
        </Row>
      )}
    </ChangeDialog>
  );
}

function RemoveQuota({ old }: { old: Quota }) {
  return (
    <ChangeDialog
      title={`Remove ${old.quota} of ${nameOf(old)}`}
      verb="Remove quota"
      call={{ method: "POST", path: "v1/quotas/unset", body: { ...optionsOf(old), quotas: [old.quota] } }}
    />
  );
}

const partCell = (name: string | null) => (name === "" ? <Badge>Each</Badge> : (name ?? UNKNOWN));

function limitOf({ quota, value }: Quota): string {
  if (quota.endsWith("byte_rate")) return bytesPerSecond(Number(value));
  return quota === "request_percentage" ? `${value}%` : perSecond(value);
}

const COLUMNS: Column<Quota>[] = [
  { title: "User", cell: ({ user }) => partCell(user) },
  { title: "Client id", cell: ({ client_id }) => partCell(client_id) },
  { title: "Address", cell: ({ ip }) => partCell(ip) },
  { title: "Quota", look: "mono", cell: ({ quota }) => quota },
  { title: "Limit", look: "number", cell: limitOf },
  {
    title: "Actions",
    look: "actions",
    cell: (old) => (
      <>
        <ChangeButton
          kind="quiet"
          label={visible(`Edit ${old.quota} of ${nameOf(old)}`)}
          onClick={() => openDialog(<SetQuota old={old} />)}
        >
          Edit
        </ChangeButton>
        <ChangeButton
          kind="quiet"
          label={visible(`Remove ${old.quota} of ${nameOf(old)}`)}
          onClick={() => openDialog(<RemoveQuota old={old} />)}
        >
          Remove
        </ChangeButton>
      </>
    ),
  },
];

export function QuotasPanel() {
  const listing = useListing();
  const quotas = useSteady(useResource<Page<Quota>>(usePagePath("v1/quotas", listing), 15_000));
  const empty = (
    <Empty icon="overview" title="No quotas yet">
      A quota limits what a user, a client or an address may use of each broker.
    </Empty>
  );
  return (
    <Panel
      title="Quotas"
      of={quotas}
      lead={<SearchBox label="Search quotas" listing={listing} />}
      tools={
        <ChangeButton kind="primary" icon="plus" onClick={() => openDialog(<SetQuota />)}>
          Set quota
        </ChangeButton>
      }
    >
      {(page) => <PagedTable label="Quotas" page={page} listing={listing} columns={COLUMNS} empty={empty} />}
    </Panel>
  );
}
