// What several views want to know about the cluster.
import { useResource } from "./resource";
import { Activity, Broker, Cluster, Health, Page as Paging, Quorum, Session } from "./schema";

export type Page<T> = Paging & { items: T[] };

export const useSession = () => useResource<Session>("v1/session", 30_000);
export const useMayOperate = () => useSession().data?.role === "operate";
export const useCluster = () => useResource<Cluster>("v1/cluster", 15_000);
export const useHealth = () => useResource<Health>("v1/health", 8000);
export const useBrokers = () => useResource<Broker[]>("v1/brokers");
export const useQuorum = () => useResource<Quorum>("v1/quorum");
export const useActivity = (minutes: number) => useResource<Activity>(`v1/activity?minutes=${minutes}`, 3000);
