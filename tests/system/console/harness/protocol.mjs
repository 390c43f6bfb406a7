// The requests that Debian's kcat cannot make: those of share groups (KIP-932) and of client metrics (KIP-714).
// They go to the first broker of a cluster.
import assert from "node:assert/strict";
import { on } from "node:events";
import { connect } from "node:net";
import { eventually, PATIENCE_MS } from "./wait.mjs";

const join = (...parts) => Buffer.concat(parts.flat().map((part) => Buffer.from(part)));

function number(size, write, value) {
  const bytes = Buffer.alloc(size);
  bytes[write](value);
  return bytes;
}

const int8 = (value) => number(1, "writeInt8", value);
const int16 = (value) => number(2, "writeInt16BE", value);
const int32 = (value) => number(4, "writeInt32BE", value);
const int64 = (value) => number(8, "writeBigInt64BE", BigInt(value));
const varint = (value) => Buffer.from(value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)]);
const sized = (content) => join(varint(Buffer.byteLength(content) + 1), content);
const list = (...items) => join(varint(items.length + 1), items);
const struct = (...fields) => join(fields, int8(0));

/** Gives `use` a function that sends a request of a flexible version, and returns the body of its response. */
async function withConnection(cluster, clientId, use) {
  const socket = connect(cluster.port, "127.0.0.1");
  const chunks = on(socket, "data");
  async function call(key, version, ...fields) {
    const header = struct(int16(key), int16(version), int32(1), int16(Buffer.byteLength(clientId)), clientId);
    const request = join(header, struct(...fields));
    socket.write(join(int32(request.length), request));
    let frame = Buffer.alloc(0);
    while (frame.length < 4 || frame.length < 4 + frame.readInt32BE()) frame = join(frame, (await chunks.next()).value);
    return frame.subarray(9);
  }
  socket.on("end", () => socket.destroy(new Error("the broker has closed the connection")));
  try {
    await use(call);
  } finally {
    socket.destroy();
  }
}

/** In these responses, the error follows the throttle time. */
function checked(response) {
  assert.equal(response.readInt16BE(4), 0, "the error code");
  return response;
}

/** Gives `use` a member of a share group, which reads a topic with one partition from its start. */
export async function withShareMember(cluster, group, topic, use) {
  const [FETCH, ACKNOWLEDGE, RELEASE, REJECT] = [78, 79, 2, 3];
  const [{ topic_id }] = await cluster.json("topic", "describe", topic);
  const member = [sized(group), sized("member")];
  const topics = (...batches) =>
    list(struct(Buffer.from(topic_id, "base64url"), list(struct(int32(0), list(...batches)))));
  const limits = [PATIENCE_MS, 1, 1 << 20, 500, 500].map(int32);
  await cluster.tool("group", "seek", group, "--share", "--topics", topic, "--to", "start");
  await withConnection(cluster, "worker", (call) => {
    let epoch = 0;
    const acknowledge = (type) => async (first, last) =>
      checked(
        await call(
          ACKNOWLEDGE,
          1,
          ...member,
          int32(epoch++),
          topics(struct(int64(first), int64(last), list(int8(type)))),
        ),
      );
    return use({
      fetch: async () => checked(await call(FETCH, 1, ...member, int32(epoch++), ...limits, topics(), list())),
      release: acknowledge(RELEASE),
      reject: acknowledge(REJECT),
    });
  });
}

/** Lets a member of a share group fetch the records of a topic with one partition, and reject them. */
export async function rejectAll(cluster, group, topic) {
  const [{ end_offset }] = await cluster.partitions(topic);
  await withShareMember(cluster, group, topic, async ({ fetch, reject }) => {
    await fetch();
    await reject(0, end_offset - 1);
  });
}

export function subscribeToMetrics(cluster) {
  const [ALTER_CONFIGS, CLIENT_METRICS, SET] = [44, 16, 0];
  const all = struct(int8(CLIENT_METRICS), sized("all"), list(struct(sized("metrics"), int8(SET), sized("*"))));
  return withConnection(cluster, "admin", (call) => call(ALTER_CONFIGS, 1, list(all), int8(0)));
}

// The parts of OTLP's MetricsData, in Protocol Buffers.
function field(tag, ...parts) {
  const content = join(...parts);
  return join(varint((tag << 3) | 2), varint(content.length), content);
}
const attributes = (tag, values) =>
  Object.entries(values).map(([key, value]) => field(tag, field(1, key), field(2, field(1, value))));
const point = (value, labels) =>
  field(1, varint((4 << 3) | 1), number(8, "writeDoubleLE", value), attributes(7, labels));
const gauge = ([name, value, labels = {}]) => field(2, field(1, name), field(5, point(value, labels)));

/** As a new instance of a client in this group. A gauge is a name, a value, and perhaps labels. */
export function pushMetrics(cluster, clientId, group, gauges) {
  const [GET_SUBSCRIPTIONS, PUSH] = [71, 72];
  const data = field(1, field(1, attributes(1, { group_id: group })), field(2, gauges.map(gauge)));
  return eventually(() =>
    withConnection(cluster, clientId, async (call) => {
      const told = checked(await call(GET_SUBSCRIPTIONS, 0, Buffer.alloc(16)));
      assert(told.includes(list(sized("*")), 26), "the subscription has not arrived");
      const instanceAndSubscription = told.subarray(6, 26);
      checked(await call(PUSH, 0, instanceAndSubscription, int8(0), int8(0), sized(data)));
    }),
  );
}
