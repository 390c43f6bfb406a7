import { Int } from "../api/json";
import { integer } from "../text/format";
import { Text } from "../text/Text";
import { Badge, Status, Tone } from "../ui/Badge";

export function DeletedUnread({ offsets }: { offsets?: Int | null }) {
  return Number(offsets) > 0 ? <Badge tone="bad">{integer(offsets)} deleted before consumed</Badge> : null;
}

const TONES: Record<string, Tone> = { Stable: "good", Empty: "plain", Dead: "plain" };

export function GroupState({ state }: { state: string }) {
  return (
    <Status tone={TONES[state] ?? "warn"}>
      <Text>{state}</Text>
    </Status>
  );
}
