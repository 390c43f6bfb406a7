import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Has a broker lead all partitions of a topic, of which it has replicas: it becomes the preferred one and is elected.
 *
 *   Lead BOOTSTRAP TOPIC BROKER
 */
public class Lead {
    public static void main(String[] args) throws Exception {
        int broker = Integer.parseInt(args[2]);
        Ledger.bootstrap = args[0];
        try (Admin admin = Admin.create(Ledger.properties())) {
            Map<TopicPartition, Optional<NewPartitionReassignment>> order = new HashMap<>();
            for (TopicPartitionInfo info : admin.describeTopics(List.of(args[1])).allTopicNames().get().get(args[1]).partitions()) {
                List<Integer> replicas = new ArrayList<>(List.of(broker));
                info.replicas().forEach(node -> { if (node.id() != broker) replicas.add(node.id()); });
                order.put(new TopicPartition(args[1], info.partition()), Optional.of(new NewPartitionReassignment(replicas)));
            }
            admin.alterPartitionReassignments(order).all().get();
            for (Optional<Throwable> failure : admin.electLeaders(ElectionType.PREFERRED, order.keySet()).partitions().get().values())
                if (failure.isPresent()) throw new IllegalStateException(failure.get());
        }
    }
}
