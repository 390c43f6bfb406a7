import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Scenario BOOTSTRAP PREFIX REPLICATION_FACTOR [GROUP_PROTOCOL]: the scenario of the matrix with kafka-clients 2.1 or newer. */
public final class Scenario {
  private static final int RECORDS_PER_CODEC = 10_000;
  private static final int PARTITIONS = 4;
  private static final int TRANSACTION_PARTITIONS = 2;
  private static final String ONE_DAY = "86400000";
  private static final String TWO_DAYS = "172800000";
  private static final Duration POLL = Duration.ofMillis(100);

  private final Clients clients;
  private final AdminClient admin;
  private final String topic;
  private final String transactionTopic;
  private final String group;

  private Scenario(Clients clients, String prefix) {
    this.clients = clients;
    admin = clients.admin();
    topic = prefix + "-main";
    transactionTopic = prefix + "-txn";
    group = prefix + "-group";
  }

  public static void main(String[] arguments) {
    Clients clients = new Clients(arguments[0], arguments.length > 3 ? arguments[3] : "classic");
    Scenario scenario = new Scenario(clients, arguments[1]);
    Checks.step("create-topic", () -> scenario.createTopics(Short.parseShort(arguments[2])));
    for (String codec : Records.CODECS) {
      Checks.step("produce-" + codec, () -> scenario.produce(codec, 0, RECORDS_PER_CODEC));
    }
    Checks.step("consume-group", scenario::consumeGroup);
    Checks.step("resume", scenario::resume);
    Checks.step("lag", scenario::lag);
    Checks.step("seek-timestamp", scenario::seekTimestamp);
    Checks.step("transaction", scenario::transaction);
    Checks.step("config", scenario::config);
    Checks.step("delete-topic", scenario::deleteTopics);
    scenario.admin.close();
  }

  private void createTopics(short replicationFactor) throws Exception {
    NewTopic main = new NewTopic(topic, PARTITIONS, replicationFactor).configs(Map.of("retention.ms", ONE_DAY));
    admin.createTopics(List.of(main, new NewTopic(transactionTopic, TRANSACTION_PARTITIONS, replicationFactor))).all().get();
    try (var producer = clients.producer(Map.of())) {
      Checks.equal(PARTITIONS, producer.partitionsFor(topic).size(), "partitions");
    }
  }

  private void produce(String label, int from, int to) throws Exception {
    String codec = label.equals(Records.EXTRA) ? "none" : label;
    List<Future<RecordMetadata>> acks = new ArrayList<>();
    var settings = Map.of("compression.type", codec, "enable.idempotence", "true", "acks", "all", "linger.ms", "5");
    try (var producer = clients.producer(settings)) {
      for (int number = from; number < to; number++) {
        acks.add(producer.send(Records.make(topic, label, number)));
      }
    }
    Map<Integer, Long> lastOffsets = new HashMap<>();
    for (Future<RecordMetadata> future : acks) {
      RecordMetadata ack = future.get();
      Checks.expect(ack.offset() > lastOffsets.getOrDefault(ack.partition(), -1L), "the offsets of each partition rise");
      lastOffsets.put(ack.partition(), ack.offset());
    }
  }

  private KafkaConsumer<String, String> join() {
    var member = clients.consumer(Map.of("group.id", group));
    member.subscribe(List.of(topic));
    return member;
  }

  private void consumeGroup() throws Exception {
    int produced = Records.CODECS.size() * RECORDS_PER_CODEC;
    Records.Seen seen = new Records.Seen();
    int[] newRecords = {0, 0};
    try (var first = join()) {
      readAtLeast(1000, first, seen);
      first.commitSync();
      try (var second = join()) {
        Checks.until("two members share the partitions and read all", () -> {
          seen.add(first.poll(POLL));
          seen.add(second.poll(POLL));
          return first.assignment().size() == 2 && second.assignment().size() == 2 && seen.size() >= produced;
        });
        produce(Records.EXTRA, 0, 1000);
        Checks.until("the members read the new records", () -> {
          newRecords[0] += seen.add(first.poll(POLL));
          newRecords[1] += seen.add(second.poll(POLL));
          return seen.size() >= produced + 1000;
        });
        first.commitSync();
        second.commitSync();
      }
    }
    Checks.equal(produced + 1000, seen.size(), "records");
    Checks.expect(newRecords[0] > 0 && newRecords[1] > 0, "both members read new records");
  }

  private static void readAtLeast(int count, KafkaConsumer<String, String> member, Records.Seen seen) throws Exception {
    Checks.until("a member reads " + count + " records", () -> {
      seen.add(member.poll(POLL));
      return seen.size() >= count;
    });
  }

  private void resume() throws Exception {
    produce(Records.EXTRA, 1000, 1100);
    Records.Seen seen = new Records.Seen();
    try (var member = join()) {
      readAtLeast(100, member, seen);
      seen.add(member.poll(Duration.ofMillis(500)));
      member.commitSync();
    }
    Checks.equal(100, seen.size(), "records after the committed offsets");
    Checks.expect(IntStream.range(1000, 1100).allMatch(number -> seen.has(Records.EXTRA, number)), "the new records are read");
  }

  private void lag() throws Exception {
    produce(Records.EXTRA, 1100, 1150);
    Map<TopicPartition, OffsetAndMetadata> committed = committedOffsets(group);
    long lag = 0;
    try (var consumer = clients.consumer(Map.of())) {
      for (var end : consumer.endOffsets(partitions(topic, PARTITIONS)).entrySet()) {
        lag += end.getValue() - committed.get(end.getKey()).offset();
      }
    }
    Checks.equal(50L, lag, "lag");
  }

  private void seekTimestamp() throws Exception {
    long time = Records.timestamp("gzip", 5000);
    TopicPartition partition = new TopicPartition(topic, 0);
    try (var consumer = clients.consumer(Map.of("max.poll.records", "2"))) {
      consumer.assign(List.of(partition));
      OffsetAndTimestamp found = consumer.offsetsForTimes(Map.of(partition, time)).get(partition);
      consumer.seek(partition, found.offset() - 1);
      List<ConsumerRecord<String, String>> records = new ArrayList<>();
      Checks.until("two records are read", () -> {
        consumer.poll(POLL).forEach(records::add);
        return records.size() >= 2;
      });
      Checks.expect(records.get(0).timestamp() < time, "the record before the offset is older than the time");
      Checks.expect(records.get(1).timestamp() >= time, "the record at the offset is not older than the time");
      Checks.equal(records.get(1).timestamp(), found.timestamp(), "timestamp of the offset");
      long future = System.currentTimeMillis() + 1_000_000;
      Checks.equal(null, consumer.offsetsForTimes(Map.of(partition, future)).get(partition), "offset for a future time");
    }
  }

  private void transaction() throws Exception {
    TopicPartition source = new TopicPartition(topic, 0);
    String offsetsGroup = group + "-txn";
    try (var producer = clients.producer(Map.of("transactional.id", transactionTopic + "-id"))) {
      producer.initTransactions();
      for (String word : List.of("commit", "abort", "again")) {
        boolean aborts = word.equals("abort");
        producer.beginTransaction();
        for (int number = 0; number < 100; number++) {
          producer.send(new ProducerRecord<>(transactionTopic, number % TRANSACTION_PARTITIONS, "k", word + number));
        }
        Api.sendOffsets(producer, Map.of(source, new OffsetAndMetadata(aborts ? 99 : 7)), offsetsGroup);
        if (aborts) {
          producer.flush();
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    List<String> committed = readTransactions("read_committed");
    Checks.equal(200, committed.size(), "committed records");
    Checks.expect(committed.stream().noneMatch(value -> value.startsWith("abort")), "no aborted record is read");
    Checks.equal(300, readTransactions("read_uncommitted").size(), "records");
    Checks.equal(7L, committedOffsets(offsetsGroup).get(source).offset(), "offset committed in the transaction");
  }

  private List<String> readTransactions(String isolationLevel) throws Exception {
    List<TopicPartition> partitions = partitions(transactionTopic, TRANSACTION_PARTITIONS);
    List<String> values = new ArrayList<>();
    try (var consumer = clients.consumer(Map.of("isolation.level", isolationLevel))) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Checks.until("the topic is read to its end", () -> {
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
        return partitions.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
      });
    }
    return values;
  }

  private void config() throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Checks.equal(ONE_DAY, retention(resource), "retention.ms as created");
    Api.alter(admin, resource, "retention.ms", TWO_DAYS);
    Checks.until("retention.ms is altered", () -> retention(resource).equals(TWO_DAYS));
  }

  private void deleteTopics() throws Exception {
    List<String> topics = List.of(topic, transactionTopic);
    admin.deleteTopics(topics).all().get();
    Checks.until("the topics are gone", () -> Collections.disjoint(topics, admin.listTopics().names().get()));
  }

  private String retention(ConfigResource resource) throws Exception {
    return admin.describeConfigs(List.of(resource)).all().get().get(resource).get("retention.ms").value();
  }

  private Map<TopicPartition, OffsetAndMetadata> committedOffsets(String groupId) throws Exception {
    return admin.listConsumerGroupOffsets(groupId).partitionsToOffsetAndMetadata().get();
  }

  private static List<TopicPartition> partitions(String name, int count) {
    return IntStream.range(0, count).mapToObj(partition -> new TopicPartition(name, partition)).toList();
  }
}
