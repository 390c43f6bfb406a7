import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;

/** Prints the bytes in tests/unit/txn/metadata_test.cc. It needs the jars of `tests/interop/apache-kafka jars`. */
public class TransactionRecords {
    static void print(TransactionState state, long previous, long next, TransactionVersion level, TopicPartition... partitions) {
        TxnTransitMetadata metadata = new TxnTransitMetadata(7, previous, next, (short) 3, (short) -1, 60000, state,
            new HashSet<>(List.of(partitions)), 1000, 2000, level);
        System.out.println(state + " " + HexFormat.of().formatHex(TransactionLog.valueToBytes(metadata, level)));
    }

    public static void main(String[] args) {
        System.out.println("key " + HexFormat.of().formatHex(TransactionLog.keyToBytes("pay")));
        TopicPartition[] partitions = {new TopicPartition("a", 1), new TopicPartition("b", 2)};
        print(TransactionState.EMPTY, -1, -1, TransactionVersion.TV_0);
        print(TransactionState.ONGOING, -1, -1, TransactionVersion.TV_0, partitions);
        print(TransactionState.PREPARE_COMMIT, 5, 9, TransactionVersion.TV_2, partitions);
        print(TransactionState.COMPLETE_ABORT, -1, -1, TransactionVersion.TV_2);
    }
}
