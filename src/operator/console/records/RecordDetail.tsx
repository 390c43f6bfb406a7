import { useState } from "react";
import { asApiError } from "../api/client";
import { useSession } from "../api/cluster";
import { Decoded, Field, KafkaRecord } from "../api/schema";
import { href } from "../app/route";
import { typeName } from "../schemas/subject";
import { bytes, capital, integer, plural, sentence } from "../text/format";
import { Text } from "../text/Text";
import { localTime, preciseTime } from "../text/time";
import { hex } from "../text/bytes";
import { Button, CopyButton } from "../ui/Button";
import { Segments } from "../ui/fields";
import { Notice } from "../ui/Notice";
import { FieldBlock, Look, looksOf } from "./FieldView";
import { headerCondition, Narrowing, stepThroughParts } from "./narrow";
import { bytesOf, idOf, readRecord, readWhole, save } from "./record";

const LOOK_NAMES = { decoded: "Decoded", json: "JSON", text: "Text", hex: "Hex" };

interface Props {
  topic: string;
  record: KafkaRecord;
}

type PartProps = Props & { name: "key" | "value" };

const GUESSES = {
  fields: "The bytes look like Protobuf. The fields are shown by field number.",
  integer: "The bytes look like an integer.",
};

/** Says which schema a key or value names, and how its bytes were read. */
function Decoding({ decoded, subject }: { decoded: Decoded; subject: string }) {
  const { by, schema_id, schema_guid, schema_type, error } = decoded;
  const guess = by && by !== "schema" ? GUESSES[by] : "";
  const name = `schema ${schema_id ?? schema_guid}`;
  const link = schema_id !== null && schema_type && (
    <a href={href(["schema-ids", schema_id], { subject })}>{capital(name)}</a>
  );
  if (error)
    return (
      <Notice
        tone="warn"
        title={`Could not decode with ${name}`}
        text={`${sentence(error)}\n${guess}`.trim()}
        action={link}
      />
    );
  return (
    <p className="decoding">
      {guess || (
        <>
          {link || capital(name)} · {typeName(schema_type)}
        </>
      )}
    </p>
  );
}

// A page gets slow with the elements of more.
const MOST_SHOWN = 1_000_000;

/** A list has only the beginning of a large field. This fetches the rest. */
function useWhole({ topic, record, name }: PartProps) {
  const [whole, setWhole] = useState<Field | null>(null);
  const [fault, setFault] = useState("");
  function run(work: Promise<unknown>) {
    setFault("");
    work.catch((error) => setFault(asApiError(error).message));
  }
  return {
    field: whole ?? record[name],
    fault,
    download: () => run(readWhole(topic, record, name).then((all) => save([all], `${topic}-${idOf(record)}.${name}`))),
    showAll: () => run(readRecord(topic, record).then((all) => setWhole(all[name]))),
  };
}

function Part({ topic, record, name }: PartProps) {
  const [chosen, setChosen] = useState<Look | null>(null);
  const { field, fault, download, showAll } = useWhole({ topic, record, name });
  const canExport = useSession().data?.can_export;
  if (!field?.size) {
    const word = field ? "empty" : name === "value" ? "null (tombstone)" : "null";
    return (
      <div className="part-head">
        <h3>{capital(name)}</h3>
        <span className="absent">{word}</span>
      </div>
    );
  }
  const looks = looksOf(field);
  const look = chosen && looks.includes(chosen) ? chosen : (looks[0] ?? "hex");
  const [text, isCut] = look === "decoded" ? [field.decoded?.json, field.decoded?.cut] : [field.text, field.cut];
  const shown =
    look === "decoded" ? "Only the beginning is shown." : `Only the first ${bytes(bytesOf(field).length)} are shown.`;
  return (
    <div>
      <div className="part-head">
        <h3>{capital(name)}</h3>
        <span className="muted">{bytes(field.size)}</span>
        <div className="tools">
          {looks.length > 1 && (
            <Segments
              label={`Display format of the ${name}`}
              value={look}
              onChange={setChosen}
              choices={looks.map((one) => [one, LOOK_NAMES[one]])}
            />
          )}
          {text && !isCut && <CopyButton text={text} label={`Copy the ${name}`} />}
          {canExport && <Button kind="quiet" icon="download" label={`Download the ${name}`} onClick={download} />}
        </div>
      </div>
      {field.decoded && <Decoding decoded={field.decoded} subject={`${topic}-${name}`} />}
      {isCut && (
        <Notice
          tone="info"
          text={`${shown} ${canExport ? "The download has the complete content." : "Downloads are disabled."}`}
          action={canExport && field.size <= MOST_SHOWN && <Button onClick={showAll}>Show all</Button>}
        />
      )}
      {fault && <Notice tone="bad" title="The download failed" text={fault} />}
      <FieldBlock field={field} look={look} name={name} />
    </div>
  );
}

function HeaderText({ field }: { field: Field | null }) {
  if (!field) return <span className="absent">null</span>;
  if (field.decoded?.json)
    return (
      <>
        <Text>{field.decoded.json}</Text>{" "}
        <span className="badge" title={hex(bytesOf(field))}>
          {field.decoded.by}
        </span>
      </>
    );
  return (
    <>
      {field.text === undefined ? (
        <>
          <span className="badge">binary</span> {hex(bytesOf(field))}
        </>
      ) : (
        <Text multiline>{field.text}</Text>
      )}
      {field.cut && <span className="absent"> … of {bytes(field.size)}</span>}
    </>
  );
}

export function RecordDetail({ topic, record }: Props) {
  const { partition, offset, timestamp, headers, header_count } = record;
  const local = localTime(timestamp);
  return (
    <div className="record">
      <dl className="facts">
        <div>
          <dt>Partition</dt>
          <dd>{partition}</dd>
        </div>
        <div>
          <dt>Offset</dt>
          <dd>{integer(offset)}</dd>
        </div>
        <div>
          <dt>Time (UTC)</dt>
          <dd>{preciseTime(timestamp)}</dd>
        </div>
        {local && (
          <div>
            <dt>Local time</dt>
            <dd>{local}</dd>
          </div>
        )}
      </dl>
      <Part topic={topic} record={record} name="key" />
      <Part topic={topic} record={record} name="value" />
      {header_count > 0 && (
        <div>
          <div className="part-head">
            <h3>Headers</h3>
            {header_count > headers.length && (
              <span className="muted">
                The first {headers.length} of {plural(header_count, "header")}
              </span>
            )}
          </div>
          <dl className="block headers" tabIndex={0} onKeyDown={stepThroughParts}>
            {headers.map(({ key, value }, index) => (
              <div key={index}>
                <dt className="json-key">
                  <HeaderText field={key} />
                </dt>
                <dd>
                  <Narrowing condition={headerCondition(key, value)}>
                    <HeaderText field={value} />
                  </Narrowing>
                </dd>
              </div>
            ))}
          </dl>
        </div>
      )}
    </div>
  );
}
