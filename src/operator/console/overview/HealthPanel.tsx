import { useHealth } from "../api/cluster";
import { useResource } from "../api/resource";
import { ArchiveFault, Health, LinkRow } from "../api/schema";
import { href } from "../app/route";
import { useArchive } from "../archive/status";
import { stateName, toneOf } from "../map/link";
import { useLinks } from "../map/useLinks";
import { plural, sentence } from "../text/format";
import { Text } from "../text/Text";
import { Badge } from "../ui/Badge";
import { Icon } from "../ui/Icon";
import { Age, Loaded } from "../ui/Panel";
import { TopicLink } from "../ui/View";

interface Finding {
  isUnhealthy: boolean;
  text: string;
  topics?: string[];
  node?: number | null;
}

const MOST_FINDINGS = 20;
const MOST_TOPICS = 6;

const PARTITION_FAULTS = [
  [
    "LEADERLESS",
    "without a leader. Clients cannot produce or consume there. Start the brokers that host the replicas.",
  ],
  ["UNDER-MIN-ISR", "below min.insync.replicas. Writes with acks=all fail there. Start the missing brokers."],
  ["UNDER-REPLICATED", "under-replicated. Do not stop another broker until the replicas are back in the ISR."],
] as const;

function findingsOf(health: Health): Finding[] {
  const findings: Finding[] = [];
  const add = (text: string, topics?: string[]) => findings.push({ isUnhealthy: true, text, topics });
  if (health.controller === null)
    add("There is no active controller, so partition leaders cannot be elected. Start the missing controllers.");
  for (const [state, text] of PARTITION_FAULTS) {
    const affected = health.partitions.filter((partition) => partition.state === state);
    if (affected.length > 0)
      add(`${plural(affected.length, "partition")} ${affected.length === 1 ? "is" : "are"} ${text}`, [
        ...new Set(affected.map(({ topic }) => topic)),
      ]);
  }
  for (const { broker, path, state } of health.log_dirs) {
    if (state === "FULL")
      add(
        `The log directory ${path} on broker ${broker} is full, so writes to its partitions fail. Free disk space or reduce retention.`,
      );
    if (state === "OFFLINE")
      add(
        `The log directory ${path} on broker ${broker} is offline. Repair or replace the disk, then restart the broker.`,
      );
  }
  for (const broker of health.failed_coordinators)
    add(
      `Broker ${broker} cannot coordinate its consumer groups or transactions. /readyz on its admin port reports the cause.`,
    );
  for (const { broker, reason } of health.unresponsive_brokers) add(`Broker ${broker} is unresponsive: ${reason}`);
  for (const { node, severity, text } of health.problems)
    findings.push({ isUnhealthy: severity === "UNHEALTHY", text: sentence(text), node });
  return findings;
}

/** The archive is no part of the cluster's health, but it must not fail unseen. */
function ArchiveFinding({ faults }: { faults: ArchiveFault[] }) {
  return (
    <li>
      <Badge tone="warn">Warning</Badge>
      <div>
        <Text>{`Archiving is blocked: ${faults[0]?.reason ?? ""}`}</Text>
        <div className="topics">
          <a href={href(["archive"])}>Open the archive</a>
        </div>
      </div>
    </li>
  );
}

/** Links are not part of the cluster's health either. */
function LinkFinding({ link: { name, state, reason } }: { link: LinkRow }) {
  return (
    <li>
      <Badge tone="warn">Warning</Badge>
      <div>
        <Text>{`Link ${name} is ${stateName(state).toLowerCase()}${reason ? `: ${reason}` : "."}`}</Text>
        <div className="topics">
          <a href={href(["map"], { link: name })}>Open the link</a>
        </div>
      </div>
    </li>
  );
}

/** A new replica is not in sync until its move ends, which may be all that is wrong. */
function MovesFinding() {
  const count = useResource<unknown[]>("v1/topics/moves", 3000).data?.length;
  if (!count) return null;
  return (
    <li>
      <Badge tone="info">Reassigning</Badge>
      <div>
        Reassignment is in progress for {plural(count, "partition")}. New replicas join the ISR when they have caught
        up.
        <div className="topics">
          <a href={href(["brokers"])}>Show the reassignments</a>
        </div>
      </div>
    </li>
  );
}

function sentenceOf({
  controller,
  brokers,
  offline_brokers,
  unresponsive_brokers,
  partitions,
  spare_racks,
}: Health): string {
  if (controller === null) return "Without an active controller, leadership cannot move away from a failed broker.";
  if (unresponsive_brokers.length > 0)
    return `${plural(unresponsive_brokers.length, "broker")} did not respond to the health check.`;
  const all = brokers === 1 ? "The broker is running" : `All ${brokers} brokers are running`;
  const running =
    offline_brokers.length === 0 ? all : `${brokers} of ${brokers + offline_brokers.length} brokers are running`;
  const inSync = partitions.length === 0 ? " and every partition is in sync" : "";
  const spare = spare_racks ? ` ${plural(spare_racks, "rack")} can fail without stopping writes.` : "";
  return `${running}${inSync}.${spare}`;
}

function FindingItem({ finding: { isUnhealthy, text, node = null, topics = [] } }: { finding: Finding }) {
  return (
    <li>
      <Badge tone={isUnhealthy ? "bad" : "warn"}>{isUnhealthy ? "Unhealthy" : "Warning"}</Badge>
      <div>
        <Text>{text}</Text>
        <div className="topics">
          {node !== null && <span className="muted">Node {node}</span>}
          {topics.slice(0, MOST_TOPICS).map((topic) => (
            <TopicLink key={topic} topic={topic} tab="partitions" />
          ))}
          {topics.length > MOST_TOPICS && `and ${topics.length - MOST_TOPICS} more`}
        </div>
      </div>
    </li>
  );
}

export function HealthPanel() {
  const resource = useHealth();
  const archive = useArchive();
  const faults = archive.lacksStore ? [] : (archive.status.data?.faults ?? []);
  const stuckLinks = useLinks().remote.filter(({ state }) => ["warn", "bad"].includes(toneOf(state)));
  return (
    <section className="card health" aria-label="Health">
      <Loaded of={resource} showsFailures>
        {(health) => {
          const findings = findingsOf(health);
          const hasFindings = findings.length + faults.length + stuckLinks.length > 0;
          const tone = resource.error ? "plain" : !health.healthy ? "bad" : hasFindings ? "warn" : "good";
          return (
            <>
              <div className={`verdict tone-${tone}`}>
                <span className="emblem">
                  <Icon name={health.healthy ? "check" : "warning"} />
                </span>
                <div>
                  <h2>
                    The cluster {resource.error ? "was" : "is"} {health.healthy ? "healthy" : "not healthy"}
                  </h2>
                  <p>{sentenceOf(health)}</p>
                </div>
                <Age of={resource} />
              </div>
              {hasFindings && (
                <ul className="findings">
                  {findings.slice(0, MOST_FINDINGS).map((finding, index) => (
                    <FindingItem key={index} finding={finding} />
                  ))}
                  {findings.length > MOST_FINDINGS && (
                    <li className="muted">
                      {findings.length - MOST_FINDINGS} more. Run <code>tributary cluster health</code> to list them
                      all.
                    </li>
                  )}
                  {health.partitions.length > 0 && <MovesFinding />}
                  {faults.length > 0 && <ArchiveFinding faults={faults} />}
                  {stuckLinks.slice(0, MOST_FINDINGS).map((link) => (
                    <LinkFinding key={link.name} link={link} />
                  ))}
                </ul>
              )}
            </>
          );
        }}
      </Loaded>
    </section>
  );
}
