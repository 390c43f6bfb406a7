import { useState } from "react";
import { pathOf } from "../api/client";
import { SchemaReference, SchemaVersion, Subject, SubjectSetting } from "../api/schema";
import { href, navigate } from "../app/route";
import { ChangeDialog } from "../change/ChangeDialog";
import { capital } from "../text/format";
import { Button } from "../ui/Button";
import { Check, Choices, NumberField, Row, Select, TextArea, TextField } from "../ui/fields";

const TYPES: Choices<string> = [
  ["", "As the text shows"],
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
            placeholder="Its name or path"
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
            placeholder="The latest"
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
      title={latest ? `A new version of ${subject}` : "Register a schema"}
      verb="Register"
      about="The preview checks whether the schema is valid, and compatible with the subject's versions."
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
            hint="TOPIC-value or TOPIC-key, as serializers name it."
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
      about={
        permanent
          ? "Records with these schemas can no longer be decoded, unless another subject has them."
          : "The ids stay, so records with these schemas can still be decoded."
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
    ["", "The registry's default"],
    ...Object.keys(meanings).map((one): [string, string] => [one, one]),
  ];
  return (
    <ChangeDialog
      title={`Change the ${name} of ${subject}`}
      verb={`Change ${name}`}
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
  BACKWARD: "A new version reads the records of the latest one. Upgrade consumers first.",
  BACKWARD_TRANSITIVE: "A new version reads the records of all versions.",
  FORWARD: "The latest version reads the records of a new one. Upgrade producers first.",
  FORWARD_TRANSITIVE: "All versions read the records of a new one.",
  FULL: "A new version and the latest one read each other's records.",
  FULL_TRANSITIVE: "All versions read each other's records.",
  NONE: "Nothing is checked.",
};

const MODES = {
  READWRITE: "Clients can register and delete versions.",
  READONLY: "Nobody can register or delete versions.",
};

export const SetCompatibility = ({ subject: { subject, compatibility } }: { subject: Subject }) => (
  <SetSubjectSetting subject={subject} name="compatibility" now={compatibility} meanings={LEVELS} />
);

export const SetMode = ({ subject: { subject, mode } }: { subject: Subject }) => (
  <SetSubjectSetting subject={subject} name="mode" now={mode} meanings={{ [mode.value]: "", ...MODES }} />
);
