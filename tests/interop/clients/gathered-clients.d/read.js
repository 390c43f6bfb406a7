// read.js BOOTSTRAP TOPIC COUNT, with kafkajs: prints the values of all records, until there are COUNT and no more within two seconds.
const { Kafka, logLevel } = require('kafkajs');
const [bootstrap, topic, count] = process.argv.slice(2);

async function main() {
  const consumer = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.ERROR }).consumer({ groupId: `${process.pid}-${Date.now()}` });
  let left = Number(count), quiet;
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      console.log(message.value.toString());
      clearTimeout(quiet);
      if (--left <= 0) quiet = setTimeout(() => consumer.disconnect(), 2000);
    },
  });
}

main();
