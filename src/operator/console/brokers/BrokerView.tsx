import { useState } from "react";
import { asApiError, request } from "../api/client";
import { useActivity, useBrokers } from "../api/cluster";
import { isObject } from "../api/json";
import { Broker } from "../api/schema";
import { ChangeButton } from "../change/ChangeButton";
import { SettingsPanel } from "../settings/SettingsPanel";
import { bytes, bytesPerSecond, integer, sentence } from "../text/format";
import { Text } from "../text/Text";
import { timeOfDay } from "../text/time";
import { Tone } from "../ui/Badge";
import { Button } from "../ui/Button";
import { openDialog } from "../ui/Dialog";
import { Notices } from "../ui/Notice";
import { Card } from "../ui/Panel";
import { Stat, Stats } from "../ui/Stats";
import { View } from "../ui/View";
import { ChangeBroker, ReplaceBroker } from "./dialogs";
import { MovesPanel } from "./MovesPanel";
import { addressOf, BrokerState } from "./parts";

interface Verdict {
  tone: Tone;
  title: string;
  lines: string[];
}

/** A no comes as status 409, with the same JSON as a yes. */
async function askCanStop(id: number): Promise<Verdict> {
  const when = () => `Checked at ${timeOfDay(Date.now())} UTC.`;
  let result: unknown;
  try {
    ({ result } = await request({ method: "GET", path: `v1/brokers/${id}/can-stop` }, { timeoutMs: 40_000 }));
  } catch (thrown) {
    const { report, message } = asApiError(thrown);
    if (!report.result) return { tone: "bad", title: "The check failed", lines: [message] };
    result = report.result;
  }
  const { can_stop, reasons } = isObject(result) ? result : { can_stop: false, reasons: [] };
  if (can_stop)
    return {
      tone: "good",
      title: `Broker ${id} can be stopped safely`,
      lines: [`${when()} This check does not prevent others from stopping a node, so stop only one node at a time.`],
    };
  const lines = Array.isArray(reasons) ? reasons.map((reason) => sentence(String(reason))) : [];
  return { tone: "warn", title: `Broker ${id} cannot be stopped safely`, lines: [...lines, when()] };
}

function CanStop({ id }: { id: number }) {
  const [verdict, setVerdict] = useState<Verdict | "asking" | null>(null);
  const ask = () => {
    if (verdict === "asking") return;
    setVerdict("asking");
    void askCanStop(id).then(setVerdict);
  };
  return (
    <Card
      title="Safe to stop?"
      detail="Checks whether the cluster stays available without this broker."
      tools={<Button onClick={ask}>{verdict === "asking" ? "Checking…" : "Check now"}</Button>}
    >
      {verdict && verdict !== "asking" && <Notices {...verdict} />}
    </Card>
  );
}

function Actions({ broker: { id, state } }: { broker: Broker }) {
  return (
    <>
      {state !== "DRAINED" && (
        <ChangeButton onClick={() => openDialog(<ChangeBroker id={id} action="drain" />)}>Drain</ChangeButton>
      )}
      {state !== "RUNNING" && (
        <ChangeButton onClick={() => openDialog(<ChangeBroker id={id} action="undrain" />)}>Undrain</ChangeButton>
      )}
      <ChangeButton onClick={() => openDialog(<ReplaceBroker id={id} />)}>Replace</ChangeButton>
      <ChangeButton onClick={() => openDialog(<ChangeBroker id={id} action="decommission" />)}>
        Decommission
      </ChangeButton>
    </>
  );
}

function OneBroker({ id }: { id: number }) {
  const broker = useBrokers().data?.find((one) => one.id === id);
  const load = useActivity(1).data?.brokers.find((one) => one.id === id);
  return (
    <View
      title={`Broker ${id}`}
      parent="brokers"
      badge={broker && <BrokerState broker={broker} />}
      actions={broker && <Actions broker={broker} />}
      summary={
        broker && <Text>{`${addressOf(broker)} · ${broker.rack === null ? "no rack" : `rack ${broker.rack}`}`}</Text>
      }
    >
      <Stats>
        <Stat
          label="Leaders"
          value={broker ? `${integer(broker.leaders)} of ${integer(broker.replicas)}` : integer(null)}
        />
        <Stat label="Bytes in" value={bytesPerSecond(load?.bytes_in)} />
        <Stat label="Bytes out" value={bytesPerSecond(load?.bytes_out)} />
        <Stat label="Connections" value={integer(load?.connections)} />
        <Stat label="Size" value={bytes(load?.size_bytes)} />
      </Stats>
      <MovesPanel broker={id} />
      <CanStop id={id} />
      {broker?.state === "OFFLINE" ? (
        <Card title="Settings">
          <p className="nothing">Settings are available only while the broker is running.</p>
        </Card>
      ) : (
        <SettingsPanel path={`v1/brokers/${id}/settings`} owner={`broker ${id}`} ownSource="DYNAMIC_BROKER_CONFIG" />
      )}
    </View>
  );
}

export function BrokerView({ id }: { id: string }) {
  if (/^\d+$/.test(id)) return <OneBroker id={Number(id)} />;
  return (
    <View
      title="Cluster-wide settings"
      parent="brokers"
      summary="These dynamic settings apply to every broker that does not override them."
    >
      <SettingsPanel
        path="v1/brokers/defaults/settings"
        owner="all brokers"
        ownSource="DYNAMIC_DEFAULT_BROKER_CONFIG"
      />
    </View>
  );
}
