import { Int } from "../api/json";
import { integer } from "../text/format";
import { Text } from "../text/Text";
import { Badge, Status, Tone } from "../ui/Badge";

export interface LagSample {
  time: number;
  lag: number | null;
  lag_seconds: number | null;
}

export type Lag = LagSample & { history: LagSample[]; deleted_unread: Int | null };

export interface Member {
  member_id: string;
  instance_id: string | null;
  client_id: string;
  host: string;
  assignment: { topic: string; partitions: number[] }[];
}

export interface Offset {
  topic: string;
  partition: number;
  committed_offset: Int | null;
  end_offset: Int | null;
  lag: Int | null;
  deleted_unread: Int | null;
  member_id: string | null;
  error: string | null;
}

export interface Group {
  group: string;
  coordinator: number;
  state: string;
  type: string;
  total_lag: Int | null;
  total_deleted_unread: Int | null;
  members: Member[];
  offsets: Offset[];
}

export function DeletedUnread({ offsets }: { offsets?: Int | null }) {
  return Number(offsets) > 0 ? <Badge tone="bad">{integer(offsets)} deleted unread</Badge> : null;
}

const TONES: Record<string, Tone> = { Stable: "good", Empty: "plain", Dead: "plain" };

export function GroupState({ state }: { state: string }) {
  return (
    <Status tone={TONES[state] ?? "warn"}>
      <Text>{state}</Text>
    </Status>
  );
}
