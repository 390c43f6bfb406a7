import { useState } from "react";

export interface Counter {
  key: string;
  time: number;
  total: number;
}

interface Track extends Counter {
  rates: number[];
}

const MOST_RATES = 40;

function advance(track: Track | undefined, counter: Counter): Track {
  if (!track) return { ...counter, rates: [] };
  if (counter.time <= track.time) return track;
  // A counter falls when a broker restarts or a leader moves.
  if (counter.total < track.total) return { ...counter, rates: track.rates };
  const rate = ((counter.total - track.total) * 1000) / (counter.time - track.time);
  return { ...counter, rates: [...track.rates, rate].slice(-MOST_RATES) };
}

/** Turns the counters in successive answers into rates per second, the newest last. */
export function useRates<T>(data: T | undefined, countersOf: (data: T) => Counter[]): (key: string) => number[] {
  const [state, setState] = useState<{ data?: T; tracks: Map<string, Track> }>({ tracks: new Map() });
  if (data !== undefined && data !== state.data) {
    const tracks = new Map(countersOf(data).map((one) => [one.key, advance(state.tracks.get(one.key), one)]));
    setState({ data, tracks });
  }
  return (key) => state.tracks.get(key)?.rates ?? [];
}
