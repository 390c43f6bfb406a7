import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { RULES } from "../harness/data.mjs";
import {
  apply,
  chosenRecord,
  dialog,
  field,
  fill,
  finish,
  link,
  listed,
  press,
  preview,
  row,
  shows,
} from "../harness/page.mjs";
import { becomes } from "../harness/wait.mjs";

export async function setUp(stage) {
  const users = { "admin.users.view": "vera:viewing", "admin.users.operate": "otto:operating" };
  const cluster = await startCluster(stage, { ...RULES, ...users });
  for (const topic of ["public", "secret"]) {
    await cluster.createTopic(topic);
    await cluster.produce(topic, [`a ${topic} value`]);
  }
  await cluster.tool("acl", "add", "vera", "--operation", "read", "--topic", "public");
  await cluster.tool("acl", "add", "otto", "--operation", "all", "--topic", "*");
  return { cluster };
}

// After one 401, the browser forgets the login that it has sent by itself.
const AFTER_WRONG_LOGIN = /\/v1\/|icon\.svg/;

const as = (username, password) => ({ httpCredentials: { username, password } });

async function logIn(page, user, password) {
  await fill(dialog(page, "Log in"), { User: user, Password: password });
  await press(dialog(page, "Log in"), "Log in");
}

async function changePassword(cluster, password) {
  cluster.reload({ "admin.users.operate": `otto:${password}` });
  const headers = { Authorization: `Basic ${btoa(`otto:${password}`)}` };
  await becomes(async () => (await fetch(`${cluster.url()}v1/session`, { headers })).status, 200);
}

export const tests = {
  async "a viewer reads only the topics that a rule allows"({ cluster, open, allowStatus }) {
    allowStatus(403, /topics\/secret\/search/);
    const page = await open(cluster.url("topics/public"), as("vera", "viewing"));
    await becomes(() => listed(page, "Value"), ["a public value"]);
    await page.goto(cluster.url("topics/secret"));
    await shows(page.getByRole("alert"), "User:vera lacks READ on the topic secret", "tributary acl add");
    assert.doesNotMatch(await page.content(), /a secret value/);
    assert.equal(await dialog(page).count(), 0);
    await link(page, "Partitions").click();
    await shows(row(page, "1 (leader)"), "In sync");
  },

  async "offers no export or download while they are turned off"({ stage, open }) {
    const cluster = await startCluster(stage, { "admin.export.enable": false });
    await cluster.createTopic("kept");
    await cluster.produce("kept", ["x".repeat(100_000)]);
    const page = await open(cluster.url("topics/kept/records?record=0-0"));
    await shows(page.getByRole("banner"), "Node 1");
    await shows(chosenRecord(page), "Downloads are disabled");
    assert.equal(await page.getByRole("button", { name: /Export|Download/ }).count(), 0);
  },

  async "a missing right is no missing login, whatever the topic's name"({ cluster, open, allowStatus }) {
    allowStatus(403, /topics\/role\/search/);
    await cluster.createTopic("role");
    const page = await open(cluster.url("topics/role"), as("vera", "viewing"));
    await shows(page.getByRole("alert"), "User:vera lacks READ on the topic role");
    assert.equal(await dialog(page).count(), 0);
  },

  async "a viewer sees no button that changes something"({ cluster, open }) {
    const page = await open(cluster.url("topics"), as("vera", "viewing"));
    const changes =
      /^(Create|Delete|Produce|Send|Add|Remove|Set|Edit|Reset|Elect|Reassign|Drain|Replace|Decommission)\b/;
    for (const [view, words] of [
      ["topics", "secret"],
      ["topics/public", "a public value"],
      ["topics/public/partitions", "In sync"],
      ["topics/public/settings", "retention.ms"],
      ["brokers", "127.0.0.1"],
      ["brokers/1", "Check now"],
      ["access/rules", "User:vera"],
    ]) {
      await page.goto(cluster.url(view));
      await shows(page.getByRole("banner"), "vera (role: view)");
      await shows(page.getByRole("main"), words);
      assert.deepEqual(await page.getByRole("button", { name: changes }).allTextContents(), [], view);
    }
  },

  async "logging out makes the browser forget a password"({ cluster, open, allowStatus }) {
    allowStatus(401, /./);
    const page = await open(`${cluster.url()}healthz`);
    await page.goto(cluster.url().replace("//", "//vera:viewing@"));
    await page.goto(cluster.url("topics"));
    await shows(page.getByRole("banner"), "vera (role: view)");
    const refusal = page.waitForResponse((answer) => answer.request().isNavigationRequest());
    await press(page, "Log out");
    assert.equal((await refusal).status(), 401);
    await assert.rejects(page.goto(`${cluster.url()}v1/session`), /ERR_INVALID_AUTH_CREDENTIALS/);
  },

  async "a viewer switches to an operator"({ cluster, open, allowStatus }) {
    allowStatus(401, AFTER_WRONG_LOGIN);
    const page = await open(cluster.url("topics"), as("vera", "viewing"));
    await press(page, "Switch user");
    await logIn(page, "otto", "a guess");
    await shows(dialog(page, "Log in").getByRole("alert"), "The user name or password is incorrect");
    await logIn(page, "otto", "operating");
    await press(page, "Create topic");
    await fill(dialog(page), { Name: "wanted" });
    await preview(page);
    await apply(page, "Create topic");
    assert((await cluster.topics()).includes("wanted"));
    await shows(page.getByRole("banner"), "otto");
    const stored = await page.evaluate(() => JSON.stringify([localStorage, sessionStorage, document.cookie]));
    assert.doesNotMatch(stored, new RegExp(`operating|${btoa("otto:operating")}`));
  },

  async "a role that may not read records is told so in place"({ stage, open, allowStatus }) {
    allowStatus(403, /topics\/closed\/search/);
    const cluster = await startCluster(stage, { "admin.users.view": "vera:viewing" });
    await cluster.createTopic("closed");
    const page = await open(cluster.url("topics/closed"), as("vera", "viewing"));
    await shows(page.getByRole("alert"), "This role may not read records");
    assert.equal(await dialog(page).count(), 0);
  },

  async "says that the login of a deleted user has ended"({ stage, open, allowStatus }) {
    allowStatus(401, AFTER_WRONG_LOGIN);
    const cluster = await startCluster(stage, { "admin.users.operate": "otto:operating" });
    const page = await open(cluster.url("topics"), as("otto", "operating"));
    await shows(page.getByRole("banner"), "otto (role: operate)");
    cluster.reload({ "admin.users.operate": "olga:operating" });
    await shows(dialog(page, "Log in"), "no longer valid");
    await press(dialog(page, "Log in"), "Cancel");
    await shows(page.getByRole("banner"), "Your session has ended");
  },

  async "a login expires in the middle of a change"({ cluster, open, allowStatus }) {
    allowStatus(401, AFTER_WRONG_LOGIN);
    await cluster.createTopic("letters");
    const page = await open(cluster.url("topics/letters"), as("otto", "operating"));
    await press(page, "Produce");
    const form = dialog(page, "Produce a record");
    await fill(form, { Key: "draft", Value: "a long letter" });
    await preview(page);
    const expire = async (route) => {
      await changePassword(cluster, "renewed");
      await route.continue();
    };
    await page.route(/letters\/records/, expire, { times: 1 });
    await Promise.all([page.waitForResponse(/letters\/records/), press(page, "Send record")]);
    await dialog(page, "Log in").waitFor();
    assert.equal(await field(form, "Value").inputValue(), "a long letter");
    assert.deepEqual(await cluster.values("letters"), []);

    await logIn(page, "otto", "renewed");
    await finish(page);
    assert.deepEqual(await cluster.values("letters"), ["a long letter"]);
    await becomes(() => listed(page, "Key"), ["draft"]);
  },
};
