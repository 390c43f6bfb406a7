import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { createOrders, order, range, timeText } from "../harness/data.mjs";
import { apply, checkChange, dialog, field, fill, link, press, preview } from "../harness/page.mjs";
import { region, shows, summary, table } from "../harness/page.mjs";
import { freePorts } from "../harness/stage.mjs";
import { becomes, eventually } from "../harness/wait.mjs";

const COUNT = 200;

async function createArchived(cluster, topic) {
  const timeOf = await createOrders(cluster, topic, COUNT);
  await becomes(async () => (await cluster.json("archive", "status")).topics.find((one) => one.topic === topic).lag, 0);
  return timeOf;
}

export async function setUp(stage) {
  const store = await stage.store("orders|lost|torn|taken");
  const cluster = await startCluster(stage, store);
  const bucket = `${store["tributary.archive.s3.endpoint"]}/${store["tributary.archive.s3.bucket"]}`;
  return { cluster, store, bucket, timeOf: await createArchived(cluster, "orders") };
}

const valuesIfAny = async (cluster, topic) => ((await cluster.topics()).includes(topic) ? cluster.values(topic) : null);

async function drag(page, fromShare, toShare) {
  const chart = page.getByRole("img", { name: "Records over time" });
  await eventually(async () => assert((await chart.boundingBox()).width > 0));
  const { x, y, width } = await chart.boundingBox();
  await page.mouse.move(x + fromShare * width, y + 50);
  await page.mouse.down();
  await page.mouse.move(x + toShare * width, y + 50, { steps: 4 });
  await page.mouse.up();
}

async function spanOf(page) {
  const texts = await Promise.all(["From (UTC)", "To (UTC)"].map((name) => field(page, name).inputValue()));
  return texts.map((text) => Date.parse(`${text}Z`));
}

export const tests = {
  async "shows the table of a topic, also after the topic is deleted"({ cluster, open, allowStatus }) {
    allowStatus(404, /topics\/eu.sales\//);
    await createOrders(cluster, "eu.sales", 30);
    const page = await open(cluster.url("topics/eu.sales/table"));
    await shows(page.getByRole("main"), "has no Iceberg table", "tributary.table=records -- eu.sales");
    await cluster.tool("topic", "alter-config", "--set", "tributary.table=records", "--", "eu.sales");
    await becomes(async () => (await cluster.json("table", "list"))[0].rows, 30);
    await page.reload();
    await shows(region(page, "Iceberg table"), "One row for each record", "value_text");
    await shows(region(page, "Query it with DuckDB"), 'lake.topics."eu.sales"', "/iceberg");
    await cluster.tool("topic", "delete", "eu.sales");
    await becomes(async () => (await cluster.json("table", "list"))[0].state, "stopped");
    const list = await open(cluster.url("archive"));
    await shows(table(list, "Iceberg tables"), "Stopped", "30");
    await link(table(list, "Iceberg tables"), "eu.sales").click();
    await shows(region(list, "Iceberg table"), "Stopped", "value_text");
  },

  async "drags a span, filters it, counts it and replays it"({ cluster, open, timeOf }) {
    await cluster.createTopic("again");
    const page = await open(cluster.url("archive"));
    await link(table(page, "Archived topics"), "orders").click();
    await shows(region(page, "Timeline"), "In the archive", "On disk");
    await drag(page, 0.25, 0.75);
    const [from, to] = await spanOf(page);
    const inSpan = range(0, COUNT).filter((n) => timeOf(n) >= from && timeOf(n) < to);
    assert(Math.abs(inSpan[0] - 50) < 5 && Math.abs(inSpan.length - 100) < 5, `the span has the orders ${inSpan}`);
    await press(page, "Count");
    await shows(region(page, "Selected time range"), "Done", `${inSpan.length} records match`);

    const german = inSpan.filter((n) => n % 10 === 0);
    await fill(page, { Filter: 'json("/country") == "DE"' });
    await page.reload();
    await press(page, "Count");
    await shows(region(page, "Selected time range"), "Done", `${german.length} records match`);
    await press(page, "Replay");
    await fill(dialog(page), { "Target topic": "again" });
    await checkChange(page, cluster, {
      verb: "Replay",
      leads: `Copy ${german.length} records to again.`,
      look: () => cluster.values("again"),
      after: german.map(order),
      async undo() {
        await becomes(async () => (await cluster.json("link", "list")).map(({ lag }) => lag), [0]);
        await cluster.deleteRecords("again");
      },
    });
  },

  async "moves the ends of the span by keys"({ cluster, open, timeOf }) {
    const page = await open(cluster.url("topics/orders/timeline"));
    await page.getByRole("slider", { name: "Start of the time range" }).press("PageUp");
    await page.getByRole("slider", { name: "End of the time range" }).press("ArrowLeft");
    const [from, to] = await spanOf(page);
    assert(timeOf(15) < from && from < timeOf(25), timeText(from));
    assert(timeOf(COUNT - 6) < to && to < timeOf(COUNT - 1), timeText(to));
  },

  async "names a gap in the archive"({ cluster, bucket, open }) {
    await cluster.createTopic("torn");
    const objects = async () => (await (await fetch(bucket)).text()).match(/[^>]*\/torn\/[^<]*\.log(?=<)/g) ?? [];
    for (const count of [1, 2, 3]) {
      await cluster.produce("torn", [order(count)]);
      await becomes(async () => (await objects()).length, count);
    }
    // As long as a log has the records, its leader fills the gap.
    await cluster.tool("topic", "delete", "torn");
    await cluster.tool("restore", "torn", "--dry-run"); // waits for the last uploads
    await fetch(`${bucket}/${(await objects())[1]}`, { method: "DELETE" });
    const page = await open(cluster.url("archive/torn"));
    await shows(region(page, "Timeline"), "Gap", "missing from the archive", "Partition 0: offset 1");
  },

  async "does not call the archive empty while the store is down"({ stage, store, open }) {
    const endpoint = `http://127.0.0.1:${await freePorts(1)}`;
    const cluster = await startCluster(stage, { ...store, "tributary.archive.s3.endpoint": endpoint });
    await createOrders(cluster, "orders", 5);
    const page = await open(cluster.url("topics/orders/timeline"));
    await shows(region(page, "Timeline"), "Archived size unknown");
  },

  async "restores a deleted topic"({ cluster, open }) {
    await createArchived(cluster, "lost");
    await cluster.tool("topic", "delete", "lost");
    const page = await open(cluster.url("archive"));
    await link(table(page, "Other topics in the archive"), "lost").click();
    await shows(region(page, "Selected time range"), "This topic has been deleted");
    await press(page, "Restore");
    await fill(dialog(page), { "Name of the new topic": "found" });
    await checkChange(page, cluster, {
      verb: "Restore",
      leads: "Restore 1 partition of lost from the archive as the topic found.",
      look: () => valuesIfAny(cluster, "found"),
      after: range(0, COUNT).map(order),
      undo: () => cluster.tool("topic", "delete", "found"),
    });
  },

  async "restores a deleted topic whose name was taken again"({ cluster, open }) {
    await createArchived(cluster, "taken");
    await cluster.tool("topic", "delete", "taken");
    await cluster.createTopic("taken");
    await cluster.produce("taken", [order(COUNT)]);
    const page = await open(cluster.url("archive/taken"));
    await press(page, "Restore the deleted topic");
    await shows(dialog(page), "would follow the restored records");
    await press(dialog(page), "Restore");
    await becomes(() => cluster.values("taken").catch(() => null), range(0, COUNT + 1).map(order));
  },

  async "restores the records of a time range that it has counted, under a name that is free"({
    cluster,
    open,
    timeOf,
    allowStatus,
  }) {
    allowStatus(400, /v1\/restore/);
    const page = await open(cluster.url("archive/orders"));
    await fill(page, { "From (UTC)": timeText(timeOf(50)), "To (UTC)": timeText(timeOf(80)) });
    await press(page, "Count");
    await shows(region(page, "Selected time range"), "30 records match");
    await cluster.createTopic("used");
    await cluster.produce("used", ["a record"]);
    await press(page, "Restore");
    await fill(dialog(page), { "Name of the new topic": "used" });
    await press(page, "Preview");
    await shows(dialog(page).getByRole("alert"), "The dry run failed", "the topic exists", "“Name of the new topic”");
    await shows(summary(page), "not possible as entered");
    await fill(dialog(page), { "Name of the new topic": "span" });
    await preview(page);
    await apply(page, "Restore");
    await becomes(() => valuesIfAny(cluster, "span"), range(50, 80).map(order));
  },
};
