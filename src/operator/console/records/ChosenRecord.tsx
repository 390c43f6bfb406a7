import { useEffect, useRef, useState } from "react";
import { pathOf, withQuery } from "../api/client";
import { useResource } from "../api/resource";
import { KafkaRecord, SearchResult } from "../api/schema";
import { setParams, useParam } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { Button } from "../ui/Button";
import { openDialog } from "../ui/Dialog";
import { Loaded } from "../ui/Panel";
import { ProduceDialog } from "./ProduceDialog";
import { idOf } from "./record";
import { RecordDetail } from "./RecordDetail";

const HOUR = 3_600_000;

/** The record that the address names. It stays when the list moves on, and is fetched if the list lacks it. */
export function ChosenRecord({ topic, id, listed }: { topic: string; id: string; listed?: KafkaRecord }) {
  const [kept] = useState(listed);
  const [partitions, offset] = id.split("-");
  const path = withQuery(pathOf("topics", topic, "/records"), {
    partitions,
    offset,
    order: "oldest",
    limit: 1,
    read_committed: "false",
  });
  const fetched = useResource<SearchResult>(kept ? null : path, HOUR);
  const record = kept ?? listed ?? fetched.data?.records.find((one) => idOf(one) === id);
  const aside = useRef<HTMLElement>(null);
  const origin = useParam("origin") || undefined;

  useEffect(() => aside.current?.focus({ preventScroll: true }), []);

  function close() {
    document.getElementById(`record-${id}`)?.focus({ preventScroll: true });
    setParams({ record: null });
  }

  return (
    <aside
      className="card chosen"
      aria-label="Record"
      ref={aside}
      tabIndex={-1}
      onKeyDown={(event) => event.key === "Escape" && close()}
    >
      <header>
        <h2>Record</h2>
        <div className="tools">
          {record && (
            <ChangeButton
              icon="replay"
              onClick={() => openDialog(<ProduceDialog topic={topic} original={record} backTo={origin} />)}
            >
              {origin ? "Send back" : "Send again"}
            </ChangeButton>
          )}
          <Button kind="quiet" icon="close" label="Close the record" onClick={close} />
        </div>
      </header>
      {record ? (
        <RecordDetail topic={topic} record={record} />
      ) : (
        <Loaded of={fetched}>
          {() => (
            <p className="nothing">There is no record at this offset. Retention or compaction may have removed it.</p>
          )}
        </Loaded>
      )}
    </aside>
  );
}
