import { Cluster } from "../api/schema";
import { href } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { CreateTopic } from "../topics/dialogs";
import { openDialog } from "../ui/Dialog";
import { Command } from "../ui/Empty";
import { Icon } from "../ui/Icon";

const STREAMS = [8, 44, 82, 138, 176, 212];

export function Welcome({ cluster }: { cluster: Cluster }) {
  const [broker] = cluster.brokers;
  return (
    <section className="card welcome" aria-label="First steps">
      <svg viewBox="0 0 480 220" preserveAspectRatio="xMaxYMid slice" aria-hidden="true">
        {STREAMS.map((y, index) => (
          <path key={y} d={`M0 ${y}C190 ${y} 170 ${95 + index * 6} 370 ${95 + index * 6}H480`} />
        ))}
      </svg>
      <h2>Welcome to Tributary</h2>
      <p>The cluster is running and has no topics yet. Create a topic, produce a record, and see the record here.</p>
      <div className="actions">
        <ChangeButton kind="primary" icon="plus" onClick={() => openDialog(<CreateTopic />)}>
          Create your first topic
        </ChangeButton>
        <a className="button" href={href(["map"])}>
          <Icon name="map" />
          Mirror another cluster
        </a>
      </div>
      {broker && (
        <>
          <p>You can also connect any Kafka client, or use the CLI:</p>
          <Command>{`echo hello | tributary produce greetings --allow-auto-topic-creation -X ${broker.host}:${broker.port}`}</Command>
        </>
      )}
    </section>
  );
}
