import { useEffect, useRef } from "react";
import { AccessView } from "../access/AccessView";
import { loginPrompt } from "../api/login";
import { useStore } from "../api/store";
import { ArchivedTopicView, ArchiveView } from "../archive/ArchiveView";
import { BrokersView } from "../brokers/BrokersView";
import { BrokerView } from "../brokers/BrokerView";
import { DeadLettersView } from "../dead_letters/DeadLettersView";
import { GroupsView } from "../groups/GroupsView";
import { GroupView } from "../groups/GroupView";
import { MapView } from "../map/MapView";
import { OverviewView } from "../overview/OverviewView";
import { SchemaByIdView, SchemasView } from "../schemas/SchemasView";
import { SubjectView } from "../schemas/SubjectView";
import { TopicsView } from "../topics/TopicsView";
import { TopicView } from "../topics/TopicView";
import { TransactionsView } from "../transactions/TransactionsView";
import { Boundary } from "../ui/Boundary";
import { DialogHost } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { View } from "../ui/View";
import { LoginDialog } from "./LoginDialog";
import { href, useRoute } from "./route";
import { Sidebar } from "./Sidebar";

function CurrentView({ path: [view = "", name, tab] }: { path: string[] }) {
  switch (view) {
    case "":
      return <OverviewView />;
    case "map":
      return <MapView />;
    case "topics":
      return name ? <TopicView topic={name} tab={tab} /> : <TopicsView />;
    case "schemas":
      return name ? <SubjectView subject={name} /> : <SchemasView />;
    case "schema-ids":
      return <SchemaByIdView id={name ?? ""} />;
    case "groups":
      return name ? <GroupView group={name} tab={tab} /> : <GroupsView />;
    case "transactions":
      return <TransactionsView />;
    case "archive":
      return name ? <ArchivedTopicView topic={name} /> : <ArchiveView />;
    case "dead-letters":
      return <DeadLettersView topic={name} />;
    case "brokers":
      return name ? <BrokerView id={name} /> : <BrokersView />;
    case "access":
      return <AccessView tab={name} />;
    default:
      return (
        <View title="Not found">
          <Empty icon="search" title="This page does not exist">
            <a href={href([])}>Go to the overview</a>
          </Empty>
        </View>
      );
  }
}

export function App() {
  const { path } = useRoute();
  const prompt = useStore(loginPrompt);
  const main = useRef<HTMLElement>(null);
  const place = href(path.slice(0, path[0] === "access" ? 1 : 2));
  const shown = useRef(place);

  // A new view begins at its top, for the keyboard too.
  useEffect(() => {
    if (shown.current === place) return;
    shown.current = place;
    window.scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [place]);

  return (
    <>
      <button className="button skip" onClick={() => main.current?.focus()}>
        Skip to the content
      </button>
      <Sidebar view={path[0] ?? ""} />
      <main ref={main} tabIndex={-1}>
        <Boundary key={place}>
          <CurrentView path={path} />
        </Boundary>
      </main>
      <DialogHost />
      {prompt && <LoginDialog prompt={prompt} />}
    </>
  );
}
