import { useResource } from "../api/resource";
import { Archive } from "../api/schema";

export function useArchive() {
  const status = useResource<Archive>("v1/archive", 10_000);
  // Only brokers with a store tell the id.
  return { status, lacksStore: status.data?.cluster_id === "" };
}
