// What `topic erase`, `platform erase` and the commands that show erasures have in common.
#pragma once
#include "common/commands.h"
#include "tributary/ops/erasures.h"

namespace tributary::cli {

struct EraseOptions : ops::ErasureChoice {
  std::vector<std::string> topics;
  bool dry_run = false, force = false;
  std::string wait = "10m";
};
void add_erase_options(CLI::App& command, Session& session, EraseOptions& options);
// Searches, shows what it has found, asks, and waits for the proof.
Status erase_records(Session& session, std::vector<ops::ErasureSite>& sites, const EraseOptions& options);

void print_erasure_proof(Output& out, const ops::ErasureProof& proof, const ops::ErasureOptions& options);

}  // namespace tributary::cli
