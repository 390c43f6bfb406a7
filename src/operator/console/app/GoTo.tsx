// Ctrl-K: finds a view, a topic, a subject or a group by a part of its name.
import { KeyboardEvent, useEffect, useId, useState } from "react";
import { withQuery } from "../api/client";
import { Page } from "../api/cluster";
import { useResource } from "../api/resource";
import { GroupRow, SubjectPage, TopicRow } from "../api/schema";
import { Text } from "../text/Text";
import { closeDialog, Dialog, openDialog } from "../ui/Dialog";
import { useSettled } from "../ui/hooks";
import { Icon, IconName } from "../ui/Icon";
import { Notices } from "../ui/Notice";
import { href, navigate } from "./route";
import { SECTIONS } from "./sections";

interface Place {
  name: string;
  kind: string;
  icon: IconName;
  path: string[];
}

const MOST_OF_KIND = 6;

function usePlaces(typed: string): { places: Place[]; faults: string[]; isLoading: boolean } {
  const q = useSettled(typed);
  const pathOf = (kind: string) => (q ? withQuery(`v1/${kind}`, { q, limit: MOST_OF_KIND }) : null);
  const topics = useResource<Page<TopicRow>>(pathOf("topics"), 30_000);
  const groups = useResource<Page<GroupRow>>(pathOf("groups"), 30_000);
  const subjects = useResource<SubjectPage>(pathOf("subjects"), 30_000);
  const of = (kind: string, icon: IconName, names: string[] = []) =>
    names.map((name) => ({ name, kind, icon, path: [icon, name] }));
  const places: Place[] = [
    ...SECTIONS.flatMap(({ entries }) => entries).map(([view, name, icon]) => ({
      name,
      kind: "Page",
      icon,
      path: [view],
    })),
    ...of(
      "Topic",
      "topics",
      topics.data?.items.map(({ name }) => name),
    ),
    ...of(
      "Group",
      "groups",
      groups.data?.items.map(({ group }) => group),
    ),
    ...of(
      "Subject",
      "schemas",
      subjects.data?.items.map(({ subject }) => subject),
    ),
  ];
  const lists = [topics, groups, subjects];
  return {
    places: places.filter(({ name }) => name.toLowerCase().includes(typed.toLowerCase())),
    faults: lists.flatMap(({ error }) => (error ? [error.message] : [])),
    isLoading: q !== typed || lists.some(({ data, error }) => !data && !error),
  };
}

function go({ path }: Place) {
  closeDialog();
  navigate(href(path));
}

function GoTo() {
  const [typed, setTyped] = useState("");
  const [index, setIndex] = useState(0);
  const { places, faults, isLoading } = usePlaces(typed.trim());
  const id = useId();
  const at = Math.min(index, places.length - 1);
  function onKeyDown(event: KeyboardEvent) {
    const chosen = places[at];
    if (event.key === "Enter" && chosen) go(chosen);
    else if (event.key === "ArrowDown") setIndex(at + 1 < places.length ? at + 1 : 0);
    else if (event.key === "ArrowUp") setIndex(Math.max(0, at > 0 ? at - 1 : places.length - 1));
    else return;
    event.preventDefault();
  }
  return (
    <Dialog title="Go to" onClose={closeDialog} small>
      <div className="dialog-body">
        <input
          role="combobox"
          aria-label="Name"
          aria-expanded
          aria-controls={id}
          aria-activedescendant={at >= 0 ? `${id}${at}` : undefined}
          placeholder="Page, topic, group or subject"
          spellCheck={false}
          value={typed}
          onChange={(event) => {
            setTyped(event.target.value);
            setIndex(0);
          }}
          onKeyDown={onKeyDown}
        />
        <ul id={id} className="places" role="listbox" aria-label="Results">
          {places.map((place, number) => (
            <li
              key={href(place.path)}
              id={`${id}${number}`}
              role="option"
              aria-selected={number === at}
              onClick={() => go(place)}
            >
              <Icon name={place.icon} />
              <span>
                <Text>{place.name}</Text>
              </span>
              <span className="detail">{place.kind}</span>
            </li>
          ))}
        </ul>
        {places.length === 0 && faults.length === 0 && (
          <p className="muted">{isLoading ? "Searching…" : "No name matches."}</p>
        )}
        <Notices tone="warn" title="Some results are missing" lines={faults} />
      </div>
    </Dialog>
  );
}

export function GoToButton() {
  useEffect(() => {
    const listen = (event: globalThis.KeyboardEvent) => {
      // Another dialog may hold what somebody has typed.
      if (event.key !== "k" || !(event.ctrlKey || event.metaKey) || document.querySelector("dialog[open]")) return;
      event.preventDefault();
      openDialog(<GoTo />);
    };
    window.addEventListener("keydown", listen);
    return () => window.removeEventListener("keydown", listen);
  }, []);
  return (
    <button
      className="button go-to"
      aria-label="Go to"
      aria-keyshortcuts="Control+K Meta+K"
      onClick={() => openDialog(<GoTo />)}
    >
      <Icon name="search" />
      Go to <kbd>Ctrl K</kbd>
    </button>
  );
}
