// The scenario of the matrix for a library with the API of kafkajs. The arguments are BOOTSTRAP PREFIX REPLICATION_FACTOR.
//
// A `library` is an object with what differs between them:
//
//   admin                                  an admin client
//   codecs                                 the names of its codecs
//   partitionCount()                       of TOPIC, which has just been created
//   produce(codec, batches)                sends lists of records to TOPIC
//   newMember()                            {consumer, assignedPartitions()} for GROUP; it commits when it disconnects
//   readFrom(offset, onMessage)            starts a consumer that reads partition 0 of TOPIC from there, and returns it
//   committedOffsets(groupId)              [{partition, offset}] for TOPIC
//   newTransactionalProducer()
//   newTransactionReader(isolationLevel)   a consumer that subscribes to TRANSACTION_TOPIC, from its beginning
//   sendsOffsets                           whether its transactions also commit offsets
//   retention(), setRetention(value)       of TOPIC; optional
const assert = require('node:assert/strict');
const { setTimeout: sleep } = require('node:timers/promises');

const [bootstrap, prefix, replicationFactor] = process.argv.slice(2);
const BROKERS = bootstrap.split(',');
const TOPIC = `${prefix}-main`;
const TRANSACTION_TOPIC = `${prefix}-txn`;
const GROUP = `${prefix}-group`;
const PARTITIONS = 4;
const RECORDS_PER_CODEC = 10_000;
const LABELS = ['none', 'gzip', 'snappy', 'lz4', 'zstd', 'extra'];
const FIRST_TIMESTAMP = Date.now() - 3 * 3_600_000;
const ONE_DAY = '86400000';
const TWO_DAYS = '172800000';
const PATIENCE_SECONDS = 60;
const SURPLUS_MS = 500; // how long a consumer goes on, to notice records that it should not get

async function until(what, done) {
  const deadline = Date.now() + PATIENCE_SECONDS * 1000;
  while (!(await done())) {
    assert.ok(Date.now() < deadline, `not within ${PATIENCE_SECONDS} s: ${what}`);
    await sleep(50);
  }
}

/** Prints the result. The steps after a failed one may still pass. */
async function step(name, body) {
  try {
    await body();
    console.log(`PASS ${name}`);
  } catch (error) {
    console.log(`FAIL ${name} ${String(error).replaceAll('\n', ' ')}`);
    console.error(error);
  }
}

function range(from, to) {
  return Array.from({ length: to - from }, (_, index) => from + index);
}

function makeRecord(label, number) {
  return {
    key: `key-${number % 997}`,
    value: `${label}:${number}:${'x'.repeat(80)}`,
    timestamp: String(FIRST_TIMESTAMP + LABELS.indexOf(label) * 20_000 + number),
    headers: { label, i: String(number) },
  };
}

/** Checks the content of a message, and returns its `label:number`. */
function identify({ key, value, timestamp, headers }) {
  const [label, number] = String(value).split(':');
  const record = { key: String(key), value: String(value), timestamp, headers: { label: String(headers.label), i: String(headers.i) } };
  assert.deepEqual(record, makeRecord(label, Number(number)));
  return `${label}:${number}`;
}

/** The members of GROUP, and the distinct records that they have read. */
class Group {
  members = [];
  seen = new Set();
  errors = [];

  /** Calls `body` with a new group, whose members leave afterwards. */
  static async during(body) {
    const group = new Group();
    try {
      await body(group);
    } finally {
      for (const { consumer } of group.members) {
        await consumer.disconnect();
      }
    }
    assert.ifError(group.errors[0]);
    return group;
  }

  async join(library) {
    const member = { ...(await library.newMember()), records: 0 };
    this.members.push(member);
    await member.consumer.run({ eachMessage: async ({ message }) => this.receive(member, message) });
  }

  /** The library would swallow an exception, and deliver the message again. */
  receive(member, message) {
    try {
      this.seen.add(identify(message));
      member.records++;
    } catch (error) {
      this.errors.push(error);
    }
  }

  async readAtLeast(count) {
    await until(`the group reads ${count} records`, () => {
      assert.ifError(this.errors[0]);
      return this.seen.size >= count;
    });
  }
}

async function createTopic(library) {
  const replicas = { replicationFactor: Number(replicationFactor) };
  await library.admin.createTopics({
    topics: [
      { topic: TOPIC, numPartitions: PARTITIONS, ...replicas, configEntries: [{ name: 'retention.ms', value: ONE_DAY }] },
      { topic: TRANSACTION_TOPIC, numPartitions: 2, ...replicas },
    ],
  });
  assert.equal(await library.partitionCount(), PARTITIONS);
}

async function produce(library, label, from, to) {
  const batches = [];
  for (let first = from; first < to; first += 500) {
    batches.push(range(first, Math.min(first + 500, to)).map((number) => makeRecord(label, number)));
  }
  await library.produce(label === 'extra' ? 'none' : label, batches);
}

async function consumeGroup(library) {
  const produced = library.codecs.length * RECORDS_PER_CODEC;
  const { seen, members } = await Group.during(async (group) => {
    await group.join(library);
    await group.readAtLeast(1000);
    await group.join(library);
    await until('two members share the partitions', () => group.members.every((member) => member.assignedPartitions() === 2));
    await group.readAtLeast(produced);
    for (const member of group.members) {
      member.records = 0;
    }
    await produce(library, 'extra', 0, 1000);
    await group.readAtLeast(produced + 1000);
  });
  assert.equal(seen.size, produced + 1000);
  assert.ok(members.every((member) => member.records > 0), 'a member has read none of the new records');
}

async function resume(library) {
  await produce(library, 'extra', 1000, 1100);
  const { seen } = await Group.during(async (group) => {
    await group.join(library);
    await group.readAtLeast(100);
    await sleep(SURPLUS_MS);
  });
  assert.deepEqual(seen, new Set(range(1000, 1100).map((number) => `extra:${number}`)));
}

function offsetOf(partition, offsets) {
  return Number(offsets.find((entry) => entry.partition === partition).offset);
}

async function lag(library) {
  await produce(library, 'extra', 1100, 1150);
  const ends = await library.admin.fetchTopicOffsets(TOPIC);
  const committed = await library.committedOffsets(GROUP);
  const total = ends.reduce((sum, end) => sum + Number(end.high) - offsetOf(end.partition, committed), 0);
  assert.equal(total, 50);
}

async function seekTimestamp(library) {
  const timestamp = Number(makeRecord('gzip', 5000).timestamp);
  const offset = offsetOf(0, await library.admin.fetchTopicOffsetsByTimestamp(TOPIC, timestamp));
  const messages = [];
  const consumer = await library.readFrom(offset - 1, async ({ partition, message }) => {
    // The consumer may deliver earlier records before its seek takes effect.
    if (partition === 0 && Number(message.offset) >= offset - 1) {
      messages.push(message);
    }
  });
  await until('two records are read', () => messages.length >= 2);
  await consumer.disconnect();
  const [before, found] = messages;
  assert.equal(Number(found.offset), offset);
  assert.ok(Number(before.timestamp) < timestamp, 'the record before the offset is not older than the time');
  assert.ok(Number(found.timestamp) >= timestamp, 'the record at the offset is older than the time');
}

async function readTransactions(library, isolationLevel, count) {
  const values = [];
  const consumer = await library.newTransactionReader(isolationLevel);
  await consumer.run({ eachMessage: async ({ message }) => values.push(String(message.value)) });
  await until(`${count} records are read with ${isolationLevel}`, () => values.length >= count);
  await sleep(SURPLUS_MS);
  await consumer.disconnect();
  assert.equal(values.length, count);
  return values;
}

async function transaction(library) {
  const consumerGroupId = `${GROUP}-txn`;
  const producer = library.newTransactionalProducer();
  await producer.connect();
  for (const word of ['commit', 'abort', 'again']) {
    const aborts = word === 'abort';
    const open = await producer.transaction();
    const messages = range(0, 100).map((number) => ({ key: 'k', value: word + number, partition: number % 2 }));
    await open.send({ topic: TRANSACTION_TOPIC, messages });
    if (library.sendsOffsets) {
      await open.sendOffsets({ consumerGroupId, topics: [{ topic: TOPIC, partitions: [{ partition: 0, offset: aborts ? '99' : '7' }] }] });
    }
    await (aborts ? open.abort() : open.commit());
  }
  await producer.disconnect();
  const committed = await readTransactions(library, 'read_committed', 200);
  assert.ok(!committed.some((value) => value.startsWith('abort')), 'aborted records are read');
  await readTransactions(library, 'read_uncommitted', 300);
  if (library.sendsOffsets) {
    assert.equal(offsetOf(0, await library.committedOffsets(consumerGroupId)), 7);
  }
}

async function config(library) {
  assert.equal(await library.retention(), ONE_DAY);
  await library.setRetention(TWO_DAYS);
  await until('retention.ms is altered', async () => (await library.retention()) === TWO_DAYS);
}

async function deleteTopic({ admin }) {
  const topics = [TOPIC, TRANSACTION_TOPIC];
  await admin.deleteTopics({ topics });
  await until('the topics are gone', async () => !(await admin.listTopics()).some((name) => topics.includes(name)));
}

async function run(library) {
  await library.admin.connect();
  await step('create-topic', () => createTopic(library));
  for (const codec of library.codecs) {
    await step(`produce-${codec}`, () => produce(library, codec, 0, RECORDS_PER_CODEC));
  }
  await step('consume-group', () => consumeGroup(library));
  await step('resume', () => resume(library));
  await step('lag', () => lag(library));
  await step('seek-timestamp', () => seekTimestamp(library));
  await step('transaction', () => transaction(library));
  if (library.retention) {
    await step('config', () => config(library));
  }
  await step('delete-topic', () => deleteTopic(library));
  await library.admin.disconnect();
  process.exit(0); // a failed step may have left a client connected
}

module.exports = { BROKERS, GROUP, PARTITIONS, TOPIC, TRANSACTION_TOPIC, range, run, until };
