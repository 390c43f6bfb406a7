import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { RULES } from "../harness/data.mjs";
import { apply, checkChange, column, dialog, field, fill, finish, press, preview } from "../harness/page.mjs";
import { region, row, shows, table } from "../harness/page.mjs";
import { freePorts } from "../harness/stage.mjs";
import { eventually } from "../harness/wait.mjs";

export async function setUp(stage) {
  const sasl = `127.0.0.1:${await freePorts(1)}`;
  const cluster = await startCluster(stage, (port) => ({
    ...RULES,
    listeners: `PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://${sasl}`,
    "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    "security.inter.broker.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism.inter.broker.protocol": "SCRAM-SHA-512",
    "sasl.scram.initial.users": 'node="node-secret"',
    "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config":
      'org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="node-secret";',
    "super.users": `${RULES["super.users"]};User:node`,
  }));
  return { cluster, sasl };
}

const hasUser = async (cluster, user) => (await cluster.json("user", "list")).some(({ name }) => name === user);

export const tests = {
  async "creates and deletes a user"({ cluster, open }) {
    const page = await open(cluster.url("access"));
    await press(page, "Create user");
    await fill(dialog(page), { Name: "anna" });
    await checkChange(page, cluster, {
      verb: "Create user",
      look: () => hasUser(cluster, "anna"),
      after: true,
      then: () => shows(row(page, "anna"), "SCRAM-SHA-256", "SCRAM-SHA-512"),
      undo: () => cluster.tool("user", "delete", "anna"),
    });
    await press(page, "Delete anna");
    await fill(page, { "Type anna to confirm": "anna" });
    await checkChange(page, cluster, {
      verb: "Delete user",
      look: () => hasUser(cluster, "anna"),
      after: false,
      then: () => row(page, "anna").waitFor({ state: "detached" }),
      undo: () => cluster.tool("user", "create", "anna", "--generate"),
    });
  },

  async "sets passwords that work, and puts none into a command"({ cluster, sasl, open }) {
    const logIn = (password) =>
      eventually(() => cluster.shell(`TRIBUTARY_PASSWORD='${password}' tributary topic list -X ${sasl} --user bert`));
    const page = await open(cluster.url("access/users"));
    await press(page, "Create user");
    await fill(dialog(page), { Name: "bert" });
    await preview(page);
    await press(dialog(page), "Create user");
    await shows(dialog(page), "Copy the password now");
    await logIn((await column(table(page, "Result"), "Password"))[0]);
    await finish(page);

    await press(page, "Change the password of bert");
    await field(page, "Generate a password").uncheck();
    await fill(page, { "New password": "chosen-secret" });
    assert.doesNotMatch(await preview(page), /chosen-secret/);
    await apply(page, "Change password");
    await logIn("chosen-secret");
  },

  async "changes the nodes' own user only by force"({ cluster, open, allowStatus }) {
    allowStatus(409, /\/password/);
    const page = await open(cluster.url("access/users"));
    await shows(row(page, "node"), "Nodes log in as this user");
    await press(page, "Change the password of node");
    await shows(region(page, "Dry run"), "The dry run failed", "locked out");
    await field(page, "Force the change in spite of that").check();
    assert.match(await preview(page, "locked out"), /--force/);
  },

  async "adds, checks and removes a rule"({ cluster, open }) {
    const rule = ["carla", "--operation", "write", "--topic", "orders.", "--prefix"];
    const look = async () =>
      (await cluster.json("acl", "list")).map((one) => [
        one.principal,
        one.operation,
        one.resource_name,
        one.pattern_type,
      ]);
    const describe = async (name) => {
      await fill(dialog(page), { User: "carla", "Resource name": name });
      await field(page, "Operation").selectOption("Write");
    };
    const page = await open(cluster.url("access/rules"));
    await shows(region(page, "Rules"), "No rules yet");
    await press(page, "Add rule");
    await describe("orders.");
    await field(page, "Also every name that begins like this").check();
    await checkChange(page, cluster, {
      verb: "Add rule",
      says: ["User:carla"],
      look,
      after: [["User:carla", "WRITE", "orders.", "PREFIXED"]],
      then: () => shows(row(page, "User:carla"), "Allow", "Write", "orders.", "Prefix"),
      undo: () => cluster.tool("acl", "remove", ...rule),
    });

    await press(page, "Check access");
    for (const [topic, verdict] of Object.entries({ "orders.eu": "allowed", clicks: "denied" })) {
      await describe(topic);
      await press(page, "Check");
      await shows(dialog(page), `Write on ${topic} is ${verdict}`);
    }
    await press(page, "Close");

    await press(page, "Remove the rule User:carla WRITE orders.");
    await checkChange(page, cluster, {
      verb: "Remove rule",
      says: ["User:carla"],
      look,
      after: [],
      undo: () => cluster.tool("acl", "add", ...rule),
    });
  },

  async "sets and removes a quota"({ cluster, open }) {
    const entity = ["--for-user", "dora", "--each-client-id"];
    const look = () => cluster.json("quota", "list");
    const page = await open(cluster.url("access/quotas"));
    await press(page, "Set quota");
    await fill(dialog(page), { Limit: 5_000_000, User: "dora", "Client id": "*" });
    await checkChange(page, cluster, {
      verb: "Set quota",
      look,
      after: [{ user: "dora", client_id: "", ip: null, quota: "producer_byte_rate", value: 5_000_000 }],
      then: () => shows(row(page, "dora"), "Each", "5 MB/s"),
      undo: () => cluster.tool("quota", "unset", ...entity, "producer_byte_rate"),
    });
    await press(page, "Remove producer_byte_rate of dora, each");
    await checkChange(page, cluster, {
      verb: "Remove quota",
      look,
      after: [],
      then: () => shows(region(page, "Quotas"), "No quotas yet"),
      undo: () => cluster.tool("quota", "set", ...entity, "producer_byte_rate=5000000"),
    });
  },
};
