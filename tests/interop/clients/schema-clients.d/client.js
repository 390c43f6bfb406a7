// The client of schema-clients with kafkajs and its registry client.
const { Kafka, logLevel } = require('kafkajs');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');

const [bootstrap, host, verb] = process.argv.slice(2);
const number = Number(process.argv[5]);
const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING, retry: { retries: 10 } });
const registry = new SchemaRegistry({ host });

const schemas = {
  'kafkajs-avro': { type: 'AVRO', schema: JSON.stringify({
    type: 'record', namespace: 'shop', name: 'Order',
    fields: [{ name: 'id', type: number === 3 ? 'string' : 'int' }, ...(number > 1 ? [{ name: 'note', type: 'string', default: '' }] : [])],
  }) },
  'kafkajs-json': { type: 'JSON', schema: JSON.stringify({
    type: 'object', additionalProperties: false,
    properties: { id: { type: number === 3 ? 'string' : 'integer' }, ...(number > 1 && { note: { type: 'string' } }) },
  }) },
  'kafkajs-protobuf': { type: 'PROTOBUF', schema: `syntax = "proto3"; package shop;
    message Order { ${number === 3 ? 'string' : 'int32'} id = 1; State state = 2; ${number > 1 ? 'string note = 3;' : ''} }
    enum State { NEW = 0; }` },
};

async function write() {
  const producer = kafka.producer(), errors = {};
  await producer.connect();
  for (const [topic, schema] of Object.entries(schemas)) {
    try {
      const { id } = await registry.register(schema, { subject: `${topic}-value` });
      const value = await registry.encode(id, number > 1 ? { id: number, note: 'new' } : { id: number });
      await producer.send({ topic, messages: [{ value }] });
      errors[topic] = null;
    } catch (error) {
      errors[topic] = error.message;
    }
  }
  await producer.disconnect();
  return errors;
}

async function read() {
  const consumer = kafka.consumer({ groupId: `${process.pid}-${Date.now()}`, maxWaitTimeInMs: 200 });
  const topics = Object.keys(schemas), records = Object.fromEntries(topics.map((topic) => [topic, []]));
  await consumer.connect();
  await consumer.subscribe({ topics, fromBeginning: true });
  await new Promise((done, failed) => consumer.run({
    eachMessage: async ({ topic, message }) => {
      records[topic].push(await registry.decode(message.value).catch(failed));
      if (topics.every((one) => records[one].length >= number)) done();
    },
  }).catch(failed));
  await consumer.disconnect();
  return records;
}

(verb === 'write' ? write() : read()).then((result) => console.log(JSON.stringify(result)));
