import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { produceLetters } from "../harness/data.mjs";
import { checkChange, dialog, field, group, link, listed } from "../harness/page.mjs";
import { press, preview, region, shows } from "../harness/page.mjs";
import { becomes } from "../harness/wait.mjs";

const QUOTED = `no "price" in the customer's \\ order`;

export async function setUp(stage) {
  const cluster = await startCluster(stage);
  await Promise.all(["dead.letters", "orders", "clicks"].map((topic) => cluster.createTopic(topic)));
  await produceLetters(cluster, "dead.letters", ["a", "b", "c"], "orders", QUOTED);
  await produceLetters(cluster, "dead.letters", ["d"], "orders", "too old");
  await produceLetters(cluster, "dead.letters", ["e", "f"], "clicks", "too old");
  await produceLetters(cluster, "dead.letters", ["g"], "clicks", "no user");
  return { cluster };
}

const reason = (page, origin, text) => region(page, `From ${origin}`).getByRole("listitem").filter({ hasText: text });

export const tests = {
  async "groups them by origin and reason"({ cluster, open }) {
    const page = await open(cluster.url("dead-letters"));
    await link(page, "dead.letters").click();
    await shows(region(page, "From orders"), "4 records, 2 reasons");
    await shows(region(page, "From clicks"), "3 records, 2 reasons");
    await shows(reason(page, "orders", QUOTED), /^3/);
    await link(reason(page, "orders", "too old"), "Example").click();
    await shows(group(page, "Value"), /^d$/);
    await link(reason(page, "orders", QUOTED), "Records").click();
    await becomes(() => listed(page, "Value"), ["c", "b", "a"]);
  },

  async "sends those of one reason back"({ cluster, open }) {
    const page = await open(cluster.url("dead-letters/dead.letters"));
    await press(page, `Send back: ${QUOTED}`);
    assert.equal(await field(dialog(page), "Into the topic").inputValue(), "orders");
    await shows(dialog(page), "doing this again copies them again");
    await checkChange(page, cluster, {
      verb: "Send back",
      look: () => cluster.values("orders"),
      after: ["a", "b", "c"],
      async undo() {
        await becomes(async () => (await cluster.json("link", "list")).every(({ lag }) => lag === 0), true);
        await cluster.deleteRecords("orders");
      },
    });
  },

  async "refuses an internal topic as the target"({ cluster, open, allowStatus }) {
    allowStatus(400, /v1\/replay/);
    const page = await open(cluster.url("dead-letters/dead.letters"));
    await press(page, `Send back: ${QUOTED}`);
    await field(dialog(page), "Into the topic").fill("__consumer_offsets");
    await press(dialog(page), "Preview");
    await shows(dialog(page), "only the brokers write to it");
  },

  async "sends all of one origin back"({ cluster, open }) {
    const page = await open(cluster.url("dead-letters/dead.letters"));
    await press(region(page, "From clicks"), "Send all back");
    await preview(page);
    await press(dialog(page), "Send back");
    await link(page, "Follow the progress").click();
    await shows(page.getByRole("main"), "All records are copied");
    await becomes(() => cluster.values("clicks"), ["e", "f", "g"]);
  },
};
