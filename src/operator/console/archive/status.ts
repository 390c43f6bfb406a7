import { Int } from "../api/json";
import { useResource } from "../api/resource";

export interface ArchivedTopic {
  topic: string;
  partitions: number;
  lag: Int | null;
  lag_bytes: number;
  lag_seconds: number;
  hourly_files_until: string | null;
}

export interface ArchiveFault {
  broker: number;
  reason: string;
}

export function useArchive() {
  const status = useResource<{ topics: ArchivedTopic[]; faults: ArchiveFault[] }>("v1/archive", 10_000);
  const { topics = [], faults = [] } = status.data ?? {};
  const reasons = status.error && !status.data ? [status.error.message] : faults.map(({ reason }) => reason);
  const lacksStore =
    topics.length === 0 && reasons.length > 0 && reasons.every((reason) => /no archive|not configured/.test(reason));
  return { status, lacksStore };
}
