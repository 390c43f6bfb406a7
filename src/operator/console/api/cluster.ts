// What several views want to know about the cluster.
import { Int } from "./json";
import { Way } from "./login";
import { useResource } from "./resource";

export interface Page<T> {
  total: number;
  offset: number;
  items: T[];
}

export interface Session {
  user: string | null;
  role: "view" | "operate";
  logins: Way[];
  node: number;
  version: string;
  region: string | null;
  can_export: boolean;
  has_access_rules: boolean;
}

export interface Cluster {
  cluster_id: string;
  topics: number;
  partitions: number;
  brokers: { id: number; host: string; port: number }[];
}

export interface LogDir {
  broker: number;
  path: string;
  state: "ONLINE" | "FULL" | "OFFLINE";
  total_bytes: number | null;
  usable_bytes: number | null;
}

export interface Health {
  healthy: boolean;
  brokers: number;
  controller: number | null;
  offline_brokers: number[];
  failed_coordinators: number[];
  lost_racks: string[];
  spare_racks: number | null;
  partitions: { topic: string; partition: number; state: "LEADERLESS" | "UNDER-MIN-ISR" | "UNDER-REPLICATED" }[];
  log_dirs: LogDir[];
  voters: { id: number; working: boolean }[];
  problems: { node: number | null; kind: string; severity: "UNHEALTHY" | "WARNING"; text: string }[];
}

export interface Broker {
  id: number;
  host: string | null;
  port: number | null;
  rack: string | null;
  state: "RUNNING" | "DRAINED" | "OFFLINE";
  replicas: number;
  leaders: number;
  /** It counts as running, but does not answer. */
  silent: boolean;
}

export interface QuorumNode {
  id: number;
  role: "LEADER" | "VOTER" | "OBSERVER";
  directory_id: string;
  end_offset: Int | null;
  silent_ms: number | null;
}

export interface Quorum {
  leader: number | null;
  epoch: number;
  high_watermark: Int;
  nodes: QuorumNode[];
}

export interface Sample {
  time: number;
  records_in: number;
  bytes_in: number;
  bytes_out: number;
  requests: number;
  produce_p50_ms: number | null;
  produce_p99_ms: number | null;
}

export interface BrokerActivity {
  id: number;
  bytes_in: number;
  bytes_out: number;
  produce_p99_ms: number | null;
  connections: number;
  size_bytes: number;
}

export interface Activity {
  samples: Sample[];
  brokers: BrokerActivity[];
}

export const useSession = () => useResource<Session>("v1/session", 30_000);
export const useMayOperate = () => useSession().data?.role === "operate";
export const useCluster = () => useResource<Cluster>("v1/cluster", 15_000);
export const useHealth = () => useResource<Health>("v1/health", 8000);
export const useBrokers = () => useResource<Broker[]>("v1/brokers");
export const useQuorum = () => useResource<Quorum>("v1/quorum");
export const useActivity = (minutes: number) => useResource<Activity>(`v1/activity?minutes=${minutes}`, 3000);
