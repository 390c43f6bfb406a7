import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { range } from "../harness/data.mjs";
import { column, fill, region, shows, table } from "../harness/page.mjs";
import { pushMetrics, subscribeToMetrics } from "../harness/protocol.mjs";
import { becomes } from "../harness/wait.mjs";

export async function setUp(stage) {
  const cluster = await startCluster(stage, { "group.lag.interval.ms": 500 });
  await subscribeToMetrics(cluster);
  return { cluster };
}

const TITLE = "Client metrics";
const listed = (page, title) => column(table(page, TITLE), title);

export const tests = {
  async "shows what the members of a topic's groups have pushed"({ cluster, open }) {
    await cluster.createTopic("jobs");
    await cluster.tool("group", "seek", "workers", "--share", "--topics", "jobs", "--to", "start");
    const page = await open(cluster.url("topics/jobs/clients"));
    await shows(region(page, TITLE), "No client of this topic reports metrics");
    await pushMetrics(cluster, "stranger", "others", [["org.apache.kafka.consumer.poll.time", 1]]);
    await pushMetrics(cluster, "worker-1", "workers", [
      ["org.apache.kafka.consumer.poll.time", 0.25],
      ["org.apache.kafka.consumer.request.size", 12345.6, { node_id: "1" }],
      ["org.apache.kafka.consumer.records.lag", 9, { topic: "elsewhere" }],
    ]);
    await becomes(() => listed(page, "Metric"), ["consumer.poll.time", "consumer.request.size"]);
    assert.deepEqual(await listed(page, "Client ID"), ["worker-1", "worker-1"]);
    assert.deepEqual(await listed(page, "Value"), ["0.25", "12,346"]);
    await fill(page, { "Search metrics": "node_id=1" });
    await becomes(() => listed(page, "Metric"), ["consumer.request.size"]);
  },

  // Java's consumer has such pairs.
  async "tells a client's rate in this topic from that in all topics"({ cluster, open }) {
    await cluster.createTopic("orders");
    await cluster.tool("group", "seek", "billing", "--topics", "orders", "--to", "start");
    await pushMetrics(cluster, "billing-1", "billing", [
      ["bytes.consumed.rate", 900],
      ["bytes.consumed.rate", 7, { topic: "orders" }],
    ]);
    const page = await open(cluster.url("topics/orders/clients"));
    await becomes(() => listed(page, "Value"), ["900", "7"]);
    assert.deepEqual(await listed(page, "Labels"), ["", "topic=orders"]);
  },

  async "says that a broker has more than it tells"({ cluster, open }) {
    await cluster.createTopic("busy");
    const gauges = range(0, 700).map((n) => [`rate.${n}`, n, { topic: "busy" }]);
    for (const client of ["a", "b", "c"]) await pushMetrics(cluster, client, "", gauges);
    const page = await open(cluster.url("topics/busy/clients"));
    await shows(region(page, TITLE), "Broker 1 has more metrics for these clients");
  },

  async "the texts of a client stay text"({ cluster, open }) {
    const text = '"}\\<marquee>\u202e\n';
    await cluster.createTopic("marked");
    await pushMetrics(cluster, text, "", [[text, 1, { topic: "marked", [text]: text }]]);
    const page = await open(cluster.url("topics/marked/clients"));
    const shown = '"}\\<marquee>\\u202e?';
    await becomes(() => listed(page, "Metric"), [shown]);
    assert.deepEqual(await listed(page, "Client ID"), [shown]);
    await shows(table(page, TITLE), `${shown}=${shown}`);
    const scraped = await (await fetch(`${cluster.url()}metrics`)).text();
    assert(scraped.includes('tributary_client_gauge{name="\\"}\\\\<marquee>\u202e?",'));
  },
};
