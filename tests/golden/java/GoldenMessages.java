import org.apache.kafka.common.message.*;
import org.apache.kafka.common.metadata.MetadataRecordType;

/** Prints a vector of every message, version and variant that tests/unit/wire/golden_test.cc checks. */
public final class GoldenMessages {
  public static void main(String[] args) throws Exception {
    for (ApiMessageType api : ApiMessageType.values()) {
      if (api.highestSupportedVersion(true) < 0) continue;
      MessageVectors.print(api.name + "Request", api::newRequest);
      MessageVectors.print(api.name + "Response", api::newResponse);
    }
    MessageVectors.print("RequestHeader", RequestHeaderData::new);
    MessageVectors.print("ResponseHeader", ResponseHeaderData::new);
    for (MetadataRecordType type : MetadataRecordType.values()) {
      MessageVectors.print(type.newMetadataRecord().getClass().getSimpleName(), type::newMetadataRecord);
    }
    MessageVectors.print("LeaderChangeMessage", LeaderChangeMessage::new);
    MessageVectors.print("SnapshotHeaderRecord", SnapshotHeaderRecord::new);
    MessageVectors.print("SnapshotFooterRecord", SnapshotFooterRecord::new);
    MessageVectors.print("KRaftVersionRecord", KRaftVersionRecord::new);
    MessageVectors.print("VotersRecord", VotersRecord::new);
    MessageVectors.print("EndTxnMarker", EndTxnMarker::new);
  }
}
