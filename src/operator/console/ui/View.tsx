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
export function Tabs({ base, tabs, current }: { base: string[]; tabs: string[]; current: string }) {
  return (
    <nav className="tabs" aria-label="Parts of this view">
      {tabs.map((tab) => (
        <a key={tab} href={href([...base, tab])} aria-current={tab === current ? "page" : undefined}>
          {words(tab)}
        </a>
      ))}
    </nav>
  );
}

export function NameLink({ to, children }: { to: string; children: string }) {
  return (
    <a className="name" href={to}>
      <Text>{children}</Text>
    </a>
  );
}

export const TopicLink = ({ topic, tab }: { topic: string; tab?: string }) => (
  <NameLink to={href(tab ? ["topics", topic, tab] : ["topics", topic])}>{topic}</NameLink>
);
