import assert from "node:assert/strict";
import { startCluster } from "../harness/cluster.mjs";
import { RULES } from "../harness/data.mjs";
import {
  apply,
  button,
  checkChange,
  chosenRecord,
  column,
  dialog,
  field,
  fill,
  group,
  link,
} from "../harness/page.mjs";
import { listed, loaded, press, preview, region, shows, table } from "../harness/page.mjs";
import { freePorts } from "../harness/stage.mjs";
import { becomes, eventually } from "../harness/wait.mjs";

const ID = { name: "id", type: "long" };
const NOTE = { name: "note", type: "string", default: "", doc: "<img src=x>" };
const orderOf = (...fields) => JSON.stringify({ type: "record", name: "Order", fields });
const PROTO = 'syntax = "proto3"; message Bid { int32 price = 1; } message Win { string buyer = 1; }';

const register = (cluster, subject, text) =>
  cluster.shell(`printf %s '${text}' | tributary schema register '${subject}' -`);
const versionsOf = async (cluster, subject) =>
  (await cluster.json("schema", "list", subject)).map(({ version }) => version);

function produceBytes(cluster, topic, { key, value, header }) {
  const base64 = (hex) => (hex ? Buffer.from(hex, "hex").toString("base64") : null);
  const headers = header ? [{ name: "attempts", value_base64: base64(header) }] : [];
  return cluster.produce(
    topic,
    [JSON.stringify({ key_base64: base64(key), value_base64: base64(value), headers })],
    "-f",
    "json",
  );
}

export async function setUp(stage) {
  const registry = `127.0.0.1:${await freePorts(1)}`;
  const cluster = await startCluster(stage, {
    ...RULES,
    "schema.registry.listen": registry,
    "schema.registry.id.range": 0,
    "admin.users.view": "vera:looks",
    "admin.anonymous.role": "operate",
  });
  await Promise.all(["orders", "bids", "odd"].map((topic) => cluster.createTopic(topic)));
  await eventually(() => register(cluster, "orders-value", orderOf(ID)));
  await register(cluster, "orders-value", orderOf(ID, NOTE));
  await register(cluster, "bids-value", PROTO);
  await produceBytes(cluster, "orders", {
    key: "0000000000001267",
    value: "0000000001feffffffffffffffff01",
    header: "00000003",
  });
  await produceBytes(cluster, "orders", { value: "00000000020e086c617465" });
  await produceBytes(cluster, "odd", { value: "00000003e700089601" });
  await produceBytes(cluster, "odd", { value: "00000000020e7e" });
  return { cluster, registry };
}

export const tests = {
  async "lists subjects, and shows what a version has changed"({ cluster, open }) {
    const page = await open(cluster.url("schemas"));
    await becomes(() => column(table(page, "Subjects"), "Type"), ["Protobuf", "Avro"]);
    await link(page, "orders-value").click();
    await shows(group(page, "Schema text"), '"name": "note"', "<img src=x>");
    await press(page, "Changes");
    await shows(group(page, "Changes").getByRole("insertion"), '"name": "note"');
    await page.getByRole("link", { name: /^Version 1/ }).click();
    await shows(group(page, "Changes").getByRole("deletion"), '"name": "note"');
  },

  async "shows records decoded, searches their fields, and leads to their schema"({ cluster, open }) {
    const page = await open(cluster.url("topics/orders/records?record=0-0"));
    await becomes(() => listed(page, "Value"), ['{"id": 7, "note": "late"}', '{"id": 9223372036854775807}']);
    await shows(group(chosenRecord(page), "Key"), /^4711$/);
    await shows(chosenRecord(page), /attempts\s*3 integer/);
    await press(chosenRecord(page), "9223372036854775807");
    await becomes(() => listed(page, "Offset"), ["0"]);
    await link(chosenRecord(page), "Schema 1").click();
    await loaded(page, "orders-value");
    await shows(region(page, "Version 1"), "Avro · ID 1");
  },

  async "says why a record is not decoded"({ cluster, open }) {
    const page = await open(cluster.url("topics/odd/records?record=0-0"));
    await shows(chosenRecord(page), "Could not decode with schema 999", "look like Protobuf");
    await shows(group(chosenRecord(page), "Value"), /"1": 150/);
    await press(page, "Show offset 1 of partition 0");
    await shows(chosenRecord(page), "Could not decode with schema 2", "note", "00 00 00 00 02 0e 7e");
  },

  async "sends the original bytes again, or changed JSON by the latest schema"({ cluster, open }) {
    const page = await open(cluster.url("topics/orders/records?record=0-0"));
    await press(page, "Send again");
    await apply(page, "Send record");
    const [first, , copy] = await cluster.records("orders");
    assert.deepEqual({ ...copy, offset: 0, timestamp: first.timestamp }, first);
    await press(page, "Send again");
    await field(dialog(page), "Value format").selectOption("Schema");
    assert.equal(await field(dialog(page), "Value").inputValue(), '{"id":9223372036854775807}');
    await fill(dialog(page), { Value: '{"id": 8, "note": "new"}' });
    await press(page, "Preview");
    await apply(page, "Send record");
    const { value_schema, value_json } = (await cluster.records("orders"))[3];
    assert.deepEqual([value_schema, value_json], [2, { id: 8, note: "new" }]);
  },

  async "encodes a message of Protobuf, and names what does not fit"({ cluster, open, allowStatus }) {
    allowStatus(400, /\/records/);
    const page = await open(cluster.url("topics/bids"));
    await press(page, "Produce");
    await becomes(() => field(dialog(page), "Value format").inputValue(), "schema");
    await fill(dialog(page), { Value: '{"buyer": "anna"}' });
    await press(page, "Preview");
    await shows(dialog(page).getByRole("alert"), "cannot be encoded", "buyer");
    await fill(dialog(page), { "Value message type": "Win" });
    await preview(page);
    await apply(page, "Send record");
    await becomes(() => listed(page, "Value"), ['{"buyer": "anna"}']);
  },

  async "registers a version only if it is compatible"({ cluster, open, allowStatus }) {
    allowStatus(400, /\/versions/);
    const page = await open(cluster.url("schemas"));
    await press(page, "Register schema");
    await fill(dialog(page), { Subject: "a b/c", Schema: orderOf(ID) });
    await preview(page);
    await apply(page, "Register");
    await loaded(page, "a b/c");
    await press(page, "New version");
    await fill(dialog(page), { Schema: orderOf(ID, { name: "total", type: "int" }) });
    await press(page, "Preview");
    await shows(dialog(page).getByRole("alert"), "total", "default");
    assert(await button(dialog(page), "Register").isDisabled());
    await fill(dialog(page), { Schema: orderOf(ID, NOTE) });
    await checkChange(page, cluster, {
      verb: "Register",
      leads: "Register a new version of a b/c.",
      look: async () => (await versionsOf(cluster, "a b/c")).length,
      after: 2,
      then: () => shows(region(page, "Version 2"), "note"),
      undo: () => cluster.tool("schema", "delete", "a b/c", 2),
    });
  },

  async "changes the compatibility, and deletes a subject"({ cluster, open, allowStatus }) {
    allowStatus(404, /v1\/subjects\/old/);
    await register(cluster, "old", orderOf(ID));
    const page = await open(cluster.url("schemas/old"));
    await press(page, "Compatibility");
    await field(dialog(page), "Compatibility").selectOption("FULL");
    await checkChange(page, cluster, {
      verb: "Change compatibility",
      leads: "Change the compatibility of old from BACKWARD to FULL.",
      look: async () => (await cluster.json("schema", "config", "old")).value,
      after: "FULL",
      undo: () => cluster.tool("schema", "config", "old", "--reset"),
    });
    await press(page, "Delete");
    await apply(page, "Delete subject");
    await field(page, "Deleted subjects").check();
    await link(page, "old").click();
    await shows(region(page, "Versions"), /Version 1\s*Deleted/);
  },

  async "a viewer sees only the subjects of the topics that it may read"({ cluster, open, allowStatus }) {
    allowStatus(403, /v1\/(subjects\/bids|schemas\/3)/);
    await cluster.tool("acl", "add", "vera", "--operation", "read", "--topic", "orders");
    const extraHTTPHeaders = { Authorization: `Basic ${Buffer.from("vera:looks").toString("base64")}` };
    const page = await open(cluster.url("schemas"), { extraHTTPHeaders });
    await becomes(() => column(table(page, "Subjects"), "Subject"), ["orders-value"]);
    await page.goto(cluster.url("schemas/bids-value"));
    await shows(page.getByRole("alert"), "User:vera lacks READ", "@schema:bids-value");
    await page.goto(cluster.url("schema-ids/3"));
    await shows(page.getByRole("alert"), "a subject that you may not see");
  },

  async "an alias does not lead past the rules"({ cluster, registry, open, allowStatus }) {
    allowStatus(400, /v1\/subjects\/orders-key/);
    const body = JSON.stringify({ alias: "bids-value" });
    const headers = { "Content-Type": "application/json" };
    assert((await fetch(`http://${registry}/config/orders-key`, { method: "PUT", headers, body })).ok);
    const page = await open(cluster.url("schemas/orders-key"));
    await shows(page.getByRole("alert"), "is an alias");
  },
};
