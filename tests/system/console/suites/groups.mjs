import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { createOrders, timeText } from "../harness/data.mjs";
import { button, checkChange, column, dialog, field, fill, link, loaded } from "../harness/page.mjs";
import { press, preview, region, row, shows, table } from "../harness/page.mjs";
import { becomes } from "../harness/wait.mjs";

export async function setUp(stage) {
  const cluster = await startCluster(stage, { "group.lag.interval.ms": 500 });
  return { cluster, timeOf: await createOrders(cluster, "orders", 100) };
}

const committedOf = async (cluster, group) =>
  (await cluster.json("group", "describe", group))[0].offsets[0].committed_offset;

async function commit(cluster, group, offset) {
  await cluster.tool("group", "seek", group, "--topics", "orders", "--to-offset", offset);
}

async function createGroup(cluster, group) {
  await cluster.consume(group, "orders", 1);
  await commit(cluster, group, 40);
}

export const tests = {
  async "shows the lag of a group, in records and in time"({ cluster, open }) {
    await createGroup(cluster, "slow");
    const page = await open(cluster.url("groups?q=slow"));
    await becomes(() => column(table(page, "Groups"), "Lag in records"), ["60"]);
    await link(page, "slow").click();
    await becomes(() => column(table(page, "Offsets"), "Committed"), ["40"]);
    assert.deepEqual(await column(table(page, "Offsets"), "Lag"), ["60"]);
    await shows(region(page, "Lag in records"), /Now\s*60/);
    await shows(region(page, "Lag in time"), /Now\s*[\d.]+ (ms|s|min|h)/);
    await commit(cluster, "slow", 100);
    await shows(region(page, "Lag in records"), /Now\s*0/);
  },

  async "shows a share group with its start offsets and settings"({ cluster, open }) {
    await cluster.tool("group", "seek", "workers", "--share", "--topics", "orders", "--to-offset", 30);
    await cluster.tool("config", "set", "--group", "workers", "share.auto.offset.reset=earliest");
    const page = await open(cluster.url("groups/workers"));
    await becomes(() => column(table(page, "Offsets"), "Start offset"), ["30"]);
    await shows(region(page, "Lag in records"), /Now\s*70/);
    await page.goto(cluster.url("groups/workers/settings?changed=true"));
    await shows(table(page, "Settings"), "share.auto.offset.reset", "earliest", "This group");
  },

  async "sorts groups by their lag, the worst first"({ cluster, open }) {
    for (const [name, offset] of Object.entries({ a: 50, b: 0, c: 91 }))
      await commit(cluster, `sorted-${name}`, offset);
    const page = await open(cluster.url("groups?q=sorted"));
    await press(page, "Lag in records");
    await becomes(() => column(table(page, "Groups"), "Name"), ["sorted-b", "sorted-a", "sorted-c"]);
  },

  async "names the records that were deleted unread"({ cluster, open }) {
    await createOrders(cluster, "trimmed", 100);
    await cluster.tool("group", "seek", "late", "--topics", "trimmed", "--to-offset", 10);
    await cluster.tool("topic", "trim-prefix", "trimmed", "-o", 60, "--no-confirm");
    const page = await open(cluster.url("groups?q=late"));
    await shows(row(page, "late"), "50 deleted unread");
    await link(page, "late").click();
    await shows(page.getByRole("alert"), "50 offsets were deleted before this group has read them");
  },

  async "shows the members, and resets no offsets under them"({ cluster, open, allowStatus }) {
    allowStatus(409, /\/seek/);
    await cluster.join("busy", "orders", "billing-1");
    const page = await open(cluster.url("groups?state=Stable"));
    await becomes(() => column(table(page, "Groups"), "Name"), ["busy"]);
    await link(page, "busy").click();
    await link(page, "Members").click();
    await shows(row(page, "billing-1"), "127.0.0.1", "orders: 0");
    await press(page, "Reset offsets");
    await fill(dialog(page), { Topics: "orders" });
    await press(page, "Preview");
    await shows(dialog(page).getByRole("alert"), "The dry run failed", /member/);
    assert(await button(dialog(page), "Reset offsets").isDisabled());
  },

  async "resets offsets after a preview"({ cluster, open, timeOf }) {
    await createGroup(cluster, "readers");
    const page = await open(cluster.url("groups/readers"));
    const targets = [
      ["The start", {}, 0],
      ["The end", {}, 100],
      ["A time", { "Time (UTC)": timeText(timeOf(70)) }, 70],
      ["An offset", { Offset: 5 }, 5],
      ["Some records away", { "Shift by": -10 }, 30],
    ];
    for (const [target, values, after] of targets) {
      await commit(cluster, "readers", 40);
      await press(page, "Reset offsets");
      await field(page, "Move to").selectOption(target);
      await fill(dialog(page), values);
      await preview(page);
      await becomes(() => column(table(page, "Result"), "New offset"), [String(after)]);
      assert.deepEqual(await column(table(page, "Result"), "Prior offset"), ["40"]);
      await checkChange(page, cluster, {
        verb: "Reset offsets",
        look: () => committedOf(cluster, "readers"),
        after,
        then: () => becomes(() => column(table(page, "Offsets"), "Committed"), [String(after)]),
        undo: () => commit(cluster, "readers", 40),
      });
    }
  },

  async "deletes the offsets of one topic"({ cluster, open }) {
    await createOrders(cluster, "former", 5);
    const add = () =>
      cluster.tool("group", "seek", "moved", "--topics", "former", "--topics", "orders", "--to-offset", 1);
    await add();
    const page = await open(cluster.url("groups/moved"));
    await press(page, "Delete offsets");
    await fill(dialog(page), { Topics: "former" });
    await checkChange(page, cluster, {
      verb: "Delete offsets",
      says: ["auto.offset.reset"],
      look: async () => (await cluster.json("group", "describe", "moved"))[0].offsets.map(({ topic }) => topic),
      after: ["orders"],
      undo: add,
    });
  },

  async "Ctrl-K leads to a group or a topic"({ cluster, open }) {
    await commit(cluster, "orders-audit", 0);
    const page = await open(cluster.url("brokers"));
    await loaded(page, "Brokers");
    await page.keyboard.press("Control+k");
    await fill(dialog(page), { Name: "ORDERS" });
    await becomes(() => page.getByRole("option").allTextContents(), ["ordersTopic", "orders-auditGroup"]);
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await shows(page.getByRole("heading", { level: 1 }), "orders-audit");
  },

  async "deletes a group whose name a path could not carry"({ cluster, open, allowStatus }) {
    allowStatus(404, /v1\/groups\/-/);
    const name = "../a b/?#%2F";
    await createGroup(cluster, name);
    const page = await open(cluster.url("groups"));
    await link(page, name).click();
    await loaded(page, name);
    await press(page, "Delete");
    await fill(page, { [`Type ${name} to confirm`]: name });
    await checkChange(page, cluster, {
      verb: "Delete group",
      look: async () => (await cluster.json("group", "list")).some(({ group }) => group === name),
      after: false,
      then: () => loaded(page, "Groups"),
      undo: () => createGroup(cluster, name),
    });
  },
};
