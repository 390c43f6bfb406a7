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
    kind === "unchecked" ? "partly unchecked" : `${compact(audit[kind])} ${kind === "doubled" ? "duplicated" : kind}`,
  );
  return faults.join(", ") || "passed";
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
      label="Passed last verification"
      value={isNever ? "Not run" : `${integer(clean)} of ${integer(links.length)}`}
      tone={tones.includes("bad") ? "bad" : tones.includes("warn") ? "warn" : undefined}
    />
  );
}

export function AuditNotice({ audit }: { audit: Audit | null }) {
  if (!audit)
    return (
      <Notice tone="plain" text="This link has never been verified. To verify it, run 'tributary platform verify'." />
    );
  const from = audit.from_ms === null ? "the beginning" : dateTime(audit.from_ms);
  const to = audit.to_ms === null ? "the end" : dateTime(audit.to_ms);
  const how = `${audit.deep ? "with" : "without"} --deep, from ${from} to ${to}`;
  const next = faultsOf(audit).length > 0 ? " Run 'tributary platform verify' to list the offsets." : "";
  return (
    <Notice tone={toneOf(audit)} text={`Verified at ${dateTime(audit.time_ms)} ${how}: ${verdictOf(audit)}.${next}`} />
  );
}
