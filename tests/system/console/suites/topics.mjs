import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { range } from "../harness/data.mjs";
import { apply, button, checkChange, column, dialog, field, fill, link, loaded } from "../harness/page.mjs";
import { press, preview, region, row, shows, summary, table, warnings } from "../harness/page.mjs";
import { freePorts } from "../harness/stage.mjs";
import { becomes } from "../harness/wait.mjs";

export const setUp = async (stage) => ({ cluster: await startCluster(stage) });

async function retentionOf(cluster, topic) {
  const [{ configs }] = await cluster.json("config", "get", "--topic", topic, "retention.ms");
  return configs[0].value;
}

export const tests = {
  async "marks a compacted topic, and explains its settings"({ cluster, open }) {
    await cluster.createTopic("table", "-c", "cleanup.policy=compact");
    const page = await open(cluster.url("topics/table/settings?q=compression.type"));
    await shows(page.getByRole("main"), "Compacted", "at most 0 records", "Codec of stored batches");
    await press(page, "Edit compression.type");
    await field(dialog(page), "compression.type").selectOption("zstd");
    await preview(page, "zstd");
    await press(page, "Cancel");
    await page.goto(cluster.url("groups"));
    await cluster.tool("topic", "delete", "table");
  },

  async "shows an erasure without its filter"({ cluster, open }) {
    await cluster.createTopic("customers");
    const { id } = await cluster.json("topic", "erase", "customers", "--key", "c4711", "--no-confirm", "--force");
    const page = await open(cluster.url("topics"));
    await shows(table(page, "Erasures"), id, "customers", "Done", "1 of 1 done");
    assert.doesNotMatch(await page.getByRole("main").innerText(), /c4711/);
    await cluster.tool("topic", "delete", "customers");
  },

  async "creates a topic"({ cluster, open }) {
    const page = await open(cluster.url("topics"));
    await press(page, "Create topic");
    await fill(dialog(page), { Name: "orders", Partitions: 3, Settings: "retention.ms=86400000" });
    await checkChange(page, cluster, {
      verb: "Create topic",
      leads: "Create the topic orders with 3 partitions and replication factor 1.",
      look: async () =>
        (await cluster.topics()).includes("orders") && [
          (await cluster.partitions("orders")).length,
          await retentionOf(cluster, "orders"),
        ],
      after: [3, "86400000"],
      async then() {
        await shows(page.getByRole("main"), "3 partitions", "This topic has no records");
        await link(page.getByRole("navigation", { name: "Views" }), "Topics").click();
        await shows(row(page, "orders"), "In sync");
      },
      undo: () => cluster.tool("topic", "delete", "orders"),
    });
  },

  async "allows a change only after a dry run of that very change"({ cluster, open, allowStatus }) {
    allowStatus(400, /v1\/topics\?/);
    const page = await open(cluster.url("topics"));
    await press(page, "Create topic");
    const create = button(dialog(page), "Create topic");
    await fill(dialog(page), { Name: "fine" });
    assert(await create.isDisabled());
    await preview(page);
    assert(await create.isEnabled());
    await fill(dialog(page), { "Replication factor": 5 });
    assert(await create.isDisabled());
    await press(page, "Preview");
    await shows(dialog(page).getByRole("alert"), "The dry run failed", "INVALID_REPLICATION_FACTOR");
    assert(await create.isDisabled());
    assert.equal(await field(dialog(page), "Name").inputValue(), "fine");
  },

  async "previews what is typed now, also while an earlier dry run is under way"({ cluster, open }) {
    const page = await open(cluster.url("topics"));
    await page.route(/v1\/topics\?report/, (route) => {
      if (route.request().postDataJSON()?.name !== "early") void route.continue();
    });
    await press(page, "Create topic");
    await fill(dialog(page), { Name: "early" });
    await press(page, "Preview");
    await fill(dialog(page), { Name: "late" });
    assert.equal(await preview(page), "tributary topic create late");
  },

  async "sets a setting to 2^63-1, and resets it"({ cluster, open }) {
    const largest = "9223372036854775807";
    await cluster.createTopic("kept");
    const look = () => retentionOf(cluster, "kept");
    const usual = await look();
    const page = await open(cluster.url("topics/kept/settings?q=retention.ms"));
    await press(page, "Edit retention.ms");
    await fill(dialog(page), { "retention.ms": largest });
    await checkChange(page, cluster, {
      verb: "Change setting",
      leads: `Change retention.ms for kept from 604800000 (7 d) to ${largest}.`,
      says: [`retention.ms would change from 604800000 (7d) to ${largest}`],
      look,
      after: largest,
      then: () => shows(row(page, largest), "This topic"),
      undo: () => cluster.tool("config", "unset", "--topic", "kept", "retention.ms"),
    });
    await press(page, "Reset retention.ms");
    await checkChange(page, cluster, {
      verb: "Reset setting",
      leads: "Remove the override of retention.ms for kept",
      look,
      after: usual,
      undo: () => cluster.tool("config", "set", "--topic", "kept", `retention.ms=${largest}`),
    });
  },

  async "adds partitions"({ cluster, open }) {
    await cluster.createTopic("growing");
    await cluster.produce("growing", ["a", "b"]);
    const page = await open(cluster.url("topics/growing/partitions"));
    await press(page, "Add partitions");
    await fill(dialog(page), { "Total partitions": 3 });
    await checkChange(page, cluster, {
      verb: "Add partitions",
      leads: "Add 2 partitions to growing, for a total of 3.",
      look: async () => (await cluster.partitions("growing")).length,
      after: 3,
      async then() {
        await becomes(() => column(table(page, "Partitions"), "End offset"), ["2", "0", "0"]);
        await page.close();
      },
      async undo() {
        await cluster.tool("topic", "delete", "growing");
        await cluster.createTopic("growing");
      },
    });
  },

  async "deletes a topic when its name is typed"({ cluster, open, allowStatus }) {
    allowStatus(404, /v1\/topics\/doomed/);
    await cluster.createTopic("doomed");
    const page = await open(cluster.url("topics/doomed"));
    await press(page, "Delete");
    await shows(summary(page), "Nothing has changed yet");
    assert(await button(page, "Delete topic").isDisabled());
    await fill(page, { "Type doomed to confirm": "doomed" });
    await checkChange(page, cluster, {
      verb: "Delete topic",
      leads: "Delete the topic doomed, with 1 partition and no records on disk.",
      look: async () => (await cluster.topics()).includes("doomed"),
      after: false,
      then: () => loaded(page, "Topics"),
      undo: () => cluster.createTopic("doomed"),
    });
  },

  async "closes a dialog when the browser goes back"({ cluster, open }) {
    const page = await open(cluster.url("groups"));
    await link(page, "Topics").click();
    await press(page, "Create topic");
    await dialog(page).waitFor();
    await page.goBack();
    await dialog(page).waitFor({ state: "detached" });
    await loaded(page, "Groups");
  },

  async "says that a topic does not exist"({ cluster, open, allowStatus }) {
    allowStatus(404, /topics\/absent\//);
    const page = await open(cluster.url("topics/absent"));
    await shows(page.getByRole("main"), "This topic does not exist");
  },

  async "opens a topic that has the name of a route"({ cluster, open }) {
    await cluster.createTopic("moves");
    await cluster.produce("moves", ["a step"]);
    await shows(table(await open(cluster.url("topics/moves")), "Records"), "a step");
  },

  async "searches, sorts and pages the list, and keeps that in the address"({ cluster, open }) {
    const names = range(100, 160).map((n) => `many-${n}`);
    await cluster.tool("topic", "create", ...names, "-p", 1);
    const page = await open(cluster.url("topics"));
    const shown = () => column(table(page, "Topics"), "Name");
    await fill(page, { "Search topics": "MANY" });
    await becomes(shown, names.slice(0, 50));
    await press(page, "Next page");
    await becomes(shown, names.slice(50));
    await page.reload();
    await becomes(shown, names.slice(50));
    await press(page, "Name");
    await becomes(shown, names.slice(0, 50));
    await press(page, "Name");
    await becomes(shown, names.slice(10).reverse());
    await fill(page, { "Search topics": "none of them" });
    await shows(region(page, "Topics"), "Nothing matches");
  },

  async "a dialog leads with its effect, shows the warnings that apply, and folds the rest"({ cluster, open }) {
    await cluster.createTopic("read");
    await cluster.produce("read", range(0, 20));
    const page = await open(cluster.url("topics/read"));
    await press(page, "Delete");
    await shows(summary(page), "Delete the topic read, with 1 partition and up to 20 records on disk.");
    assert.deepEqual(await warnings(page), []);
    assert(await dialog(page).getByText("tributary topic delete read").isHidden());
    await cluster.tool("group", "seek", "latecomers", "--topics", "read", "--to-offset", 5);
    await preview(page, "latecomers");
    assert.match((await warnings(page)).join("|"), /^[^|]*latecomers[^|]*$/);
    assert(await dialog(page).getByText("tributary topic delete read").isVisible());
  },

  async "refuses to delete a topic that the cluster needs, already in the dry run"({ stage, open, allowStatus }) {
    allowStatus(400, /v1\/topics\//);
    const cluster = await startCluster(stage, { "schema.registry.listen": `127.0.0.1:${await freePorts(1)}` });
    await cluster.createTopic("dlq.jobs", "-p", 1, "-c", "errors.deadletterqueue.group.enable=true");
    await cluster.tool("config", "set", "--group", "workers", "errors.deadletterqueue.topic.name=dlq.jobs");
    await cluster.tool("group", "seek", "readers", "--topics", "dlq.jobs", "--to", "start");
    await cluster.shell(`echo '"string"' | tributary schema register jobs-value - --type avro`);
    const reasons = {
      _schemas: "cannot be decoded",
      __consumer_offsets: "protected",
      "dlq.jobs": "dead-letter topic of",
    };
    for (const [topic, reason] of Object.entries(reasons)) {
      const page = await open(cluster.url(`topics/${topic}/partitions`));
      await press(page, "Delete");
      await fill(page, { [`Type ${topic} to confirm`]: topic });
      await shows(dialog(page).getByRole("alert"), "The dry run failed", reason);
      assert(await button(page, "Delete topic").isDisabled());
    }
  },

  async "takes a setting with spaces, and says how to write one with capitals"({ cluster, open, allowStatus }) {
    allowStatus(400, /v1\/topics\?/);
    const page = await open(cluster.url("topics"));
    await press(page, "Create topic");
    await fill(dialog(page), { Name: "spaced", Settings: "Retention.MS=1d" });
    await press(page, "Preview");
    await shows(dialog(page).getByRole("alert"), "write retention.ms");
    await fill(dialog(page), { Settings: "retention.ms = 1d" });
    await preview(page);
    await apply(page, "Create topic");
    await becomes(() => retentionOf(cluster, "spaced"), "86400000");
  },
};
