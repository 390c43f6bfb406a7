import { useState } from "react";
import { useResource } from "../api/resource";
import { DescribedSetting } from "../api/schema";
import { useParam } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { ChangeDialog } from "../change/ChangeDialog";
import { bytes, milliseconds, UNKNOWN, words } from "../text/format";
import { Text } from "../text/Text";
import { Badge } from "../ui/Badge";
import { openDialog } from "../ui/Dialog";
import { Select, TextField } from "../ui/fields";
import { LocalTable, ParamCheck, SearchBox, useListing } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";

interface Target {
  path: string;
  owner: string;
  /** The source of the values that were set for this very topic, group or broker. */
  ownSource: string;
}

const SOURCES: Record<string, string> = {
  DYNAMIC_TOPIC_CONFIG: "This topic",
  DYNAMIC_GROUP_CONFIG: "This group",
  DYNAMIC_BROKER_CONFIG: "This broker",
  DYNAMIC_DEFAULT_BROKER_CONFIG: "All brokers",
  STATIC_BROKER_CONFIG: "Configuration file",
  DEFAULT_CONFIG: "Default",
};

/** 604800000 also reads as 7 d. */
function glossOf(name: string, value: string): string | undefined {
  if (!/^\d{4,15}$/.test(value)) return undefined;
  if (name.endsWith(".ms")) return milliseconds(Number(value));
  return name.endsWith(".bytes") ? bytes(Number(value)) : undefined;
}

function hintOf(name: string, setting?: DescribedSetting): string | undefined {
  if (setting?.choices?.length) return `Comma-separated list of: ${setting.choices.join(", ")}`;
  if (name.endsWith(".ms")) return "Milliseconds, or with a unit: 30s, 12h, 7d";
  if (name.endsWith(".bytes")) return "Bytes, or with a unit: 500MB, 10GiB";
  return setting?.unit ? `In ${setting.unit}` : undefined;
}

/** Descriptions have code between backticks. */
function About({ setting }: { setting?: DescribedSetting }) {
  if (!setting?.description) return null;
  return (
    <span className="about">
      {setting.description.split("`").map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>))}
    </span>
  );
}

function setSummary(owner: string, name: string, value: string, old?: DescribedSetting): string {
  if (old?.sensitive) return `Change ${name} for ${owner}.`;
  const shown = (text: string) => (glossOf(name, text) ? `${text} (${glossOf(name, text)})` : text || "an empty value");
  if (!old?.value) return `Set ${name} to ${shown(value)} for ${owner}.`;
  return `Change ${name} for ${owner} from ${shown(old.value)} to ${shown(value)}.`;
}

function SetSetting({ target, setting }: { target: Target; setting?: DescribedSetting }) {
  const [name, setName] = useState(setting?.name ?? "");
  const [value, setValue] = useState(setting?.value ?? "");
  const isNew = name !== "" && (setting ? value !== (setting.value ?? "") : true);
  return (
    <ChangeDialog
      title={`Change a setting for ${target.owner}`}
      verb="Change setting"
      summary={() => setSummary(target.owner, name, value, setting)}
      call={isNew ? { method: "PATCH", path: target.path, body: { set: [`${name}=${value}`] } } : null}
    >
      {!setting && <TextField label="Name" value={name} onChange={setName} />}
      <About setting={setting} />
      {setting?.choices?.length && !setting.is_list ? (
        <Select
          label={setting.name}
          value={value}
          onChange={setValue}
          choices={[...new Set([setting.value ?? "", ...setting.choices])].map((one) => [one, one])}
        />
      ) : (
        <TextField
          label={setting?.name ?? "Value"}
          type={setting?.sensitive ? "password" : "text"}
          hint={glossOf(name, value) ?? hintOf(name, setting)}
          value={value}
          onChange={setValue}
        />
      )}
    </ChangeDialog>
  );
}

function ResetSetting({ target: { path, owner }, name }: { target: Target; name: string }) {
  return (
    <ChangeDialog
      title={`Reset ${name} for ${owner}`}
      verb="Reset setting"
      summary={() => `Remove the override of ${name} for ${owner}, so that the default applies again.`}
      call={{ method: "PATCH", path, body: { unset: [name] } }}
    />
  );
}

function Value({ setting: { name, value, sensitive } }: { setting: DescribedSetting }) {
  if (sensitive) return <Badge>Secret</Badge>;
  if (!value) return <span className="muted">{UNKNOWN}</span>;
  return (
    <>
      <code>
        <Text>{value}</Text>
      </code>{" "}
      <span className="gloss">{glossOf(name, value)}</span>
    </>
  );
}

function columnsOf(target: Target): Column<DescribedSetting>[] {
  const actions = (setting: DescribedSetting) => (
    <>
      {setting.source === target.ownSource && (
        <ChangeButton
          kind="quiet"
          label={`Reset ${setting.name}`}
          onClick={() => openDialog(<ResetSetting target={target} name={setting.name} />)}
        >
          Reset
        </ChangeButton>
      )}
      <ChangeButton
        kind="quiet"
        label={`Edit ${setting.name}`}
        onClick={() => openDialog(<SetSetting target={target} setting={setting} />)}
      >
        Edit
      </ChangeButton>
    </>
  );
  return [
    {
      title: "Name",
      look: "prose",
      sort: "name",
      by: ({ name }) => name,
      cell: (setting) => (
        <>
          <code className="name">
            <Text>{setting.name}</Text>
          </code>
          <About setting={setting} />
        </>
      ),
    },
    { title: "Value", look: "prose", cell: (setting) => <Value setting={setting} /> },

    {
      title: "Source",
      look: "minor",
      cell: ({ source }) =>
        source === "DEFAULT_CONFIG" ? (
          <span className="muted">Default</span>
        ) : (
          <Badge tone={source === target.ownSource ? "info" : "plain"}>{SOURCES[source] ?? words(source)}</Badge>
        ),
    },
    { title: "Actions", look: "actions", cell: (setting) => !setting.read_only && actions(setting) },
  ];
}

export function SettingsPanel(target: Target) {
  const listing = useListing();
  const onlyChanged = Boolean(useParam("changed"));
  // Links keep a record for each mirror among the settings. These come last.
  const rank = ({ name, source }: DescribedSetting) =>
    name.startsWith("tributary.mirror.") ? 3 : source === target.ownSource ? 0 : source === "DEFAULT_CONFIG" ? 2 : 1;
  const lead = (
    <>
      <SearchBox label="Search settings" listing={listing} />
      <ParamCheck label="Hide defaults" name="changed" />
    </>
  );
  return (
    <Panel
      title="Settings"
      lead={lead}
      of={useResource<DescribedSetting[]>(target.path, 15_000)}
      tools={
        <ChangeButton icon="plus" onClick={() => openDialog(<SetSetting target={target} />)}>
          Set a value
        </ChangeButton>
      }
    >
      {(settings) => (
        <LocalTable
          label="Settings"
          listing={listing}
          columns={columnsOf(target)}
          rowKey={({ name }) => name}
          textOf={({ name, value }) => `${name} ${value ?? ""}`}
          rows={settings
            .filter((one) => !onlyChanged || one.source !== "DEFAULT_CONFIG")
            .sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name))}
          empty={<p className="nothing">All settings have their default values.</p>}
        />
      )}
    </Panel>
  );
}
