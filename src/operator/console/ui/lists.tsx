// Tables whose search, order and page are in the address.
import { ReactNode } from "react";
import { Query, withQuery } from "../api/client";
import { Page } from "../api/cluster";
import { Resource, useResource, useSteady } from "../api/resource";
import { setParams, useRoute } from "../app/route";
import { Empty } from "./Empty";
import { Check } from "./fields";
import { useSettled } from "./hooks";
import { Icon } from "./Icon";
import { Order, Pager, Table, TableProps } from "./Table";

const PAGE_SIZE = 50;

export interface Listing extends Order {
  q: string;
  offset: number;
  onSearch: (q: string) => void;
  onOffset: (offset: number) => void;
}

/** Lists that share a view need different prefixes for their parameters. */
export function useListing(prefix = ""): Listing {
  const { query } = useRoute();
  const get = (name: string) => query.get(prefix + name) ?? "";
  const set = (changes: Query) =>
    setParams(
      Object.fromEntries(Object.entries({ skip: null, ...changes }).map(([name, value]) => [prefix + name, value])),
    );
  return {
    q: get("q"),
    sort: get("sort"),
    descending: get("descending") === "true",
    offset: Math.max(0, parseInt(get("skip")) || 0),
    onSearch: (q) => set({ q }),
    onOrder: (sort, descending) => set({ sort, descending }),
    onOffset: (offset) => set({ skip: offset || null }),
  };
}

export function usePagePath(path: string, { q, sort, descending, offset }: Listing, more: Query = {}): string {
  return withQuery(path, { q: useSettled(q), sort, descending, offset: offset || null, ...more });
}

/** Loads a page first without its activity, which takes longer, and then with it. */
export function usePageWithActivity<T>(path: string): Resource<Page<T>> {
  const full = useResource<Page<T>>(withQuery(path, { activity: true }), 3000);
  const plain = useResource<Page<T>>(full.data ? null : path);
  const partial = plain.data && full.error ? { ...plain, failures: [full.error.message] } : plain;
  return useSteady(full.data ? full : partial);
}

export function SearchBox({ label, listing }: { label: string; listing: Listing }) {
  return (
    <div className="search">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        spellCheck={false}
        value={listing.q}
        onChange={(event) => listing.onSearch(event.target.value)}
      />
    </div>
  );
}

/** A checkbox for a parameter that narrows or widens a list. */
export function ParamCheck({ label, name }: { label: string; name: string }) {
  const value = useRoute().query.has(name);
  return <Check label={label} value={value} onChange={(checked) => setParams({ [name]: checked, skip: null })} />;
}

interface ListProps<T> extends Omit<TableProps<T>, "rows"> {
  listing: Listing;
  empty: ReactNode;
}

/** A page that the broker has cut. */
export function PagedTable<T>({ page, listing, empty, ...table }: ListProps<T> & { page: Page<T> }) {
  if (page.total === 0 && !listing.q) return <>{empty}</>;
  if (page.total === 0)
    return (
      <Empty icon="search" title="Nothing matches">
        Try a shorter search term.
      </Empty>
    );
  return (
    <>
      <Table {...table} rows={page.items} order={listing} />
      <Pager total={page.total} offset={page.offset} size={PAGE_SIZE} onOffset={listing.onOffset} />
    </>
  );
}

// It is made when it is first needed, because that takes the browser some time.
let collator: Intl.Collator | undefined;
const compareTexts = (one: string, other: string) =>
  (collator ??= new Intl.Collator("en", { numeric: true })).compare(one, other);

/** Searches, orders and cuts a list that has come whole. `textOf` is what the search looks at. */
export function LocalTable<T>({ rows, textOf, ...list }: ListProps<T> & { rows: T[]; textOf?: (row: T) => string }) {
  const { q, sort, descending, offset } = list.listing;
  const found = rows.filter((row) => !q || !textOf || textOf(row).toLowerCase().includes(q.toLowerCase()));
  const by = list.columns.find((column) => column.sort === sort)?.by;
  if (by) {
    found.sort((one, other) => {
      const [a, b] = [by(one) ?? -1, by(other) ?? -1];
      const difference = typeof a === "number" && typeof b === "number" ? a - b : compareTexts(`${a}`, `${b}`);
      return descending ? -difference : difference;
    });
  }
  return (
    <PagedTable {...list} page={{ total: found.length, offset, items: found.slice(offset, offset + PAGE_SIZE) }} />
  );
}
