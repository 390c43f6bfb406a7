import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { createOrders } from "../harness/data.mjs";
import { chosenRecord, column, fill, link, loaded, region, row, shows, table } from "../harness/page.mjs";
import { becomes, PATIENCE_MS } from "../harness/wait.mjs";

// A group counts as stuck after this time.
const STUCK_MS = 60_000;

export async function setUp(stage) {
  const cluster = await startCluster(stage, { "group.lag.interval.ms": 500 });
  const seek = (group, topic, offset) => cluster.tool("group", "seek", group, "--topics", topic, "--to-offset", offset);
  await Promise.all([createOrders(cluster, "orders", 100), createOrders(cluster, "payments", 3)]);
  await Promise.all([
    seek("stuck", "orders", 40),
    seek("gone", "orders", 90),
    seek("done", "orders", 100),
    seek("held", "payments", 3),
  ]);
  await cluster.openTransaction("payer", "payments");
  await Promise.all([
    cluster.join("stuck", "orders", "billing-1", "enable.auto.offset.store=false"),
    cluster.join("held", "payments", "ledger-1"),
  ]);
  return { cluster };
}

const reasonOf = async (cluster, group) => (await cluster.json("group", "describe", group))[0].reason;

export const tests = {
  async "a topic lists its groups and its producers"({ cluster, open, stage }) {
    const producer = stage.spawn("kcat", ["-b", cluster.address, "-P", "-t", "payments", "-X", "client.id=<till 7>"]);
    producer.stdin.end("one\ntwo\n");
    const page = await open(cluster.url("topics/orders"));
    await link(page, "Clients").click();
    await becomes(() => column(table(page, "Consumer groups"), "Group"), ["stuck", "gone", "done"]);
    assert.deepEqual(await column(table(page, "Consumer groups"), "Lag in records"), ["60", "10", "0"]);
    await page.goto(cluster.url("topics/payments/clients"));
    await shows(row(page, "<till 7>"), "ANONYMOUS", "127.0.0.1", /\d B\/s/);
    await fill(page, { "Search producers": "till" });
    await becomes(() => column(table(page, "Producers"), "Client ID"), ["<till 7>"]);
    assert.match(
      await cluster.tool("topic", "clients", "payments"),
      /held +Stable[^]*<till 7> +User:ANONYMOUS +127.0.0.1/,
    );
  },

  async "the list says which group has no members"({ cluster, open }) {
    const page = await open(cluster.url("groups"));
    await shows(row(page, "gone"), "No members");
    await shows(row(page, "done"), "Caught up");
    assert.match(await cluster.tool("group", "list", "--lag"), /gone .* 10 .*The group has no members/);
  },

  async "a group names the transaction that holds it"({ cluster, open }) {
    const page = await open(cluster.url("groups/held"));
    await shows(region(page, "Status of the group"), "offset 3 of payments-0", "transaction 'payer'");
    assert.equal((await reasonOf(cluster, "held")).transactional_id, "payer");
    await link(page, "Show the transaction").click();
    await loaded(page, "Transactions");
    await shows(row(page, "payer"), "payments-0");
  },

  async "the overview leads to the record at which a group is stuck"({ cluster, open }) {
    const page = await open(cluster.url());
    const late = table(page, "Lagging groups");
    await link(row(late, "offset 40 of orders-0"), "Show the record").waitFor({ timeout: STUCK_MS + PATIENCE_MS });
    assert.deepEqual(await column(late, "Group"), ["stuck", "held", "gone"]);
    assert.match(
      await cluster.tool("group", "describe", "stuck"),
      /REASON +The group is stuck at offset 40 of orders-0, since /,
    );
    await link(late, "Show the record").click();
    await shows(chosenRecord(page), "key-40");
  },

  async "a group that does not exist has no charts"({ cluster, open, allowStatus }) {
    allowStatus(404, /v1\/groups\/nobody/);
    const page = await open(cluster.url("groups/nobody"));
    await shows(page.getByRole("main"), "This group does not exist");
    assert.equal(await region(page, "Lag in records").count(), 0);
  },

  async "abandoned groups do not hide the groups with members"({ cluster, open }) {
    for (const n of [1, 2, 3, 4, 5])
      await cluster.tool("group", "seek", `abandoned-${n}`, "--topics", "orders", "--to-offset", 0);
    const late = table(await open(cluster.url()), "Lagging groups");
    const kinds = async () => (await column(late, "Group")).map((name) => name.replace(/-\d$/, ""));
    await link(late, "stuck").waitFor({ timeout: STUCK_MS + PATIENCE_MS });
    await becomes(kinds, ["stuck", "held", "abandoned", "abandoned", "abandoned"]);
  },
};
