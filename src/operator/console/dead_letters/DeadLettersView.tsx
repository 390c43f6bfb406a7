import { useState } from "react";
import { Page } from "../api/cluster";
import { useResource } from "../api/resource";
import { TopicRow } from "../api/schema";
import { href, navigate } from "../app/route";
import { bytes, integer } from "../text/format";
import { TopicField } from "../topics/TopicField";
import { Button } from "../ui/Button";
import { Empty } from "../ui/Empty";
import { Form } from "../ui/fields";
import { Card, Panel } from "../ui/Panel";
import { Column, Table } from "../ui/Table";
import { NameLink, View } from "../ui/View";
import { Letters } from "./Letters";

const COLUMNS: Column<TopicRow>[] = [
  { title: "Topic", cell: ({ name }) => <NameLink to={href(["dead-letters", name])}>{name}</NameLink> },
  { title: "Records", look: "number", cell: ({ activity }) => integer(activity?.records) },
  { title: "Size", look: "number", cell: ({ activity }) => bytes(activity?.size_bytes) },
];

const useTopicsWith = (word: string) => useResource<Page<TopicRow>>(`v1/topics?q=${word}&activity=true`, 15_000);

function LikelyTopics() {
  const found = [useTopicsWith("dead"), useTopicsWith("dlq"), useTopicsWith("dlt")];
  const topics = new Map(found.flatMap(({ data }) => data?.items ?? []).map((topic) => [topic.name, topic]));
  const slowest = found.find(({ error }) => error) ?? found.find(({ data }) => !data) ?? found[0] ?? {};
  return (
    <Panel title="Dead-letter topics" detail="Topics whose names contain dead, dlq or dlt" of={slowest}>
      {() =>
        topics.size > 0 ? (
          <Table label="Dead-letter topics" rows={[...topics.values()]} columns={COLUMNS} />
        ) : (
          <Empty icon="letter" title="No dead-letter topic found">
            Share groups, links, Kafka Connect and Spring write records that they cannot process to a dead-letter topic,
            with the error in a header. On this page you can inspect those records and send them back.
          </Empty>
        )
      }
    </Panel>
  );
}

function OtherTopic() {
  const [name, setName] = useState("");
  return (
    <Card title="Open another topic">
      <Form className="query" onSubmit={() => navigate(href(["dead-letters", name]))}>
        <div className="query-line">
          <TopicField label="Topic" value={name} onChange={setName} />
          <Button type="submit" disabled={!name}>
            Show dead-letter records
          </Button>
        </div>
      </Form>
    </Card>
  );
}

export function DeadLettersView({ topic }: { topic?: string }) {
  const summary = "Records that could not be processed, grouped by source topic and error.";
  if (topic)
    return (
      <View title={topic} parent="dead-letters" summary={summary}>
        <Letters topic={topic} />
      </View>
    );
  return (
    <View title="Dead letters" summary={summary}>
      <LikelyTopics />
      <OtherTopic />
    </View>
  );
}
