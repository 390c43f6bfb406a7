import { LinkRow } from "../api/schema";
// Shows the last result of `tributary platform verify`.
import { compact, integer } from "../text/format";
import { dateTime } from "../text/time";
import { Status, Tone } from "../ui/Badge";
import { Notice } from "../ui/Notice";
import { Stat } from "../ui/Stats";
import { Audit } from "./link";

const KINDS = ["missing", "doubled", "unchecked"] as const;

const faultsOf = (audit: Audit) => KINDS.filter((kind) => audit[kind] !== 0);

function toneOf(audit: Audit | null): Tone {
  if (!audit) return "plain";
  const [worst] = faultsOf(audit);
  return !worst ? "good" : worst === "unchecked" ? "warn" : "bad";
}

function verdictOf(audit: Audit): string {
  const faults = faultsOf(audit).map((kind) =>
    kind === "unchecked" ? "not all checked" : `${compact(audit[kind])} ${kind}`,
  );
  return faults.join(", ") || "clean";
}

export function AuditState({ audit }: { audit: Audit | null }) {
  return <Status tone={toneOf(audit)}>{audit ? `${dateTime(audit.time_ms)}: ${verdictOf(audit)}` : "Never"}</Status>;
}

export function AuditStat({ links }: { links: LinkRow[] }) {
  const tones = links.map(({ audit }) => toneOf(audit));
  const clean = tones.filter((tone) => tone === "good").length;
  const isNever = tones.every((tone) => tone === "plain");
  return (
    <Stat
      label="Clean when last verified"
      value={isNever ? "Never verified" : `${integer(clean)} of ${integer(links.length)}`}
      tone={tones.includes("bad") ? "bad" : tones.includes("warn") ? "warn" : undefined}
    />
  );
}

export function AuditNotice({ audit }: { audit: Audit | null }) {
  if (!audit) return <Notice tone="plain" text="Never verified. Run 'tributary platform verify' to audit this link." />;
  const from = audit.from_ms === null ? "the beginning" : dateTime(audit.from_ms);
  const to = audit.to_ms === null ? "the end" : dateTime(audit.to_ms);
  const how = `${audit.deep ? "with" : "without"} --deep, from ${from} to ${to}`;
  const next = faultsOf(audit).length > 0 ? " 'tributary platform verify' names the offsets." : "";
  return (
    <Notice tone={toneOf(audit)} text={`Verified at ${dateTime(audit.time_ms)} ${how}: ${verdictOf(audit)}.${next}`} />
  );
}
