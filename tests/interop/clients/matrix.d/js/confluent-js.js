// The scenario with the promisified API of @confluentinc/kafka-javascript, which wraps librdkafka. It has no calls for configs.
const { KafkaJS } = require('@confluentinc/kafka-javascript');
const { BROKERS, GROUP, PARTITIONS, TOPIC, TRANSACTION_TOPIC, range, run, until } = require('./scenario');

const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: BROKERS, logLevel: KafkaJS.logLevel.ERROR } });
const admin = kafka.admin();

async function subscriber(topic, kafkaJS, librdkafka = {}) {
  const consumer = kafka.consumer({ kafkaJS: { fromBeginning: true, ...kafkaJS }, ...librdkafka });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic] });
  return consumer;
}

run({
  admin,
  codecs: ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
  sendsOffsets: false,

  async partitionCount() {
    const count = async () => (await admin.fetchTopicMetadata({ topics: [TOPIC] }))[0]?.partitions.length;
    await until('the topic is in the metadata', count);
    return count();
  },

  async produce(codec, batches) {
    const producer = kafka.producer({ kafkaJS: { idempotent: true }, 'compression.type': codec, 'linger.ms': 5 });
    await producer.connect();
    for (const messages of batches) {
      await producer.send({ topic: TOPIC, messages });
    }
    await producer.disconnect();
  },

  async newMember() {
    const consumer = await subscriber(TOPIC, { groupId: GROUP, autoCommit: true }, { 'heartbeat.interval.ms': 500 });
    return { consumer, assignedPartitions: () => consumer.assignment().length };
  },

  async readFrom(offset, eachMessage) {
    const consumer = await subscriber(TOPIC, { groupId: `${GROUP}-seek`, autoCommit: false });
    await consumer.run({ eachMessage });
    await until('the partitions are assigned', () => consumer.assignment().length === PARTITIONS);
    consumer.seek({ topic: TOPIC, partition: 0, offset: String(offset) });
    return consumer;
  },

  async committedOffsets(groupId) {
    const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [{ topic: TOPIC, partitions: range(0, PARTITIONS) }] });
    return partitions;
  },

  newTransactionalProducer() {
    return kafka.producer({ kafkaJS: { transactionalId: `${TRANSACTION_TOPIC}-id` } });
  },

  newTransactionReader(isolationLevel) {
    return subscriber(TRANSACTION_TOPIC, { groupId: `${GROUP}-${isolationLevel}` }, { 'isolation.level': isolationLevel });
  },
});
