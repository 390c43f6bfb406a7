import { useCallback, useState, useSyncExternalStore } from "react";
import { ApiError, asApiError, request } from "./client";
import { Store } from "./store";

/** The last answer of a GET, and the error of the last try if that failed. */
export interface Resource<T> {
  data?: T;
  time?: number;
  notes?: string[];
  failures?: string[];
  error?: ApiError;
}

const MOST_IDLE_POLLERS = 20;
const NOTHING: Resource<never> = {};

/** Asks for one path while somebody watches and the tab is visible. All who watch share its requests. */
class Poller {
  readonly store = new Store<Resource<unknown>>(NOTHING);
  watchers = 0;
  private timer?: number;
  private running?: AbortController;
  private intervalMs = Infinity;
  private lastTry = 0;
  private isOutdated = false;

  constructor(private readonly path: string) {}

  watch(listener: () => void, intervalMs: number): () => void {
    this.intervalMs = Math.min(this.intervalMs, intervalMs);
    const unsubscribe = this.store.subscribe(listener);
    this.watchers++;
    this.schedule();
    return () => {
      unsubscribe();
      this.watchers--;
      this.schedule();
    };
  }

  refresh(): void {
    this.isOutdated = true;
    this.schedule();
  }

  schedule(): void {
    clearTimeout(this.timer);
    if (this.running || this.watchers === 0 || (document.hidden && this.lastTry > 0)) return;
    const wait = this.isOutdated ? 0 : this.lastTry + this.intervalMs - Date.now();
    this.timer = window.setTimeout(() => void this.load(), Math.max(0, wait));
  }

  abandon(): void {
    this.running?.abort();
  }

  async load(): Promise<void> {
    this.running = new AbortController();
    this.isOutdated = false;
    try {
      const options = { signal: this.running.signal, isPoll: true, timeoutMs: 35_000 };
      const { result, notes, failures } = await request({ method: "GET", path: this.path }, options);
      this.store.set({ data: result, notes, failures, time: Date.now() });
    } catch (error) {
      this.store.set({ ...this.store.get(), error: asApiError(error) });
    }
    this.running = undefined;
    this.lastTry = Date.now();
    this.schedule();
  }
}

// In the order of their last use.
const pollers = new Map<string, Poller>();

function pollerOf(path: string): Poller {
  const poller = pollers.get(path) ?? new Poller(path);
  pollers.delete(path);
  const idle = [...pollers].filter(([, other]) => other.watchers === 0);
  for (const [oldPath, old] of idle.slice(0, -MOST_IDLE_POLLERS)) {
    old.abandon();
    pollers.delete(oldPath);
  }
  pollers.set(path, poller);
  return poller;
}

document.addEventListener("visibilitychange", () => pollers.forEach((poller) => poller.schedule()));

/** Asks before anybody watches. */
export const loadEarly = (path: string) => pollerOf(path).load();

export function refreshAll(): void {
  pollers.forEach((poller) => poller.refresh());
}

export function useResource<T>(path: string | null, intervalMs = 5000): Resource<T> {
  const subscribe = useCallback(
    (listener: () => void) => (path === null ? () => undefined : pollerOf(path).watch(listener, intervalMs)),
    [path, intervalMs],
  );
  const read = () => (path === null ? undefined : pollers.get(path))?.store.get() ?? NOTHING;
  return useSyncExternalStore(subscribe, read) as Resource<T>;
}

/** Keeps the answer for the previous path until the new one has come, so that a list does not flicker. */
export function useSteady<T>(resource: Resource<T>): Resource<T> {
  const [last, setLast] = useState(resource);
  const isLoading = resource.time === undefined && !resource.error;
  if (!isLoading && last !== resource) setLast(resource);
  return isLoading ? last : resource;
}
