// A connection of a client whose response is sent from a file.
#include "tributary/net/connection.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <future>
#include <optional>
#include <thread>

#include "tributary/net/io_thread.h"
#include "tributary/net/shard_threads.h"

namespace tributary::net {
namespace {

constexpr size_t kPartSize = 1000;

// Answers one request with a part of `file`.
class FileServer final : public IoThread {
 public:
  FileServer(NetContext& context, std::shared_ptr<const storage::File> file)
      : IoThread(context), file_(std::move(file)) {}
  ~FileServer() override { release_connections(); }

  int lane_of(ByteView) const override { return 0; }
  void dispatch(std::shared_ptr<Connection> connection, uint64_t sequence, ByteView, const BufferPtr&,
                MemoryShare) override {
    Outgoing answer;
    answer.writer.write_int32(kPartSize);
    answer.writer.write_raw_by_reference(wire::bytes_to_add(kPartSize));
    answer.files.push_back({std::move(file_), 0});
    connection->complete(sequence, std::move(answer));
  }
  void refuse(std::shared_ptr<Connection>, uint64_t, ByteView, wire::ErrorCode) override { FAIL(); }

 private:
  std::shared_ptr<const storage::File> file_;
};

// Lies on a bad sector: who sends it waits for the disk.
class UnreadableFile : public storage::File {
 public:
  Result<size_t> read_at(uint64_t, MutableBytes, storage::ReadMode) const override {
    return fail(Errc::kIo, "bad sector");
  }
  Status write_at(uint64_t, std::span<const ByteView>) override { return {}; }
  Status truncate(uint64_t) override { return {}; }
  Status sync() override { return {}; }
  void start_writeback(uint64_t, uint64_t) override {}
  Result<uint64_t> size() const override { return kPartSize; }
  storage::Residency residency(uint64_t, uint64_t) const override { return storage::Residency::kNotCached; }
  Result<size_t> send_to(int, uint64_t, size_t) const override {
    ADD_FAILURE() << "the shard reads from the disk";
    return fail(Errc::kIo, "bad sector");
  }
};

// Sending it takes longer than the page cache would. It notes the thread that closes it.
class SlowFile final : public UnreadableFile {
 public:
  SlowFile(ManualClock& clock, std::promise<std::thread::id>& closer) : clock_(clock), closer_(closer) {}
  ~SlowFile() override { closer_.set_value(std::this_thread::get_id()); }
  storage::Residency residency(uint64_t, uint64_t) const override { return storage::Residency::kCached; }
  Result<size_t> send_to(int socket, uint64_t, size_t size) const override {
    clock_.advance_ms(20);
    return static_cast<size_t>(::send(socket, std::string(size, 'x').data(), size, 0));
  }

 private:
  ManualClock& clock_;
  std::promise<std::thread::id>& closer_;
};

class ConnectionTest : public testing::Test {
 protected:
  // Sends one request. Returns the number of bytes until the response or the connection ends.
  ssize_t ask_for(std::shared_ptr<const storage::File> file) {
    server_.emplace(context_, std::move(file));
    int ends[2];
    thread_.emplace(std::vector{&server_->loop()}, Sharing::kNever);
    if (!thread_->open() || ::socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) return -1;
    const Descriptor client(ends[1]);
    server_->adopt(Descriptor(ends[0]), {}, listener_, std::move(*context_.connection_counts.take({}, 1, 1)));
    server_->post([this] { sender_ = std::this_thread::get_id(); });
    thread_->start();
    const uint8_t request[8] = {0, 0, 0, 4};
    EXPECT_EQ(::send(client.get(), request, sizeof request, 0), 8);
    uint8_t bytes[4 + kPartSize];
    return ::recv(client.get(), bytes, sizeof bytes, MSG_WAITALL);
  }
  void TearDown() override {
    server_->post([this] { server_->loop().stop(); });
    thread_->join();
    context_.disk_pool.drop_handlers();
  }

  ManualClock clock_;
  std::promise<std::thread::id> closer_;
  NetContext context_{clock_, {}, 1 << 20, 1};
  const BoundListener listener_{};
  std::optional<FileServer> server_;
  std::optional<ShardThreads> thread_;
  std::atomic<std::thread::id> sender_;
};

TEST_F(ConnectionTest, FileThatCannotBeRead_ClosesItWithoutSending) {
  EXPECT_EQ(ask_for(std::make_shared<UnreadableFile>()), 4) << "only the length";
}

TEST_F(ConnectionTest, FileThatIsSlow_CountsAsAStallAndIsClosedByAnotherThread) {
  EXPECT_EQ(ask_for(std::make_shared<SlowFile>(clock_, closer_)), 4 + kPartSize);
  EXPECT_NE(closer_.get_future().get(), sender_);
  EXPECT_EQ(server_->net_probe().sendfile_stalls.value(), 1u);
}

}  // namespace
}  // namespace tributary::net
