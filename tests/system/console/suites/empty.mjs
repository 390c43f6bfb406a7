import { startCluster } from "../harness/cluster.mjs";
import { apply, dialog, fill, link, loaded, press, preview, region, shows, table } from "../harness/page.mjs";

export const setUp = async (stage) => ({ cluster: await startCluster(stage) });

const STATES = [
  ["map", "Map", "No links yet"],
  ["topics", "Topics", "No topics yet"],
  ["groups", "Groups", "No consumer groups yet"],
  ["transactions", "Transactions", "No transaction is open"],
  ["archive", "Archive", "This cluster has no archive"],
  ["dead-letters", "Dead letters", "No dead-letter topic found"],
  ["brokers", "Brokers", "No reassignment is in progress"],
  ["access/users", "Access", "No users yet"],
  ["access/rules", "Access", "Authorization is disabled"],
  ["access/quotas", "Access", "No quotas yet"],
  ["nowhere", "Not found", "Go to the overview"],
];

export const tests = {
  async "each view of a new cluster says what would be there"({ cluster, open }) {
    const page = await open(cluster.url());
    for (const [view, title, text] of STATES) {
      await page.goto(cluster.url(view));
      await shows(page.getByRole("main"), text);
      await loaded(page, title);
    }
  },

  async "the first steps work"({ cluster, open }) {
    const page = await open(cluster.url());
    const command = await region(page, "First steps").getByRole("code").textContent();
    await press(page, "Create your first topic");
    await fill(dialog(page), { Name: "first" });
    await preview(page);
    await apply(page, "Create topic");
    await link(page, "Timeline").click();
    await shows(region(page, "Timeline"), "No records to show");
    await link(page, "Records").click();
    await press(page, "Send the first record");
    await fill(dialog(page), { Value: "hello, page" });
    await preview(page);
    await apply(page, "Send record");
    await shows(table(page, "Records"), "hello, page");

    await cluster.shell(command);
    await page.goto(cluster.url("topics/greetings"));
    await loaded(page, "greetings");
    await shows(table(page, "Records"), "hello");
  },
};
