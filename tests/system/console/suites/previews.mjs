// Something happens between a dry run and its change.
import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { apply, dialog, field, fill, press, preview, refused, shows, summary } from "../harness/page.mjs";
import { becomes } from "../harness/wait.mjs";

export const setUp = async (stage) => ({ cluster: await startCluster(stage) });

const offsetsOf = async (cluster, group) =>
  (await cluster.json("group", "describe", group))[0].offsets.map((one) => one.committed_offset);

/** Opens a dialog of a new topic with two records, and waits for its dry run. */
async function previewOn({ cluster, open }, topic, tab, begin) {
  await cluster.createTopic(topic);
  await cluster.produce(topic, ["a", "b"]);
  const page = await open(cluster.url(`topics/${topic}/${tab}`));
  await begin(page, topic);
  await preview(page);
  return page;
}

async function beginTrim(page, topic) {
  await press(page, "Delete records");
  await field(page, "Records to delete").selectOption("All");
  await fill(page, { [`Type ${topic} to confirm`]: topic });
}

const opening = (name, values) => async (page, topic) => {
  await press(page, name);
  await fill(dialog(page), values(topic));
};

const beginSetting = opening("Edit retention.ms", () => ({ "retention.ms": "1h" }));

const TOPIC_CHANGES = [
  ["Delete topic", "records", opening("Delete", (topic) => ({ [`Type ${topic} to confirm`]: topic }))],
  ["Delete records", "partitions", beginTrim],
  ["Add partitions", "partitions", opening("Add partitions", () => ({ "Total partitions": 3 }))],
  ["Change setting", "settings?q=retention.ms", beginSetting],
  ["Send record", "records", opening("Produce", () => ({ Value: "late" }))],
];

export const tests = {
  async "changes no topic that was recreated"({ cluster, open, allowStatus }) {
    allowStatus(404, /v1\/topics\/reborn/);
    allowStatus(409, /v1\/topics\/reborn/);
    for (const [index, [verb, tab, begin]] of TOPIC_CHANGES.entries()) {
      const topic = `reborn-${index}`;
      const page = await previewOn({ cluster, open }, topic, tab, begin);
      await cluster.recreateTopic(topic);
      await cluster.produce(topic, ["new"]);
      const before = await cluster.json("topic", "describe", topic);
      await refused(page, verb, "recreated");
      assert.deepEqual(await cluster.json("topic", "describe", topic), before, verb);
      await page.close();
    }
  },

  async "deletes only the records that it has counted"({ cluster, open }) {
    const page = await previewOn({ cluster, open }, "busy", "partitions", beginTrim);
    await cluster.produce("busy", ["later"]);
    await apply(page, "Delete records");
    assert.deepEqual(await cluster.values("busy"), ["later"]);
  },

  async "replays only the records that it has counted"({ cluster, open }) {
    const page = await previewOn(
      { cluster, open },
      "original",
      "timeline",
      opening("Replay", () => ({ "Target topic": "copy" })),
    );
    await shows(summary(page), "Copy 2 records to copy.");
    await cluster.produce("original", ["later"]);
    await press(dialog(page), "Replay");
    await shows(dialog(page), "All records have been copied");
    assert.deepEqual(await cluster.values("copy"), ["a", "b"]);
  },

  async "does not overwrite a setting that somebody else has changed"({ cluster, open, allowStatus }) {
    allowStatus(409, /\/settings/);
    const page = await previewOn({ cluster, open }, "tuned", "settings?q=retention.ms", beginSetting);
    await cluster.tool("config", "set", "--topic", "tuned", "retention.ms=30d");
    await refused(page, "Change setting", "configuration of topic tuned");
    await preview(page, "from 2592000000");
    await apply(page, "Change setting");
  },

  async "moves a group to the end that it has shown, and leaves one alone that has read on"({
    cluster,
    open,
    allowStatus,
  }) {
    allowStatus(409, /v1\/groups\/readers/);
    await cluster.createTopic("read");
    await cluster.produce("read", ["a", "b", "c"]);
    await cluster.consume("readers", "read", 1);
    const page = await open(cluster.url("groups/readers"));
    await press(page, "Reset offsets");
    await field(page, "Reset to").selectOption("Latest offset");
    await preview(page, "forward by 2 offsets");
    await cluster.consume("readers", "read", 1);
    await refused(page, "Reset offsets", "position of group readers");
    await preview(page, "forward by 1 offset");
    await cluster.produce("read", ["d", "e"]);
    await apply(page, "Reset offsets");
    assert.deepEqual(await offsetsOf(cluster, "readers"), [3]);

    for (const [name, verb, values] of [
      ["Delete offsets", "Delete offsets", { Topics: "read" }],
      ["Delete", "Delete group", { "Type readers to confirm": "readers" }],
    ]) {
      await opening(name, () => values)(page);
      await preview(page);
      await cluster.consume("readers", "read", 1);
      await refused(page, verb, "position of group readers");
      await press(page, "Cancel");
    }
    assert.deepEqual(await offsetsOf(cluster, "readers"), [5]);
  },

  async "does not abort the next transaction"({ cluster, open, allowStatus }) {
    allowStatus(409, /\/abort/);
    await cluster.createTopic("payments");
    const commit = await cluster.openTransaction("billing", "payments");
    const page = await open(cluster.url("transactions"));
    await press(page, "Abort the transaction of billing");
    await fill(page, { "Type billing to confirm": "billing" });
    await preview(page);
    await commit();
    await becomes(async () => (await cluster.json("txn", "describe", "billing")).state, "CompleteCommit");
    await cluster.openTransaction("billing", "payments");
    await refused(page, "Abort transaction", "has ended");
    assert.equal((await cluster.json("txn", "describe", "billing")).state, "Ongoing");
  },

  async "the CLI applies a saved preview, unless it is out of date"({ cluster, stage }) {
    const trim = (...words) =>
      cluster.tool("topic", "trim-prefix", "saved", "--no-confirm", "--preview", `${stage.folder}/trim`, ...words);
    await cluster.createTopic("saved");
    await cluster.produce("saved", ["a"]);
    await trim("-o", "end", "--dry-run");
    await cluster.produce("saved", ["b"]);
    await assert.rejects(trim("-o", 2), /different request/);
    const seek = ["group", "seek", "savers", "-t", "saved", "--preview", `${stage.folder}/seek`];
    await cluster.tool(...seek, "--to", "end", "--dry-run");
    await assert.rejects(cluster.tool(...seek, "--to", "start"), /different request/);
    await cluster.tool(...seek, "--to", "end");
    await trim("-o", "end");
    assert.deepEqual(await cluster.values("saved"), ["b"]);
    await cluster.recreateTopic("saved");
    await cluster.produce("saved", ["new"]);
    await assert.rejects(trim("-o", "end"), /recreated/);
    assert.deepEqual(await cluster.values("saved"), ["new"]);
    await cluster.recreateTopic("saved");
    const remove = ["topic", "delete", "saved", "--preview", `${stage.folder}/delete`];
    await cluster.tool(...remove, "--dry-run");
    await cluster.produce("saved", ["first"]);
    await assert.rejects(cluster.tool(...remove), /may have got records/);
  },

  async "the CLI asks on a terminal although its errors are redirected"({ cluster }) {
    await cluster.createTopic("quiet");
    await cluster.produce("quiet", ["kept"]);
    await assert.rejects(
      cluster.shell('echo n | script -qec "tributary topic delete quiet 2>/dev/null" /dev/null'),
      /y\/N/,
    );
    assert.deepEqual(await cluster.values("quiet"), ["kept"]);
  },

  async "the CLI changes no topic that was recreated while it waited for a yes"({ cluster, stage }) {
    const log = `${stage.folder}/terminal`;
    const recreate = "tributary topic delete asked; tributary topic create asked; echo new | tributary produce asked";
    const answer = `until grep -qs y/N ${log}; do sleep 0.1; done; (${recreate}) </dev/null >/dev/null; echo y`;
    await cluster.createTopic("asked");
    await cluster.produce("asked", ["old"]);
    for (const verb of ["delete asked", "trim-prefix asked -o end", "alter-config asked --set retention.ms=1"]) {
      const line = `rm -f ${log}; (${answer}) | script -qefc 'tributary topic ${verb}' ${log}`;
      await assert.rejects(cluster.shell(line), /topic asked has been recreated/);
      assert.deepEqual(await cluster.values("asked"), ["new"]);
    }
  },
};
