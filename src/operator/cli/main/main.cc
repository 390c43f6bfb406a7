#include <csignal>

#include "tributary/base/streams.h"
#include "tributary/cli/run.h"

int main(int argc, char** argv) {
  tributary::reserve_standard_streams();
  std::signal(SIGPIPE, SIG_IGN);  // a write fails if the reader has left
  std::signal(SIGXFSZ, SIG_IGN);  // or if the file has reached its limit
  return tributary::cli::run(argc, argv);
}
