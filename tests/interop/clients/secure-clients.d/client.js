// A client of ../secure-clients, with kafkajs.
const fs = require('fs');
const readline = require('readline');
const { Kafka, logLevel } = require('kafkajs');

const [verb, bootstrap, topic] = process.argv.slice(2);
const { LOGIN_CA, LOGIN_MECHANISM, LOGIN_USER, LOGIN_PASSWORD } = process.env;
const kafka = new Kafka({
  brokers: [bootstrap],
  logLevel: logLevel.ERROR,
  reauthenticationThreshold: 1000, // by default it renews a session of under ten seconds before each request, which brokers refuse
  ssl: { ca: [fs.readFileSync(LOGIN_CA)] },
  sasl: { mechanism: LOGIN_MECHANISM.toLowerCase(), username: LOGIN_USER, password: LOGIN_PASSWORD },
});

async function produce() {
  const producer = kafka.producer();
  await producer.connect();
  for await (const value of readline.createInterface({ input: process.stdin })) await producer.send({ topic, messages: [{ value }] });
  await producer.disconnect();
}

async function consume() {
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => console.log(message.value.toString()) });
}

({ produce, consume })[verb]();
