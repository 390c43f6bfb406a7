import { ReactNode, useEffect } from "react";
import { href } from "../app/route";
import { words } from "../text/format";
import { Text, visible } from "../text/Text";
import { Icon } from "./Icon";

interface Props {
  title: string;
  /** The view that lists this one, such as "topics". */
  parent?: string;
  badge?: ReactNode;
  summary?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}

export function View({ title, parent, badge, summary, actions, children }: Props) {
  useEffect(() => {
    document.title = `${visible(title)} · Tributary`;
  }, [title]);
  return (
    <div className="view">
      <header className="view-head">
        <div>
          <div className="view-title">
            {parent && (
              <>
                <a href={href([parent])}>{words(parent)}</a>
                <Icon name="right" />
              </>
            )}
            <h1>
              <Text>{title}</Text>
            </h1>
            {badge}
          </div>
          {summary && <p>{summary}</p>}
        </div>
        {actions && <div className="actions">{actions}</div>}
      </header>
      {children}
    </div>
  );
}

/** Links to the parts of the view at `base`. */
export function Tabs({
  base,
  tabs,
  current,
  titles = {},
}: {
  base: string[];
  tabs: string[];
  current: string;
  titles?: Record<string, string>;
}) {
  return (
    <nav className="tabs" aria-label="Tabs">
      {tabs.map((tab) => (
        <a key={tab} href={href([...base, tab])} aria-current={tab === current ? "page" : undefined}>
          {titles[tab] ?? words(tab)}
        </a>
      ))}
    </nav>
  );
}

const KEPT_END = 10;

/** A name that does not fit loses its middle, because names often differ only at their ends. */
export function NameLink({ to, children }: { to: string; children: string }) {
  const letters = Array.from(children);
  if (letters.length <= 2 * KEPT_END)
    return (
      <a className="name" href={to}>
        <Text>{children}</Text>
      </a>
    );
  return (
    <a className="name long-name" href={to} title={visible(children)} aria-label={visible(children)}>
      <span>
        <Text>{letters.slice(0, -KEPT_END).join("")}</Text>
      </span>
      <span>
        <Text>{letters.slice(-KEPT_END).join("")}</Text>
      </span>
    </a>
  );
}

export const TopicLink = ({ topic, tab }: { topic: string; tab?: string }) => (
  <NameLink to={href(tab ? ["topics", topic, tab] : ["topics", topic])}>{topic}</NameLink>
);
