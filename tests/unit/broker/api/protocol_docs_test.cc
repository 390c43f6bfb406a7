#include "tributary/broker/protocol_docs.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

namespace tributary::broker {
namespace {

TEST(ProtocolDocs, PageInTheTree_IsWhatTheTableSays) {
  std::ifstream page(TRIBUTARY_TEST_DATA "/../docs/reference/protocol.md");
  std::stringstream text;
  text << page.rdbuf();
  EXPECT_TRUE(text.str() == protocol_docs_markdown()) << "make it anew with tributaryd --print-protocol-docs";
}

// The notes below the table are not generated from it, so they can contradict it.
TEST(ProtocolDocs, Notes_DoNotCallAListedApiUnsupported) {
  const std::string page = protocol_docs_markdown();
  EXPECT_NE(page.find("| ConsumerGroupHeartbeat |"), std::string::npos);
  EXPECT_EQ(page.find("UNSUPPORTED_VERSION"), std::string::npos);
}

}  // namespace
}  // namespace tributary::broker
