import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { range } from "../harness/data.mjs";
import { checkChange, column, dialog, field, fill, link, loaded } from "../harness/page.mjs";
import { press, region, row, shows, table } from "../harness/page.mjs";
import { becomes, eventually } from "../harness/wait.mjs";

export async function setUp(stage) {
  const cluster = await startCluster(stage, {}, 3);
  await cluster.createTopic("orders", "-p", 3);
  return { cluster };
}

const brokerOf = async (cluster, id) => (await cluster.json("broker", "list")).find((one) => one.id === id);

export const tests = {
  async "the overview asks for all its data before it is drawn"({ cluster, open }) {
    const page = await open(cluster.url());
    await page.addInitScript(() => {
      const [send, isEarly] = [fetch, (window.isEarly = {})];
      window.fetch = (url, options) => {
        isEarly[url.pathname + url.search] ??= !document.querySelector("main");
        return send(url, options);
      };
    });
    await page.reload();
    await loaded(page, "Overview");
    const asked = Object.entries(await page.evaluate(() => window.isEarly));
    assert(asked.length > 0);
    assert.deepEqual(
      asked.filter(([, isEarly]) => !isEarly),
      [],
    );
  },

  async "the overview has health, load, racks and the quorum"({ cluster, open }) {
    const page = await open(cluster.url());
    await shows(region(page, "Health"), "The cluster is healthy", "All 3 brokers are running");
    await shows(page.getByRole("main"), "1 topic");
    await shows(
      region(page, "Racks"),
      /RACK1.*Broker 1.*RACK2.*Broker 2.*RACK3.*Broker 3/,
      "Tolerates the loss of 1 rack",
    );
    const { leader } = await cluster.json("quorum", "describe");
    await shows(row(table(page, "Nodes of the quorum"), "Leader"), new RegExp(`^${leader}`));
    await eventually(async () => {
      await cluster.produce("orders", range(0, 100));
      assert.match(await region(page, "Throughput").textContent(), /In\s*[1-9][\d.]* k?B\/s/);
      assert.match(await region(page, "Produce latency").textContent(), /p99\s*[\d.]+ m?s/);
    });
    await region(page, "Racks").getByRole("link", { name: "Broker 2" }).click();
    await press(page, "Check now");
    await shows(region(page, "Safe to stop?"), "Broker 2 can be stopped safely");
  },

  async "drains and undrains a broker"({ cluster, open }) {
    const page = await open(cluster.url("brokers"));
    await link(page, "Broker 3").click();
    for (const [verb, after, opposite] of [
      ["Drain", "DRAINED", "undrain"],
      ["Undrain", "RUNNING", "drain"],
    ]) {
      await press(page, verb);
      await checkChange(page, cluster, {
        verb,
        leads: /broker 3, which \w+ \d+ (partition|replica)/,
        look: async () => (await brokerOf(cluster, 3)).state,
        after,
        then: () =>
          page
            .getByRole("main")
            .getByText(new RegExp(`^${after}$`, "i"))
            .waitFor(),
        undo: () => cluster.tool("broker", opposite, 3),
      });
    }
  },

  async "changes a setting of all brokers"({ cluster, open }) {
    const page = await open(cluster.url("brokers/defaults"));
    await press(page, "Set a value");
    await fill(dialog(page), { Name: "message.max.bytes", Value: 2_000_000 });
    await checkChange(page, cluster, {
      verb: "Change setting",
      leads: "Set message.max.bytes to 2000000 (2 MB) for all brokers.",
      look: async () => (await cluster.json("config", "get", "--broker", 2, "message.max.bytes"))[0].configs[0].value,
      after: "2000000",
      then: () => shows(row(page, "message.max.bytes"), "2000000", "All brokers"),
      undo: () => cluster.tool("config", "unset", "--broker-defaults", "message.max.bytes"),
    });
  },

  async "moves replicas, shows their progress, and cancels the move"({ cluster, open }) {
    const throttles = ["leader", "follower"].flatMap((side) => ["-c", `${side}.replication.throttled.replicas=*`]);
    const rates = ["leader", "follower"].map((side) => `${side}.replication.throttled.rate=1000`);
    await cluster.tool("config", "set", "--broker-defaults", ...rates);
    await cluster.createTopic("heavy", "-p", 1, "-r", 1, "-c", "min.insync.replicas=1", ...throttles);
    await cluster.produce("heavy", Array(100).fill("x".repeat(100_000)));
    const look = async () => (await cluster.json("topic", "moves")).map(({ topic, to }) => [topic, to.length]);

    const page = await open(cluster.url("topics/heavy/partitions"));
    await press(page, "Reassign replicas");
    await field(dialog(page), "Replication factor").fill("2");
    await checkChange(page, cluster, {
      verb: "Reassign",
      leads: "Reassign 1 partition of heavy.",
      look,
      after: [["heavy", 2]],
      undo: () => cluster.tool("topic", "cancel-moves", "heavy"),
    });
    await link(page, "Brokers").click();
    await page.getByRole("progressbar", { name: "Reassignment of heavy-0" }).waitFor();
    await becomes(async () => /of 10 MB$/.test(await column(table(page, "Reassignments"), "Progress")), true);
    await press(page, "Cancel the reassignment of heavy-0");
    await checkChange(page, cluster, {
      verb: "Cancel reassignment",
      leads: "Cancel the reassignment of 1 partition.",
      look,
      after: [],
      then: () => shows(region(page, "Reassignments"), "No reassignment is in progress"),
      undo: () => cluster.tool("topic", "reassign", "heavy", "--replicas", 2),
    });
  },

  async "the health panel takes its findings from fields, whatever their wording"({ cluster, open }) {
    const page = await open(cluster.url("brokers"));
    await page.route(/v1\/health/, async (route) => {
      const json = await (await route.fetch()).json();
      const problems = [{ node: 2, kind: "disk", severity: "WARNING", subject: null, text: "broker 3 is far away" }];
      Object.assign(json.result, {
        healthy: false,
        problems,
        unresponsive_brokers: [{ broker: 3, reason: "timed out" }],
      });
      await route.fulfill({ json: { ...json, failures: ["a sum of the rest"] } });
    });
    await link(page, "Overview").click();
    await becomes(
      () => region(page, "Health").getByRole("listitem").allTextContents(),
      ["UnhealthyBroker 3 is unresponsive: timed out", "WarningBroker 3 is far awayNode 2"],
    );
    await page.unrouteAll({ behavior: "wait" });
  },
};
