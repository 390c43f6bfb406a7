import { ReactNode } from "react";
import { refreshAll, Resource } from "../api/resource";
import { milliseconds, sentence } from "../text/format";
import { Text, visible } from "../text/Text";
import { Boundary } from "./Boundary";
import { Button } from "./Button";
import { useNow } from "./hooks";
import { Notice, Notices } from "./Notice";

export function Age({ of: { time, error } }: { of: Resource<unknown> }) {
  const now = useNow();
  if (time === undefined) return null;
  const age = Math.floor((now - time) / 1000) * 1000;
  return (
    <span className={error ? "age stale" : "age"} title="Time since this data was loaded">
      {age < 1000 ? "just now" : `${milliseconds(age)} ago`}
    </span>
  );
}

interface LoadedProps<T> {
  of: Resource<T>;
  /** The content itself tells what the failures say. */
  showsFailures?: boolean;
  children: (data: T) => ReactNode;
}

function Content<T>({ data, draw }: { data: T; draw: (data: T) => ReactNode }) {
  return <>{draw(data)}</>;
}

/** The last data of a resource, below its error if it has one. */
export function Loaded<T>({ of: { data, error, failures }, showsFailures, children }: LoadedProps<T>) {
  const retry = <Button onClick={refreshAll}>Try again</Button>;
  const title = data === undefined ? "Could not load this data" : "Showing the last known state";
  return (
    <>
      {error && (
        <Notice
          tone={data === undefined ? "bad" : "warn"}
          title={title}
          text={sentence(error.message)}
          action={retry}
        />
      )}
      {!error && !showsFailures && <Notices tone="warn" title="Some data is missing" lines={failures} />}
      {data !== undefined && (
        <Boundary>
          <Content data={data} draw={children} />
        </Boundary>
      )}
      {data === undefined && !error && (
        <div className="skeleton" role="status" aria-label="Loading">
          <i />
          <i />
          <i />
        </div>
      )}
    </>
  );
}

interface CardProps {
  title: string;
  /** Stands in place of the title, which then only names the region. */
  lead?: ReactNode;
  detail?: ReactNode;
  tools?: ReactNode;
  className?: string;
}

export function Card({ title, lead, detail, tools, className = "", children }: CardProps & { children: ReactNode }) {
  return (
    <section className={`card ${className}`} aria-label={visible(title)}>
      <header>
        {lead ?? (
          <h2>
            <Text>{title}</Text>
          </h2>
        )}
        {detail && <span className="detail">{detail}</span>}
        <div className="tools">{tools}</div>
      </header>
      {children}
    </section>
  );
}

/** A card that loads and fails by itself, and shows the age of its data. */
export function Panel<T>({ of, showsFailures, children, tools, ...card }: CardProps & LoadedProps<T>) {
  return (
    <Card
      {...card}
      tools={
        <>
          <Age of={of} />
          {tools}
        </>
      }
    >
      <Loaded of={of} showsFailures={showsFailures}>
        {children}
      </Loaded>
    </Card>
  );
}
