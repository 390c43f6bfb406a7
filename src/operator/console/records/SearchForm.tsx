import { useState } from "react";
import { Search } from "../api/schema";
import { setParams, useParam, useRoute } from "../app/route";
import { splitList, withoutCommas } from "../text/format";
import { Button } from "../ui/Button";
import { Check, Choices, Form, Segments, TextField } from "../ui/fields";
import { useDraft } from "../ui/hooks";
import { Icon } from "../ui/Icon";
import { Notice } from "../ui/Notice";
import { FilterHelpButton } from "./FilterHelp";

export const TIME_EXAMPLE = "2026-12-26 09:00, or -1h";

/** The search that the address describes. */
export function useSearchOptions(): Search {
  const { query } = useRoute();
  const get = (name: string) => query.get(name) || undefined;
  const partitions = splitList(get("partitions") ?? "").map(Number);
  const common = {
    filter: get("filter"),
    partitions: partitions.length > 0 ? partitions : undefined,
    read_committed: query.has("uncommitted") ? false : undefined,
  };
  if (get("order") === "live") return { ...common, tail: true };
  return {
    ...common,
    order: get("order") === "oldest" ? "oldest" : "newest",
    offset: get("offset"),
    from: get("from"),
    to: get("to"),
  };
}

const RECIPES = [
  'key == "UA1545"',
  'value =~ "(?i)timeout"',
  'json("/user/country") in ("DE", "FR")',
  'header("trace") exists',
  "sample(100)",
];

const ORDERS: Choices<string> = [
  ["newest", "Newest"],
  ["oldest", "Oldest"],
  ["live", "Live"],
];

interface FilterProps {
  value: string;
  onChange: (filter: string) => void;
}

function FilterBox({ value, onChange }: FilterProps) {
  return (
    <div className="search">
      <Icon name="search" />
      <input
        className="mono"
        aria-label="Filter"
        placeholder="Words, or price > 100"
        spellCheck={false}
        autoComplete="off"
        autoCapitalize="off"
        value={value}
        onChange={(event) => onChange(event.target.value)}
      />
    </div>
  );
}

function Recipes({ value, onChange }: FilterProps) {
  return (
    <div className="recipes" role="group" aria-label="Example filters">
      {RECIPES.map((recipe) => (
        <button key={recipe} type="button" onClick={() => onChange(value ? `${value} and ${recipe}` : recipe)}>
          {recipe}
        </button>
      ))}
    </div>
  );
}

/** It changes only the view, so it needs no new search. */
const ColumnsField = () => (
  <TextField
    label="Fields as columns"
    placeholder="order.id, country"
    value={useParam("columns")}
    onChange={(columns) => setParams({ columns })}
  />
);

export function SearchForm({ onSearch }: { onSearch: () => void }) {
  const order = useParam("order") || "newest";
  const isCommitted = !useParam("uncommitted");
  const [filter, setFilter] = useDraft(useParam("filter"));
  const [partitions, setPartitions] = useDraft(useParam("partitions"));
  const [offset, setOffset] = useDraft(useParam("offset"));
  const [from, setFrom] = useDraft(useParam("from"));
  const [to, setTo] = useDraft(useParam("to"));
  const narrowed = [partitions, offset, from, to, !isCommitted].filter(Boolean).length;
  const [isOpen, setOpen] = useState(narrowed > 0);
  const [fault, setFault] = useState("");

  function search(newOrder = order) {
    const isValid = /^[\d\s,]*$/.test(partitions);
    setFault(isValid ? "" : "Enter partition numbers separated by commas, such as 0, 3.");
    if (!isValid) return;
    const chosen = { filter, partitions, offset: withoutCommas(offset), from, to };
    setParams({ ...chosen, order: newOrder === "newest" ? null : newOrder, record: null });
    onSearch();
  }

  return (
    <Form className="query" onSubmit={search}>
      <div className="query-line">
        <FilterBox value={filter} onChange={setFilter} />
        <Button type="submit">Search</Button>
        <FilterHelpButton />
        <Segments label="Order" value={order} onChange={search} choices={ORDERS} />
        <Button kind="quiet" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          Options{narrowed > 0 && <span className="badge tone-info">{narrowed}</span>}
        </Button>
      </div>
      {isOpen && (
        <>
          <div className="fields">
            <TextField label="Partitions" placeholder="All" value={partitions} onChange={setPartitions} />
            <TextField
              label="Start at offset"
              inputMode="numeric"
              disabled={order === "live"}
              value={offset}
              onChange={setOffset}
            />
            <TextField
              label="From (UTC)"
              placeholder={TIME_EXAMPLE}
              disabled={order === "live"}
              value={from}
              onChange={setFrom}
            />
            <TextField label="To (UTC)" placeholder="now" disabled={order === "live"} value={to} onChange={setTo} />
            <ColumnsField />
          </div>
          <div className="query-line">
            <Check
              label="Committed records only"
              value={isCommitted}
              onChange={(checked) => setParams({ uncommitted: !checked })}
            />
            <Recipes value={filter} onChange={setFilter} />
          </div>
        </>
      )}
      {fault && <Notice tone="bad" text={fault} />}
    </Form>
  );
}
