import { useEffect, useMemo } from "react";
import { Search } from "../api/schema";
import { useStore } from "../api/store";
import { Progress, Scan } from "./scan";

export interface RunningScan extends Progress {
  start: () => void;
  stop: () => void;
}

/** Searches while the component lives. Other options, or another `round`, begin a new search. */
export function useScan(topic: string, options: Search, round = 0): RunningScan {
  const key = JSON.stringify({ options, round });
  const scan = useMemo(() => new Scan(topic, (JSON.parse(key) as { options: Search }).options), [topic, key]);
  useEffect(() => {
    scan.start();
    return scan.stop;
  }, [scan]);
  return { ...useStore(scan.progress), start: scan.start, stop: scan.stop };
}
