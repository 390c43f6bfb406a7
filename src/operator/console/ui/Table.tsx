import { ReactNode } from "react";
import { Int } from "../api/json";
import { integer } from "../text/format";
import { Text } from "../text/Text";
import { Button } from "./Button";
import { Icon } from "./Icon";

export interface Column<T> {
  title: string;
  /** Text is shown as foreign text. */
  cell: (row: T) => ReactNode;
  /** "minor" columns are left out on a narrow screen. */
  look?: "number" | "number minor" | "minor" | "mono" | "mono minor" | "prose" | "actions";
  /** The name of the order by this column. */
  sort?: string;
  /** The value to order by, where the page does that itself. */
  by?: (row: T) => Int | null;
}

export interface Order {
  sort: string;
  descending: boolean;
  onOrder: (sort: string, descending: boolean) => void;
}

function Heading<T>({ column: { title, look, sort }, order }: { column: Column<T>; order?: Order }) {
  if (!sort || !order) {
    return (
      <th scope="col" className={look}>
        {look === "actions" ? <span className="unseen">{title}</span> : title}
      </th>
    );
  }
  const isCurrent = order.sort === sort;
  const direction = order.descending ? "descending" : "ascending";
  const nextDescends = isCurrent ? !order.descending : Boolean(look?.startsWith("number"));
  return (
    <th scope="col" className={look} aria-sort={isCurrent ? direction : undefined}>
      <button onClick={() => order.onOrder(sort, nextDescends)}>
        {title}
        {isCurrent && <Icon name={order.descending ? "down" : "up"} />}
      </button>
    </th>
  );
}

export interface TableProps<T> {
  label: string;
  columns: Column<T>[];
  rows: T[];
  rowKey?: (row: T) => string | number;
}

export function Table<T>({ label, columns, rows, rowKey, order }: TableProps<T> & { order?: Order }) {
  return (
    <div className="table">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column.title} column={column} order={order} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, index) => (
            <tr key={rowKey ? rowKey(row) : index}>
              {columns.map(({ title, look, cell }) => {
                const content = cell(row);
                return (
                  <td key={title} className={look} data-title={title}>
                    {typeof content === "string" ? <Text>{content}</Text> : content}
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface PagerProps {
  total: number;
  offset: number;
  size: number;
  onOffset: (offset: number) => void;
}

export function Pager({ total, offset, size, onOffset }: PagerProps) {
  if (total <= size && offset === 0) return null;
  const previous = Math.max(0, Math.min(offset - size, Math.floor((total - 1) / size) * size));
  return (
    <div className="pager">
      <span>
        {offset < total ? `${integer(offset + 1)}–${integer(Math.min(total, offset + size))}` : "None"} of{" "}
        {integer(total)}
      </span>
      <Button icon="left" label="Previous page" disabled={offset === 0} onClick={() => onOffset(previous)} />
      <Button
        icon="right"
        label="Next page"
        disabled={offset + size >= total}
        onClick={() => onOffset(offset + size)}
      />
    </div>
  );
}
