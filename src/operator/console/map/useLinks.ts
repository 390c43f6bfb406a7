import { useRates } from "../api/rates";
import { Resource, useResource } from "../api/resource";
import { isLocal, Link } from "./link";

export interface Links {
  resource: Resource<Link[]>;
  remote: Link[];
  local: Link[];
  /** Offsets per second that the link has read at its source, the newest last. None while the broker is silent. */
  ratesOf: (name: string) => number[];
}

export function useLinks(): Links {
  const resource = useResource<Link[]>("v1/links", 2000);
  const { data = [], time = 0, error } = resource;
  const ratesOf = useRates(resource.data, (all) =>
    all.flatMap(({ name, position }) => (position === null ? [] : [{ key: name, time, total: Number(position) }])),
  );
  return {
    resource,
    remote: data.filter((link) => !isLocal(link)),
    local: data.filter(isLocal),
    ratesOf: (name) => (error ? [] : ratesOf(name)),
  };
}
