// All day, customers are written to a topic of the region and erased again. The topic is archived, tiered and
// exported if others are. It is also replayed, and a centre mirrors and gathers it.
#include <re2/re2.h>

#include <fstream>

#include "features/features.h"
#include "tributary/base/build_version.h"
#include "tributary/base/text.h"
#include "unit/table/table_reader.h"
#include "world/bucket.h"
#include "world/kafka.h"

namespace tributary::sim::daemon {
namespace {

constexpr size_t kMostCustomers = 12;

class Erasures final : public Workload {
 public:
  explicit Erasures(Day& day) : day_(day), cluster_id_(day.metadata(day.region).cluster_id) {
    day.insist(day.region,
               "topic create customers -p 2 -c segment.ms=15000 -c retention.ms=-1 {} {} --if-not-exists",
               day.has(Feature::kTiering) ? "-c remote.storage.enable=true -c local.retention.ms=1000" : "",
               day.has(Feature::kTables) ? "-c tributary.table=records" : "");
    if (has_platform_) copy_to_centre();
    worker_ = &os::start_thread(os::current_process(), [this] { work(); });
  }

  void stop() override {
    goes_on_ = false;
    os::join(*worker_);
  }

  void audit() override {
    // The manual asks for this after a snapshot of a disk was put back.
    for (Customer& customer : customers_) {
      const auto finish = [&] {
        day_.eventually("stalled", [&] { return erase(customer); }, kRecovery + 2 * day_.archive_interval);
      };
      finish();
      if (day_.snapshots_put_back > customer.snapshots) customer = {customer.name}, finish();
      expect_no_trace(customer);
    }
    day_.eventually(
        "lost", [this] { return check_values("a consumer", consumed("customers", day_.region)); }, kStall);
    for (const char* copy :
         has_platform_ ? std::vector{"region.customers", "all.customers"} : std::vector<const char*>())
      day_.eventually("lost", [&] { return check_values(copy, consumed(copy, *day_.centre)); });
    if (day_.has(Feature::kTables))
      day_.eventually("lost", [this] { return check_values("the table", rows()); }, kRecovery + 6 * kMinute);
    if (!day_.plan.features.has_archive()) return;
    await_archive(day_, {"customers"});
    day_.insist(day_.region, "restore customers --into customers.restored --wait");
    day_.eventually(
        "lost", [this] { return check_values("a restore", consumed("customers.restored", day_.region)); });
  }

 private:
  struct Customer {
    std::string name;
    std::string erasure = {};
    bool is_proved = false;
    int snapshots = 0;  // that had been put back when the erasure began
  };

  void copy_to_centre() const {
    day_.insist(*day_.centre, "topic create all.customers -p 2 -c retention.ms=-1 --if-not-exists");
    day_.create_link(
        "region",
        {{{"name", "whole"}, {"topics", "customers"}, {"into", "{link}.{topic}"}},
         {{"name", "all"}, {"topics", "customers"}, {"mode", "gather"}, {"into", "all.customers"}}});
  }

  // Brokers come and go, so each command gets their present addresses.
  Outcome in_all_clusters(const char* of_platform, const char* of_cluster, const std::string& options) const {
    if (!has_platform_) return day_.region.tool("{} {}", of_cluster, options);
    Json description = {{"name", "day"},
                        {"image", "tributary"},
                        {"artifacts", "https://artifacts.example"},
                        {"secrets", "none"},
                        {"version", split(build_version(), '+').front()}};
    for (const Cluster* cluster : day_.clusters())
      description["clusters"][cluster->name] = {
          {"id", cluster == &day_.region ? cluster_id_ : centre_id_},
          {"zones", {"0", "1", "2"}},
          {"hosts", {cluster->name + "1", cluster->name + "2", cluster->name + "3"}},
          {"bootstrap", split(cluster->bootstrap(), ',')}};
    std::ofstream("platform.yaml") << description;
    return run_tool(words_of(fmt::format("tributary platform {} platform.yaml {}", of_platform, options)));
  }

  void work() {
    Dice dice(day_.plan.seed);
    for (int number = 0; goes_on_ && customers_.size() < kMostCustomers; ++number) {
      write(number);
      if (dice.one_in(4)) day_.region.tool("replay customers --into customers.copy{} --create", number);
      dice.wait_up_to(40 * kSecond);
      for (Customer& customer : customers_)
        if (goes_on_ && dice.one_in(2)) erase(customer);
    }
  }

  // The records of a write that has failed may arrive at any time, so its customer is never erased.
  void write(int number) {
    const std::string name = fmt::format("secret-{}-", number);
    Words others;
    std::string lines;
    for (int index = 0; index < 6; ++index) {
      others.push_back(fmt::format("other-{}-{}", number, index));
      lines += fmt::format("{} {}\n{} {}\n", others.back(), others.back(), index, name);
    }
    if (!run_tool(day_.region.command(R"(produce customers -z none -f '%k %v\n')"), lines)) return;
    others_.append_range(others);
    customers_.push_back({name});
  }

  Complaint erase(Customer& customer) {
    if (customer.is_proved) return {};
    if (customer.erasure.empty()) {
      customer.snapshots = day_.snapshots_put_back;
      const Outcome begun = in_all_clusters(
          "erase", "topic erase",
          fmt::format(R"(customers --filter 'contains("{}")' --no-confirm --force --wait 0s --output json)",
                      customer.name));
      // If it is not known whether it has begun, the command says how to find out.
      static const re2::RE2 kId("erasure (?:status )?([0-9a-f]{12})");
      if (!re2::RE2::PartialMatch(begun.errors, kId, &customer.erasure)) return begun.complaint();
    }
    const Outcome proof = in_all_clusters("erasure", "erasure status", customer.erasure + " --wait 5s");
    // The last changes of the metadata are lost with the majority of the controllers.
    if (proof.errors.contains("there is no erasure")) customer.erasure.clear();
    const bool lost_disks =
        proof.errors.contains("it has left the cluster") || proof.errors.contains("their disks were lost");
    const bool missed_order = proof.errors.contains("has not got this erasure; repeat");
    if ((lost_disks || missed_order) && proof.errors.contains("it is incomplete")) customer.erasure.clear();
    customer.is_proved = proof.code == 0;
    if (customer.is_proved && day_.snapshots_put_back == customer.snapshots) expect_no_trace(customer);
    return proof.complaint();
  }

  void expect_no_trace(const Customer& customer) const {
    for (const auto& [key, content] : bucket().objects.objects())
      if (as_text(content).contains(customer.name)) found("exposed", "{} has {}", key, customer.name);
    for (const Node* node : day_.clusters() | std::views::transform(&Cluster::brokers) | std::views::join) {
      for (const std::string& path : node->files())
        if (node->read(path).contains(customer.name))
          found("exposed", "{} of {} has {}", path, node->name(), customer.name);
    }
    if (std::ranges::contains(rows(), customer.name)) found("exposed", "the table has {}", customer.name);
  }

  Words rows() const {
    const std::string folder = fmt::format("tables/{}/customers/metadata/", cluster_id_);
    Words values;
    for (const Json& row : table::test::TableContent(bucket().objects.objects(), folder).rows)
      values.push_back(row["value_text"]);
    return values;
  }

  static Words consumed(const std::string& topic, const Cluster& cluster) {
    Words values;
    if (const auto contents = read_topics(cluster, {topic})) {
      for (const Seen& seen : contents->at(topic) | std::views::join) values.push_back(seen.value.value());
    }
    return values;
  }

  Complaint check_values(std::string_view reader, const Words& values) const {
    for (const Customer& customer : customers_)
      if (std::ranges::contains(values, customer.name)) found("exposed", "{} has {}", reader, customer.name);
    for (const std::string& value : others_) {
      const auto count = std::ranges::count(values, value);
      if (count != 1) return fmt::format("{} of customers has {} {} times", reader, value, count);
    }
    return {};
  }

  Day& day_;
  const std::string cluster_id_;
  const bool has_platform_ = day_.centre && !day_.has(Feature::kTls);
  const std::string centre_id_ = has_platform_ ? day_.metadata(*day_.centre).cluster_id : "";
  std::vector<Customer> customers_;
  Words others_;
  bool goes_on_ = true;
  os::Thread* worker_ = nullptr;
};

}  // namespace

Work run_erasures(Day& day) { return std::make_unique<Erasures>(day); }

}  // namespace tributary::sim::daemon
