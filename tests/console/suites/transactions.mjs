import { startCluster } from "../harness/cluster.mjs";
import { checkChange, field, fill, listed, press, region, row, shows } from "../harness/page.mjs";
import { becomes } from "../harness/wait.mjs";

export const setUp = async (stage) => ({ cluster: await startCluster(stage) });

export const tests = {
  async "shows an open transaction, and aborts it"({ cluster, open }) {
    await cluster.createTopic("payments");
    await cluster.openTransaction("billing-1", "payments");
    const page = await open(cluster.url("transactions"));
    await shows(row(page, "billing-1"), "Ongoing", "payments-0");
    await shows(region(page, "Hanging"), "No transaction hangs");
    await press(page, "Abort the transaction of billing-1");
    await fill(page, { "Type billing-1 to confirm": "billing-1" });
    await checkChange(page, cluster, {
      verb: "Abort transaction",
      look: async () => (await cluster.json("txn", "list", "-t", "payments")).transactions.map(({ state }) => state),
      after: [],
      then: () => shows(region(page, "Open"), "No transaction is open"),
      undo: () => cluster.openTransaction("billing-1", "payments"),
    });
  },

  async "says which records an open transaction holds back"({ cluster, open }) {
    await cluster.createTopic("held");
    await cluster.produce("held", ["before"]);
    await cluster.openTransaction("holder", "held");
    const page = await open(cluster.url("topics/held"));
    await becomes(() => listed(page, "Value"), ["before"]);
    await shows(region(page, "Records"), "Not scanned", /transaction/);
    await press(page, "Options");
    await field(page, "Only committed records").uncheck();
    await becomes(() => listed(page, "Value"), ["uncommitted", "before"]);
  },
};
