// The scenario with kafkajs, which has no codecs for lz4 and zstd.
const { CompressionCodecs, CompressionTypes, ConfigResourceTypes, Kafka, logLevel } = require('kafkajs');
const { BROKERS, GROUP, TOPIC, TRANSACTION_TOPIC, run } = require('./scenario');

CompressionCodecs[CompressionTypes.Snappy] = require('kafkajs-snappy');

const COMPRESSION = { none: CompressionTypes.None, gzip: CompressionTypes.GZIP, snappy: CompressionTypes.Snappy };
const TOPIC_RESOURCE = { type: ConfigResourceTypes.TOPIC, name: TOPIC };
const kafka = new Kafka({ brokers: BROKERS, logLevel: logLevel.ERROR });
const admin = kafka.admin();

async function topicConfig(name) {
  const { resources } = await admin.describeConfigs({ resources: [TOPIC_RESOURCE] });
  return resources[0].configEntries.find((entry) => entry.configName === name).configValue;
}

async function subscriber(topic, settings) {
  const consumer = kafka.consumer(settings);
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  return consumer;
}

run({
  admin,
  codecs: Object.keys(COMPRESSION),
  sendsOffsets: true,

  async partitionCount() {
    const { topics } = await admin.fetchTopicMetadata({ topics: [TOPIC] });
    return topics[0].partitions.length;
  },

  async produce(codec, batches) {
    const producer = kafka.producer({ idempotent: true });
    await producer.connect();
    for (const messages of batches) {
      await producer.send({ topic: TOPIC, messages, compression: COMPRESSION[codec] });
    }
    await producer.disconnect();
  },

  async newMember() {
    const consumer = await subscriber(TOPIC, { groupId: GROUP, heartbeatInterval: 500, sessionTimeout: 10_000 });
    let partitions = [];
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
      partitions = payload.memberAssignment[TOPIC] ?? [];
    });
    return { consumer, assignedPartitions: () => partitions.length };
  },

  async readFrom(offset, eachMessage) {
    const consumer = await subscriber(TOPIC, { groupId: `${GROUP}-seek` });
    await consumer.run({ autoCommit: false, eachMessage });
    consumer.seek({ topic: TOPIC, partition: 0, offset: String(offset) });
    return consumer;
  },

  async committedOffsets(groupId) {
    const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [TOPIC] });
    return partitions;
  },

  newTransactionalProducer() {
    return kafka.producer({ transactionalId: `${TRANSACTION_TOPIC}-id`, maxInFlightRequests: 1, idempotent: true });
  },

  newTransactionReader(isolationLevel) {
    return subscriber(TRANSACTION_TOPIC, { groupId: `${GROUP}-${isolationLevel}`, readUncommitted: isolationLevel === 'read_uncommitted' });
  },

  retention() {
    return topicConfig('retention.ms');
  },

  async setRetention(value) {
    const kept = { name: 'remote.storage.enable', value: await topicConfig('remote.storage.enable') };
    await admin.alterConfigs({ resources: [{ ...TOPIC_RESOURCE, configEntries: [{ name: 'retention.ms', value }, kept] }] });
  },
});
