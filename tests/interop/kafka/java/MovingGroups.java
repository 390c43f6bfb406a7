import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;

/** See tests/interop/kafka/moving-groups. Arguments: BOOTSTRAP STATE-DIRECTORY. */
public final class MovingGroups {
  private static final int KAFKA = 1, OURS = 2, PARTITIONS = 12;
  private static final List<Reader> polled = new ArrayList<>();
  private static final Map<TopicPartition, Reader> owners = new HashMap<>();
  private static String bootstrap, stateDirectory;
  private static Admin admin;

  private static final class Reader implements ConsumerRebalanceListener {
    final KafkaConsumer<String, String> consumer;

    Reader(String protocol, boolean byPattern) {
      Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "group.id", "readers",
          "group.protocol", protocol, "client.rack", "east"));
      if (protocol.equals("classic")) settings.put("heartbeat.interval.ms", 300);
      consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
      if (byPattern) consumer.subscribe(new SubscriptionPattern("wor.s"), this);
      else consumer.subscribe(List.of("words"), this);
      polled.add(this);
    }

    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      for (TopicPartition partition : partitions) require(owners.put(partition, this) == null, partition + " has two owners");
    }

    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      partitions.forEach(owners::remove);
    }

    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      require(false, "a member has lost " + partitions);
    }
  }

  private static void require(boolean holds, String fault) {
    if (holds) return;
    System.out.println("FAILED: " + fault);
    Runtime.getRuntime().halt(1);
  }

  private static void await(String what, Callable<Boolean> holds) throws Exception {
    String fault = "";
    for (long end = System.currentTimeMillis() + 90_000; ; Thread.sleep(100)) {
      require(System.currentTimeMillis() < end, "waited in vain until " + what + fault);
      for (Reader reader : polled) reader.consumer.poll(Duration.ofMillis(20));
      try {
        if (holds.call()) break;
      } catch (ExecutionException e) {
        fault = ": " + e.getCause();
      }
    }
    System.out.println(what);
  }

  private static ConsumerGroupDescription readers() throws Exception {
    return admin.describeConsumerGroups(List.of("readers")).all().get().get("readers");
  }

  private static StreamsGroupDescription streams(String group) throws Exception {
    return admin.describeStreamsGroups(List.of(group)).all().get().get(group);
  }

  private static void moveTo(int broker) throws Exception {
    admin.alterPartitionReassignments(Map.of(new TopicPartition("__consumer_offsets", 0),
        Optional.of(new NewPartitionReassignment(List.of(broker))))).all().get();
    await("== " + (broker == KAFKA ? "Apache Kafka" : "Tributary") + " coordinates", () -> readers().coordinator().id() == broker);
  }

  private static void awaitReaders(GroupType type) throws Exception {
    await(polled.size() + " members share the partitions in a group of type " + type,
        () -> polled.stream().allMatch(reader -> Collections.frequency(owners.values(), reader) == PARTITIONS / polled.size())
            && readers().groupState() == GroupState.STABLE && readers().type() == type);
    for (Reader reader : polled) reader.consumer.commitSync();
  }

  /** A member that does not poll cannot revoke, so the rebalance waits for the other coordinator. */
  private static void growAcross(int broker) throws Exception {
    Reader slow = polled.remove(1);
    new Reader("consumer", true);
    await("a rebalance waits for a member",
        () -> readers().members().size() == polled.size() + 1 && readers().groupState() == GroupState.RECONCILING);
    Optional<Integer> epoch = readers().groupEpoch();
    moveTo(broker);
    polled.add(slow);
    awaitReaders(GroupType.CONSUMER);
    require(readers().groupEpoch().equals(epoch), "the move has caused a rebalance");
  }

  private static void addInstance(String group, int number) throws Exception {
    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group),
        List.of(new AlterConfigOp(new ConfigEntry("streams.num.standby.replicas", "1"), AlterConfigOp.OpType.SET)))).all().get();
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("words").groupBy((key, word) -> word).count();
    KafkaStreams instance = new KafkaStreams(builder.build(), new StreamsConfig(Map.of("bootstrap.servers", bootstrap,
        "application.id", group, "group.protocol", "streams", "state.dir", stateDirectory + number, "default.dsl.store", "in_memory",
        "application.server", "localhost:" + number, "default.key.serde", Serdes.StringSerde.class,
        "default.value.serde", Serdes.StringSerde.class)));
    instance.start();
    await(number + " instances of " + group + " have all tasks and know each other", () -> {
      int active = 0, standby = 0;
      for (StreamsGroupMemberDescription member : streams(group).members()) {
        for (var tasks : member.assignment().activeTasks()) active += tasks.partitions().size();
        for (var tasks : member.assignment().standbyTasks()) standby += tasks.partitions().size();
      }
      return active == 2 * PARTITIONS && standby == (number > 1 ? PARTITIONS : 0) && streams(group).groupState() == GroupState.STABLE
          && instance.state() == KafkaStreams.State.RUNNING && instance.metadataForAllStreamsClients().size() == number;
    });
  }

  /** The new instance must be the only reason for a new epoch. */
  private static void addInstanceAfter(int epoch, String group, int number) throws Exception {
    addInstance(group, number);
    require(streams(group).groupEpoch() == epoch + 1, "the move has caused a rebalance of " + group);
  }

  private static void run() throws Exception {
    admin.createTopics(List.of(new NewTopic("words", PARTITIONS, (short) 2))).all().get();
    new Reader("classic", false);
    awaitReaders(GroupType.CLASSIC);
    moveTo(KAFKA);
    new Reader("consumer", true);
    awaitReaders(GroupType.CONSUMER);
    addInstance("begun-there", 1);
    int epoch = streams("begun-there").groupEpoch();
    growAcross(OURS);
    addInstanceAfter(epoch, "begun-there", 2);

    while (polled.size() > 1) polled.remove(1).consumer.close();
    awaitReaders(GroupType.CLASSIC);
    new Reader("consumer", true);
    awaitReaders(GroupType.CONSUMER);
    addInstance("begun-here", 1);
    require(admin.listGroups(ListGroupsOptions.forStreamsGroups()).all().get().size() == 2, "the streams groups are not listed");
    epoch = streams("begun-here").groupEpoch();
    growAcross(KAFKA);
    addInstanceAfter(epoch, "begun-here", 2);
  }

  public static void main(String[] arguments) {
    bootstrap = arguments[0];
    stateDirectory = arguments[1];
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    try {
      run();
    } catch (Exception e) {
      e.printStackTrace();
      require(false, e.toString());
    }
    System.out.println("moving-groups: no member lost a partition, and no move caused a rebalance");
    System.exit(0);
  }
}
