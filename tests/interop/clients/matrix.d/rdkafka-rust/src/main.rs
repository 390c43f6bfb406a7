//! rdkafka-rust BOOTSTRAP PREFIX REPLICATION_FACTOR: the scenario of the matrix with the crate rdkafka, which wraps librdkafka.
mod checks;
mod records;

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use rdkafka::admin::{AdminClient, AdminOptions, AlterConfig, NewTopic, ResourceSpecifier, TopicReplication};
use rdkafka::client::DefaultClientContext;
use rdkafka::config::ClientConfig;
use rdkafka::consumer::{BaseConsumer, CommitMode, Consumer};
use rdkafka::message::Message;
use rdkafka::producer::{BaseProducer, BaseRecord, DeliveryResult, Producer, ProducerContext, ThreadedProducer};
use rdkafka::{ClientContext, Offset, TopicPartitionList};

use checks::{step, until};
use records::{Seen, CODECS, EXTRA};

const RECORDS_PER_CODEC: usize = 10_000;
const PARTITIONS: i32 = 4;
const TRANSACTION_PARTITIONS: i32 = 2;
const ONE_DAY: &str = "86400000";
const TWO_DAYS: &str = "172800000";
const TIMEOUT: Duration = Duration::from_secs(20);
/// A topic is taken to be read to its end when no record has come for this long.
const QUIET: Duration = Duration::from_secs(3);

/// The acknowledged partitions and offsets, in the order of their arrival.
#[derive(Default, Clone)]
struct Acks(Arc<Mutex<Vec<(i32, i64)>>>);

impl ClientContext for Acks {}

impl ProducerContext for Acks {
    type DeliveryOpaque = ();

    fn delivery(&self, result: &DeliveryResult<'_>, _: ()) {
        let message = result.as_ref().expect("delivery");
        self.0.lock().unwrap().push((message.partition(), message.offset()));
    }
}

/// The first `count` partitions of the topic, all with this offset.
fn partitions(topic: &str, count: i32, offset: Offset) -> TopicPartitionList {
    let mut list = TopicPartitionList::new();
    for partition in 0..count {
        list.add_partition_offset(topic, partition, offset).unwrap();
    }
    list
}

struct Scenario {
    bootstrap: String,
    topic: String,
    transaction_topic: String,
    group: String,
    replication_factor: i32,
    runtime: tokio::runtime::Runtime,
}

impl Scenario {
    fn settings(&self) -> ClientConfig {
        let mut settings = ClientConfig::new();
        settings.set("bootstrap.servers", &self.bootstrap);
        settings
    }

    fn consumer_settings(&self) -> ClientConfig {
        let mut settings = self.settings();
        settings.set("group.id", &self.group);
        settings.set("auto.offset.reset", "earliest");
        settings.set("enable.auto.commit", "false");
        settings.set("heartbeat.interval.ms", "500");
        settings
    }

    fn consumer(&self) -> BaseConsumer {
        self.consumer_settings().create().unwrap()
    }

    fn join(&self) -> BaseConsumer {
        let member = self.consumer();
        member.subscribe(&[&self.topic]).unwrap();
        member
    }

    fn admin(&self) -> AdminClient<DefaultClientContext> {
        self.settings().create().unwrap()
    }

    fn create_topic(&self) {
        let replication = || TopicReplication::Fixed(self.replication_factor);
        let topics = [
            NewTopic::new(&self.topic, PARTITIONS, replication()).set("retention.ms", ONE_DAY),
            NewTopic::new(&self.transaction_topic, TRANSACTION_PARTITIONS, replication()),
        ];
        for result in self.runtime.block_on(self.admin().create_topics(&topics, &AdminOptions::new())).unwrap() {
            result.unwrap();
        }
        let consumer = self.consumer();
        until("the metadata has all partitions", || {
            let metadata = consumer.fetch_metadata(Some(&self.topic), TIMEOUT).unwrap();
            metadata.topics()[0].partitions().len() == PARTITIONS as usize
        });
    }

    fn produce(&self, label: &str, numbers: Range<usize>) {
        let acks = Acks::default();
        let mut settings = self.settings();
        settings.set("compression.type", if label == EXTRA { "none" } else { label });
        settings.set("enable.idempotence", "true");
        settings.set("linger.ms", "5");
        let producer: ThreadedProducer<Acks> = settings.create_with_context(acks.clone()).unwrap();
        for number in numbers.clone() {
            let key = records::key(number);
            let value = records::value(label, number);
            let record = BaseRecord::to(&self.topic)
                .key(&key)
                .payload(&value)
                .timestamp(records::timestamp(label, number))
                .headers(records::headers(label, number));
            producer.send(record).map_err(|(error, _)| error).unwrap();
        }
        producer.flush(TIMEOUT).unwrap();
        let acks = acks.0.lock().unwrap();
        assert_eq!(numbers.len(), acks.len(), "acknowledgements");
        let mut last_offsets = HashMap::new();
        for (partition, offset) in acks.iter() {
            let last = last_offsets.insert(partition, offset);
            assert!(last.is_none_or(|last| last < offset), "the offsets of partition {partition} do not rise");
        }
    }

    fn consume_group(&self) {
        let produced = CODECS.len() * RECORDS_PER_CODEC;
        let mut seen = Seen::default();
        let first = self.join();
        seen.read_at_least(1000, &first);
        first.commit_consumer_state(CommitMode::Sync).unwrap();
        let second = self.join();
        until("two members share the partitions and read all", || {
            seen.poll(&first);
            seen.poll(&second);
            first.assignment().unwrap().count() == 2 && second.assignment().unwrap().count() == 2 && seen.count() >= produced
        });
        self.produce(EXTRA, 0..1000);
        let mut new_records = [0, 0];
        until("the members read the new records", || {
            new_records[0] += seen.poll(&first);
            new_records[1] += seen.poll(&second);
            seen.count() >= produced + 1000
        });
        first.commit_consumer_state(CommitMode::Sync).unwrap();
        second.commit_consumer_state(CommitMode::Sync).unwrap();
        assert_eq!(produced + 1000, seen.count(), "records");
        assert!(!new_records.contains(&0), "a member has read none of the new records");
    }

    fn resume(&self) {
        let numbers = 1000..1100;
        self.produce(EXTRA, numbers.clone());
        let mut seen = Seen::default();
        let member = self.join();
        seen.read_at_least(numbers.len(), &member);
        seen.poll(&member);
        member.commit_consumer_state(CommitMode::Sync).unwrap();
        let expected: HashSet<String> = numbers.map(|number| records::value(EXTRA, number)).collect();
        assert!(seen.0 == expected, "the {} records that were read are not exactly the new ones", seen.count());
    }

    fn lag(&self) {
        self.produce(EXTRA, 1100..1150);
        let consumer = self.consumer();
        let committed = consumer.committed_offsets(partitions(&self.topic, PARTITIONS, Offset::Invalid), TIMEOUT).unwrap();
        let mut lag = 0;
        for entry in committed.elements() {
            let (_, end) = consumer.fetch_watermarks(&self.topic, entry.partition(), TIMEOUT).unwrap();
            lag += end - entry.offset().to_raw().unwrap();
        }
        assert_eq!(50, lag, "lag");
    }

    fn seek_timestamp(&self) {
        let timestamp = records::timestamp("gzip", 5000);
        let consumer = self.consumer();
        let offsets = consumer.offsets_for_times(partitions(&self.topic, 1, Offset::Offset(timestamp)), TIMEOUT).unwrap();
        let offset = offsets.elements()[0].offset().to_raw().unwrap();
        consumer.assign(&partitions(&self.topic, 1, Offset::Offset(offset - 1))).unwrap();
        let next_timestamp = || consumer.poll(TIMEOUT).expect("a record").unwrap().timestamp().to_millis().unwrap();
        assert!(next_timestamp() < timestamp, "the record before the offset is not older than the time");
        assert!(next_timestamp() >= timestamp, "the record at the offset is older than the time");
    }

    fn transaction(&self) {
        let producer: BaseProducer = self.settings().set("transactional.id", format!("{}-id", self.transaction_topic)).create().unwrap();
        producer.init_transactions(TIMEOUT).unwrap();
        for word in ["commit", "abort", "again"] {
            producer.begin_transaction().unwrap();
            for number in 0..100 {
                let value = format!("{word}{number}");
                let record = BaseRecord::to(&self.transaction_topic).partition(number % TRANSACTION_PARTITIONS).key("k").payload(&value);
                producer.send(record).map_err(|(error, _)| error).unwrap();
            }
            producer.flush(TIMEOUT).unwrap();
            if word == "abort" {
                producer.abort_transaction(TIMEOUT).unwrap();
            } else {
                producer.commit_transaction(TIMEOUT).unwrap();
            }
        }
        let committed = self.read_transactions("read_committed");
        assert_eq!(200, committed.len(), "committed records");
        assert!(!committed.iter().any(|value| value.starts_with("abort")), "aborted records are read");
        assert_eq!(300, self.read_transactions("read_uncommitted").len(), "records");
    }

    fn read_transactions(&self, isolation_level: &str) -> Vec<String> {
        let consumer: BaseConsumer = self.consumer_settings().set("isolation.level", isolation_level).create().unwrap();
        consumer.assign(&partitions(&self.transaction_topic, TRANSACTION_PARTITIONS, Offset::Beginning)).unwrap();
        let mut values = vec![];
        while let Some(message) = consumer.poll(QUIET) {
            values.push(records::text(message.unwrap().payload()).to_string());
        }
        values
    }

    fn topic_config(&self, name: &str) -> String {
        let resources = [ResourceSpecifier::Topic(&self.topic)];
        let results = self.runtime.block_on(self.admin().describe_configs(&resources, &AdminOptions::new())).unwrap();
        results[0].as_ref().unwrap().get(name).unwrap().value.clone().unwrap()
    }

    fn config(&self) {
        assert_eq!(ONE_DAY, self.topic_config("retention.ms"), "retention.ms as created");
        let kept = self.topic_config("remote.storage.enable");
        let topic = ResourceSpecifier::Topic(&self.topic);
        let change = AlterConfig::new(topic).set("retention.ms", TWO_DAYS).set("remote.storage.enable", &kept);
        for result in self.runtime.block_on(self.admin().alter_configs(&[change], &AdminOptions::new())).unwrap() {
            result.unwrap();
        }
        until("retention.ms is altered", || self.topic_config("retention.ms") == TWO_DAYS);
    }

    fn delete_topic(&self) {
        let topics = [self.topic.as_str(), self.transaction_topic.as_str()];
        for result in self.runtime.block_on(self.admin().delete_topics(&topics, &AdminOptions::new())).unwrap() {
            result.unwrap();
        }
        let consumer = self.consumer();
        until("the topics are gone", || {
            let metadata = consumer.fetch_metadata(None, TIMEOUT).unwrap();
            !metadata.topics().iter().any(|topic| topics.contains(&topic.name()))
        });
    }
}

fn main() {
    let arguments: Vec<String> = std::env::args().collect();
    let prefix = &arguments[2];
    let scenario = Scenario {
        bootstrap: arguments[1].clone(),
        topic: format!("{prefix}-main"),
        transaction_topic: format!("{prefix}-txn"),
        group: format!("{prefix}-group"),
        replication_factor: arguments[3].parse().unwrap(),
        runtime: tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap(),
    };
    step("create-topic", || scenario.create_topic());
    for codec in CODECS {
        step(&format!("produce-{codec}"), || scenario.produce(codec, 0..RECORDS_PER_CODEC));
    }
    step("consume-group", || scenario.consume_group());
    step("resume", || scenario.resume());
    step("lag", || scenario.lag());
    step("seek-timestamp", || scenario.seek_timestamp());
    step("transaction", || scenario.transaction());
    step("config", || scenario.config());
    step("delete-topic", || scenario.delete_topic());
}
