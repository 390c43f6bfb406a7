// Which groups of dead letters this browser has sent back. The cluster keeps no trace of that.
import { Store, useStore } from "../api/store";

const KEY = "dead-letters-sent-back";
const MOST_KEPT = 200;

interface Sent {
  topic: string;
  filter: string;
  count: number;
  time: number;
}

function load(): Sent[] {
  try {
    return (JSON.parse(localStorage.getItem(KEY) ?? "[]") as Sent[]).filter(({ time }) => time > 0);
  } catch {
    return [];
  }
}

const all = new Store(load());
window.addEventListener("storage", () => all.set(load()));

export function rememberSent(topic: string, groups: { filter: string; count: number }[]): void {
  all.set(
    [...groups.map(({ filter, count }) => ({ topic, filter, count, time: Date.now() })), ...all.get()].slice(
      0,
      MOST_KEPT,
    ),
  );
  try {
    localStorage.setItem(KEY, JSON.stringify(all.get()));
  } catch {
    // The browser forbids storage, so only this page remembers.
  }
}

/** The last time that one of these filters was sent. */
export const useLastSent = (topic: string, filters: string[]) =>
  useStore(all).find((one) => one.topic === topic && filters.includes(one.filter));
