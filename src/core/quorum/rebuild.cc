#include "tributary/quorum/rebuild.h"

#include <fmt/format.h>

#include "log_proof.h"
#include "metadata_store.h"
#include "quorum_state.h"

namespace tributary::quorum {

Result<Remains> read_remains(const MetadataStoreOptions& options, const Uuid& directory_id,
                             Listener& listener) {
  LogProof proof(*options.fs, options.log_dir, directory_id);
  TRIBUTARY_TRY(proof.read());
  MetadataStore store(options, listener);
  TRIBUTARY_TRY(store.open());
  TRIBUTARY_TRY(store.deliver_up_to(store.log().end_offset()));
  proof.check(store.end());
  const QuorumState state = read_quorum_state(*options.fs, store.directory()).value_or(QuorumState{});
  return Remains{store.end(), std::max({state.epoch, store.end().epoch, proof.last_epoch()}),
                 store.voters.voters.value_or(std::vector<Voter>{}), proof.describe_loss(store.end().offset)};
}

// The next start drops the old log, because it ends before the snapshot.
Status rebuild_quorum(const MetadataStoreOptions& options, const Remains& remains, const Voter& self,
                      const SnapshotSource& content) {
  if (raw(remains.last_epoch) > INT32_MAX - 2 * kRebuildEpochJump)
    return fail(Errc::kUnsupported, "the quorum has been rebuilt too often: its epochs are used up");
  const OffsetAndEpoch end{remains.end.offset + kRebuildOffsetJump,
                           LeaderEpoch{raw(remains.last_epoch) + kRebuildEpochJump}};
  const std::string directory = fmt::format("{}/{}", options.log_dir, kMetadataDirectory);
  const VoterSet voters{1, std::vector{self}};
  const auto written =
      write_snapshot_file(*options.fs, directory, {end, options.now, options.now, voters}, content);
  return written ? Status{} : tl::unexpected<Error>(written.error());
}

}  // namespace tributary::quorum
