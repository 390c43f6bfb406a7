import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { startCluster } from "../harness/cluster.mjs";
import { createOrders } from "../harness/data.mjs";
import { apply, dialog, download, fill, link, loaded, press, preview, region, shows, table } from "../harness/page.mjs";

const PREFIX = "/tools/kafka/";

/** Passes on what is below the prefix, as a usual reverse proxy does, and nothing else. */
async function startProxy(stage, target) {
  const server = createServer((asked, answer) => {
    const refuse = (status) => answer.writeHead(status, { "Content-Type": "text/html" }).end("<h1>The proxy</h1>");
    if (!asked.url.startsWith(PREFIX)) return refuse(404);
    const headers = { ...asked.headers, "x-forwarded-for": "192.0.2.7" };
    const onward = request(target + asked.url.slice(PREFIX.length), { method: asked.method, headers }, (given) =>
      given.pipe(answer.writeHead(given.statusCode, given.headers)),
    );
    asked.pipe(onward.on("error", () => (answer.headersSent ? answer.destroy() : refuse(502))));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  stage.atEnd(() => server.close());
  return `http://127.0.0.1:${server.address().port}${PREFIX}`;
}

export async function setUp(stage) {
  const cluster = await startCluster(stage, { "admin.users.operate": "otto:operating" });
  await createOrders(cluster, "orders", 5);
  return { cluster, proxy: await startProxy(stage, cluster.url()) };
}

const LOGIN = { httpCredentials: { username: "otto", password: "operating" } };

export const tests = {
  async "reads, downloads and changes below a path prefix"({ cluster, proxy, open }) {
    const page = await open(proxy, LOGIN);
    await loaded(page, "Overview");
    await link(page, "Topics").click();
    await link(page, "orders").click();
    await page.reload();
    await shows(table(page, "Records"), "key-4");
    await press(page, "Show offset 4 of partition 0");
    assert.equal(String((await download(page, () => press(page, "Download the key"))).content), "key-4");
    await press(page, "Produce");
    await fill(dialog(page), { Value: "through the proxy" });
    await preview(page);
    await apply(page, "Send record");
    assert.equal((await cluster.values("orders")).at(-1), "through the proxy");
    assert(page.url().startsWith(proxy));
  },

  async "says so when the proxy answers in place of the broker"({ cluster, proxy, open, allowStatus }) {
    allowStatus(502, /\/v1\//);
    const page = await open(`${proxy}#/topics`, LOGIN);
    await loaded(page, "Topics");
    cluster.kill(1);
    await shows(region(page, "Topics"), "Showing the last known state", "status 502", "orders");
  },
};
