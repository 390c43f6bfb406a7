import { useState } from "react";
import { pathOf } from "../api/client";
import {
  DeletedSchemas,
  RegisteredSchema,
  SchemaReference,
  SchemaVersion,
  Subject,
  SubjectSetting,
} from "../api/schema";
import { href, navigate } from "../app/route";
import { ChangeDialog } from "../change/ChangeDialog";
import { capital, plural } from "../text/format";
import { Button } from "../ui/Button";
import { Check, Choices, NumberField, Row, Select, TextArea, TextField } from "../ui/fields";

const TYPES: Choices<string> = [
  ["", "Detect automatically"],
  ["AVRO", "Avro"],
  ["PROTOBUF", "Protobuf"],
  ["JSON", "JSON Schema"],
];

const EXAMPLE = '{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}';
const LATEST = -1;

function References({ all, onChange }: { all: SchemaReference[]; onChange: (all: SchemaReference[]) => void }) {
  const change = (index: number, part: Partial<SchemaReference>) =>
    onChange(all.map((one, at) => (at === index ? { ...one, ...part } : one)));
  return (
    <>
      {all.map(({ name, subject, version }, index) => (
        <div className="header-draft" key={index}>
          <TextField
            label={`Reference ${index + 1}`}
            placeholder="Name or import path"
            value={name}
            onChange={(text) => change(index, { name: text })}
          />
          <TextField
            label={`Subject ${index + 1}`}
            value={subject}
            onChange={(text) => change(index, { subject: text })}
          />
          <NumberField
            label={`Version ${index + 1}`}
            placeholder="Latest"
            value={version === LATEST ? "" : String(version)}
            onChange={(text) => change(index, { version: text ? Number(text) : LATEST })}
          />
          <Button
            kind="quiet"
            icon="close"
            label={`Remove reference ${index + 1}`}
            onClick={() => onChange(all.filter((_, at) => at !== index))}
          />
        </div>
      ))}
      <div>
        <Button icon="plus" onClick={() => onChange([...all, { name: "", subject: "", version: LATEST }])}>
          Add a reference
        </Button>
      </div>
    </>
  );
}

/** With `latest`, it begins with that version of a subject. */
export function RegisterSchema({ latest }: { latest?: SchemaVersion }) {
  const [subject, setSubject] = useState(latest?.subject ?? "");
  const [type, setType] = useState<string>(latest?.type ?? "");
  const [schema, setSchema] = useState(latest?.schema ?? "");
  const [references, setReferences] = useState(latest?.references ?? []);
  const isChanged = schema !== latest?.schema || references !== latest.references;
  const body = { schema, type: type || undefined, references };
  return (
    <ChangeDialog
      title={latest ? `New version of ${subject}` : "Register a schema"}
      verb="Register"
      summary={(registered: RegisteredSchema) =>
        registered.new
          ? `Register a new version of ${subject}.`
          : `${subject} already has this schema${registered.version ? ` as version ${registered.version}` : ""}, so nothing changes.`
      }
      about="The dry run checks that the schema is valid and compatible with the existing versions."
      call={
        subject && schema && isChanged ? { method: "POST", path: pathOf("subjects", subject, "/versions"), body } : null
      }
      onDone={() => navigate(href(["schemas", subject]))}
    >
      {!latest && (
        <Row>
          <TextField
            label="Subject"
            placeholder="orders-value"
            hint="By default, serializers use TOPIC-value and TOPIC-key."
            value={subject}
            onChange={setSubject}
          />
          <Select label="Type" value={type} onChange={setType} choices={TYPES} />
        </Row>
      )}
      <TextArea label="Schema" rows={12} placeholder={EXAMPLE} value={schema} onChange={setSchema} />
      <References all={references} onChange={setReferences} />
    </ChangeDialog>
  );
}

export function DeleteSchemas({ subject, version }: { subject: string; version?: SchemaVersion }) {
  const [permanent, setPermanent] = useState(version?.deleted ?? false);
  return (
    <ChangeDialog
      title={version ? `Delete version ${version.version} of ${subject}` : `Delete ${subject}`}
      verb={version ? "Delete version" : "Delete subject"}
      summary={({ versions }: DeletedSchemas) =>
        `${permanent ? "Permanently delete" : "Soft-delete"} ${version ? `version ${version.version}` : plural(versions.length, "version")} of ${subject}.`
      }
      caution={
        permanent &&
        "Records written with these schemas can no longer be decoded, unless another subject has the same schemas."
      }
      confirm={permanent ? subject : undefined}
      call={{
        method: "DELETE",
        path: pathOf("subjects", subject),
        body: { version: version?.version ?? undefined, permanent },
      }}
      onDone={() => navigate(href(version ? ["schemas", subject] : ["schemas"]))}
    >
      <Check label="Delete permanently" value={permanent} onChange={setPermanent} />
    </ChangeDialog>
  );
}

interface SettingProps {
  subject: string;
  name: "compatibility" | "mode";
  now: SubjectSetting;
  meanings: Record<string, string>;
}

function SetSubjectSetting({ subject, name, now, meanings }: SettingProps) {
  const first = now.inherited ? "" : now.value;
  const [value, setValue] = useState(first);
  const choices: Choices<string> = [
    ["", "Registry default"],
    ...Object.keys(meanings).map((one): [string, string] => [one, one]),
  ];
  return (
    <ChangeDialog
      title={`Change the ${name} of ${subject}`}
      verb={`Change ${name}`}
      summary={(next: SubjectSetting) =>
        `Change the ${name} of ${subject} from ${now.value} to ${next.value}${next.inherited ? " (the registry default)" : ""}.`
      }
      call={
        value === first
          ? null
          : { method: "PUT", path: pathOf("subjects", subject, `/${name}`), body: value ? { value } : { reset: true } }
      }
    >
      <Select label={capital(name)} hint={meanings[value]} value={value} onChange={setValue} choices={choices} />
    </ChangeDialog>
  );
}

const LEVELS = {
  BACKWARD: "The new schema can read records written with the latest version. Upgrade consumers first.",
  BACKWARD_TRANSITIVE: "The new schema can read records written with any earlier version.",
  FORWARD: "The latest version can read records written with the new schema. Upgrade producers first.",
  FORWARD_TRANSITIVE: "Every earlier version can read records written with the new schema.",
  FULL: "The new schema and the latest version can read each other's records.",
  FULL_TRANSITIVE: "The new schema and every earlier version can read each other's records.",
  NONE: "Compatibility is not checked.",
};

const MODES = {
  READWRITE: "Clients can register and delete versions.",
  READONLY: "Versions cannot be registered or deleted.",
};

export const SetCompatibility = ({ subject: { subject, compatibility } }: { subject: Subject }) => (
  <SetSubjectSetting subject={subject} name="compatibility" now={compatibility} meanings={LEVELS} />
);

export const SetMode = ({ subject: { subject, mode } }: { subject: Subject }) => (
  <SetSubjectSetting subject={subject} name="mode" now={mode} meanings={{ [mode.value]: "", ...MODES }} />
);
