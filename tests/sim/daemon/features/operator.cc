// An operator who changes settings, and one who looks at everything, also through the console's routes.
#include <fstream>

#include "features/features.h"

namespace tributary::sim::daemon {
namespace {

// {} stands for a number that no other change has. Afterwards the output of `look` has `text`; or lacks it,
// if that begins with !.
struct Change {
  std::string_view command, look, text;
  std::optional<Feature> needs = {};
};

const std::vector<std::vector<Change>> kChanges = {
    {{"config set --topic orders max.message.bytes=200{0}", "config get --topic orders max.message.bytes",
      "200{0}"}},
    {{"topic alter-config orders --set index.interval.bytes={0}", "topic describe orders --output json",
      "\"{0}\""}},
    {{"config set --broker-defaults log.cleaner.backoff.ms={0}", "config list --broker-defaults", "{0}"},
     {"config unset --broker-defaults log.cleaner.backoff.ms", "config list --broker-defaults", "!{0}"}},
    {{"config set --group g{0} consumer.session.timeout.ms=50000", "config list --group g{0}", "50000"}},
    {{"quota set --for-client-id c{0} producer_byte_rate=100000", "quota list", "c{0}"},
     {"quota unset --for-client-id c{0} producer_byte_rate", "quota list", "!c{0}"}},
    {{"user create u{0} --mechanism SCRAM-SHA-256 --generate", "user list", "u{0}"},
     {"user delete u{0}", "user list", "!u{0}"}},
    {{"acl add User:r{0} --consumer -t orders -g readers", "acl show User:r{0}", "readers", Feature::kTls},
     {"acl remove User:r{0} --consumer -t orders -g readers", "acl list", "!r{0}", Feature::kTls}},
    {{"group seek g{0} --topics orders --to end", "group describe g{0}", "orders"},
     {"group seek g{0} --to start", "group list", "g{0}"},
     {"group offset-delete g{0} --topics orders:0", "group seek g{0} --shift-by 0 --dry-run --output json",
      "!\"partition\": 0"},
     {"group delete g{0}", "group list", "!g{0}"}},
    {{"apply declared{0}.yaml", "topic list", "d{0}"},
     {"topic delete d{0} --if-exists", "topic list", "!d{0}"}},
};

class SettingChanges final : public Workload {
 public:
  explicit SettingChanges(Day& day) : day_(day) {}

  void do_chore(Dice& dice) override {
    const int number = ++last_number_;
    std::ofstream(fmt::format("declared{}.yaml", number)) << fmt::format(
        "topics:\n  d{0}: {{partitions: 1, config: {{retention.ms: 3d}}}}\nquotas:\n  - {{user: d{0}, "
        "producer_byte_rate: 50MiB}}\n",
        number);
    for (const Change& change : dice.pick(kChanges)) {
      if (!change.needs || day_.has(*change.needs)) make(change, number);
    }
    if (Node* node = dice.pick(day_.region.nodes); node->runs()) node->reload();
  }

 private:
  void make(const Change& change, int number) {
    const auto filled = [number](std::string_view text) { return fmt::format(fmt::runtime(text), number); };
    const bool is_unwanted = change.text.starts_with('!');
    const std::string text = filled(change.text.substr(is_unwanted ? 1 : 0));
    const Look look = [&] {
      const Outcome seen = day_.region.tool("{}", filled(change.look));
      if (!seen || (seen.output.find(text) == std::string::npos) == is_unwanted) return seen.complaint();
      return fmt::format("after {}: {}", filled(change.command), seen.output);
    };
    // An attempt that has failed may have taken effect.
    day_.eventually("failed command", [&] {
      const Outcome done = day_.region.tool("{}", filled(change.command));
      return done || look().empty() ? "" : done.complaint();
    });
    day_.eventually("broken promise", look, kStall);
  }

  Day& day_;
  int last_number_ = 7000;
};

// They change nothing, and work in a healthy cluster. Those that begin with / are routes.
struct Question {
  std::string_view text;
  std::optional<Feature> needs = {};
};

const std::vector<Question> kQuestions = {
    {"cluster info"},
    {"feature list"},
    {"broker list"},
    {"broker logs {broker}"},
    {"broker drain {broker} --dry-run"},
    {"quorum describe"},
    {"topic list"},
    {"topic describe {topic}"},
    {"topic moves"},
    {"topic elect --all --dry-run"},
    {"topic reassign --all --dry-run"},
    {"topic delete {topic} --dry-run"},
    {"topic add-partitions {topic} -p 50 --dry-run"},
    {"config list --broker {broker}"},
    {"topic trim-prefix orders -o @-1m --dry-run"},
    {"group list"},
    {"txn list --all"},
    {"user list"},
    {"quota list"},
    {"link list"},
    {"consume {topic} -o :end --read-committed -f '%o\\n'"},
    {"consume {topic} -o -3:end -f '%o\\n'"},
    {"consume {topic} -o @-3m:end -f '%o\\n'"},
    {"replay {topic} --into never --filter 'key == \"k1\"' --dry-run"},
    {"group describe classic --members", Feature::kClassicGroups},
    {"group describe consumer --members", Feature::kConsumerGroups},
    {"group describe streams --members", Feature::kStreamsGroups},
    {"txn describe txn0", Feature::kTransactions},
    {"acl check User:app -o read -t orders", Feature::kTls},
    {"archive status", Feature::kRestores},
    {"archive check", Feature::kRestores},
    {"archive list", Feature::kRestores},
    {"archive list --clusters", Feature::kRestores},
    {"/metrics"},
    {"/healthz"},
    {"/servingz"},
    {"/v1/session"},
    {"/v1/activity?minutes=5"},
    {"/v1/cluster"},
    {"/v1/health"},
    {"/v1/quorum"},
    {"/v1/brokers"},
    {"/v1/brokers/{broker}/settings"},
    {"/v1/topics?activity=true&sort=name"},
    {"/v1/topics/{topic}"},
    {"/v1/topics/{topic}/partitions"},
    {"/v1/topics/{topic}/settings"},
    {"/v1/topics/{topic}/timeline"},
    {"/v1/groups?activity=true"},
    {"/v1/topics/{topic}/records?limit=20"},
    {"/v1/topics/{topic}/records?order=oldest&read_committed=true&filter=key%20%3D%3D%20%22k3%22"},
    {"/v1/groups/classic", Feature::kClassicGroups},
    {"/v1/groups/consumer/lag", Feature::kConsumerGroups},
    {"/v1/transactions"},
    {"/v1/links"},
    {"/v1/users"},
    {"/v1/quotas"},
    {"/v1/acls", Feature::kTls},
    {"/v1/archive", Feature::kRestores},
    {"/v1/archive/topics", Feature::kRestores},
    {"/v1/tables", Feature::kRestores},
    {"/v1/erasures", Feature::kErasures},
};

class Console final : public Workload {
 public:
  explicit Console(Day& day) : day_(day) {}

  // During a fault they may fail, but they end.
  void do_chore(Dice& dice) override {
    for (const Question& question : dice.some(kQuestions, 8)) ask(question, dice);
  }

  void audit() override {
    for (const Question& question : day_.dice.some(kQuestions, 16))
      day_.eventually("failed command", [&] { return ask(question, day_.dice); }, kStall);
  }

 private:
  Complaint ask(const Question& question, Dice& dice) {
    if (question.needs && !day_.has(*question.needs)) return {};
    const Node& broker = *dice.pick(day_.region.brokers());
    const std::string text = fmt::format(fmt::runtime(question.text), fmt::arg("broker", broker.id()),
                                         fmt::arg("topic", dice.pick(topic_names(day_))));
    if (text.starts_with('/')) {
      say("GET {}{}", broker.name(), text);
      return day_.region.http(broker, text).complaint();
    }
    const Outcome outcome = run_tool(day_.region.command(text), {}, 20 * kMinute);
    if (outcome.code < 0) found("no way out", "tributary {} does not end", text);
    return outcome ? "" : fmt::format("tributary {}: {}", text, outcome.complaint());
  }

  Day& day_;
};

}  // namespace

Work run_settings(Day& day) { return std::make_unique<SettingChanges>(day); }
Work run_console(Day& day) { return std::make_unique<Console>(day); }

}  // namespace tributary::sim::daemon
