// The state of every view is in the address, after the #.
import { Query, withQuery } from "../api/client";
import { Store, useStore } from "../api/store";

export interface Route {
  path: string[];
  query: URLSearchParams;
}

function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function read(): Route {
  const [path = "", ...query] = location.hash.slice(1).split("?");
  return { path: path.split("/").filter(Boolean).map(decode), query: new URLSearchParams(query.join("?")) };
}

const RETURN_KEY = "view-before-sign-on";

/** The identity provider sends the browser back without the part after the #. */
export function rememberView(): void {
  sessionStorage.setItem(RETURN_KEY, location.hash);
}

function returnToView(): void {
  try {
    const view = sessionStorage.getItem(RETURN_KEY);
    sessionStorage.removeItem(RETURN_KEY);
    if (view && !location.hash) history.replaceState(null, "", view);
  } catch {
    // The browser forbids storage.
  }
}

returnToView();
const route = new Store(read());
window.addEventListener("hashchange", () => route.set(read()));

export const currentRoute = route.get;
export const useRoute = () => useStore(route);
export const useParam = (name: string) => useRoute().query.get(name) ?? "";

export function href(path: (string | number)[], query: Query = {}): string {
  return withQuery(`#/${path.map(encodeURIComponent).join("/")}`, query);
}

export function navigate(address: string): void {
  location.hash = address;
}

/** The address of this view with other parameters. Those without a value go. */
export function hrefWith(changes: Query): string {
  const { path, query } = route.get();
  return href(path, { ...Object.fromEntries(query), ...changes });
}

/** Changes parameters without a new entry in the browser's history. */
export function setParams(changes: Query): void {
  history.replaceState(null, "", hrefWith(changes));
  route.set(read());
}
