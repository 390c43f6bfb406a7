import { useState } from "react";
import { asApiError } from "../api/client";
import { useSession } from "../api/cluster";
import { Field, KafkaRecord } from "../api/schema";
import { bytes, capital, integer, plural } from "../text/format";
import { Text } from "../text/Text";
import { localTime, preciseTime } from "../text/time";
import { hex } from "../text/bytes";
import { Button, CopyButton } from "../ui/Button";
import { Segments } from "../ui/fields";
import { Notice } from "../ui/Notice";
import { FieldBlock, Look, looksOf } from "./FieldView";
import { headerCondition, Narrowing, stepThroughParts } from "./narrow";
import { bytesOf, idOf, readWhole, save } from "./record";

const LOOK_NAMES = { json: "JSON", text: "Text", hex: "Hex" };

interface Props {
  topic: string;
  record: KafkaRecord;
}

function Part({ topic, record, name }: Props & { name: "key" | "value" }) {
  const [chosen, setChosen] = useState<Look | null>(null);
  const [fault, setFault] = useState("");
  const canExport = useSession().data?.can_export;
  const field = record[name];
  if (!field?.size) {
    const word = field ? "empty" : name === "value" ? "null, a tombstone" : "null";
    return (
      <div className="part-head">
        <h3>{capital(name)}</h3>
        <span className="absent">{word}</span>
      </div>
    );
  }
  const looks = looksOf(field);
  const look = chosen ?? looks[0] ?? "hex";
  const download = () => {
    setFault("");
    readWhole(topic, record, name).then(
      (whole) => save([whole], `${topic}-${idOf(record)}.${name}`),
      (error) => setFault(asApiError(error).message),
    );
  };
  return (
    <div>
      <div className="part-head">
        <h3>{capital(name)}</h3>
        <span className="muted">{bytes(field.size)}</span>
        <div className="tools">
          {looks.length > 1 && (
            <Segments
              label={`Form of the ${name}`}
              value={look}
              onChange={setChosen}
              choices={looks.map((one) => [one, LOOK_NAMES[one]])}
            />
          )}
          {field.text !== undefined && !field.cut && <CopyButton text={field.text} label={`Copy the ${name}`} />}
          {canExport && <Button kind="quiet" icon="download" label={`Download the ${name}`} onClick={download} />}
        </div>
      </div>
      {field.cut && (
        <Notice
          tone="info"
          text={`Only the first ${bytes(bytesOf(field).length)} are shown. ${canExport ? "The download has all." : "Downloads are turned off."}`}
        />
      )}
      {fault && <Notice tone="bad" title="The download failed" text={fault} />}
      <FieldBlock field={field} look={look} name={name} />
    </div>
  );
}

function HeaderText({ field }: { field: Field | null }) {
  if (!field) return <span className="absent">null</span>;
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
            <dt>Your time</dt>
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
