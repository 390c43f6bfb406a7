#include "compatibility.h"

#include <fmt/format.h>

#include <algorithm>

#include "printer.h"

namespace tributary::schema::avro {
namespace {

constexpr size_t kMostReasons = 20;
constexpr int64_t kMostComparisonSteps = 10'000'000;
constexpr int64_t kStepsOfMemory = 50;  // for each pair and each cause
constexpr size_t kDeepestComparison = 1000;

// What is known about a reader's and a writer's type. While they are compared, it has no causes: so a type
// that contains itself is taken to fit there.
struct Pairing {
  struct Cause {
    std::string_view step;     // of the path; empty: the same place
    std::string rule;          // that is broken there
    Pairing* inner = nullptr;  // or the pair whose causes count
  };
  std::vector<Cause> causes;
  bool is_told = false;
  size_t height = 0;  // the longest chain of inner pairs
};

bool is_promoted(Kind reader, Kind writer) {
  if (reader == Kind::kBytes || reader == Kind::kString)
    return writer == Kind::kBytes || writer == Kind::kString;
  return writer >= Kind::kInt && writer < reader && reader <= Kind::kDouble;
}

// A reader does not convert between logical types: it takes the stored number for one in its own unit.
bool has_other_unit(const Node& reader, const Node& writer) {
  return !reader.unit.empty() && !writer.unit.empty() && reader.unit != writer.unit;
}

bool is_read_as_it_is(const Node& reader, const Node& writer) {
  const bool is_same_primitive = reader.kind == writer.kind && reader.kind <= Kind::kString;
  return (is_same_primitive || is_promoted(reader.kind, writer.kind)) && !has_other_unit(reader, writer);
}

class TypeComparison {
 public:
  Result<std::vector<std::string>> run(const Node& reader, const Node& writer) {
    Pairing* root = compare(reader, writer);
    if (steps_left_ < 0)
      return fail(Errc::kTooLarge, fmt::format("the comparison takes more than {} steps or {} levels",
                                               kMostComparisonSteps, kDeepestComparison));
    if (root != nullptr) tell(*root, "");
    return std::move(reasons_);
  }

 private:
  using Causes = std::vector<Pairing::Cause>;

  // Returns null if the reader can read the writer's data.
  Pairing* compare(const Node& reader, const Node& writer) {
    if (depth_ > kDeepestComparison) steps_left_ = 0;
    if (--steps_left_ < 0 || is_read_as_it_is(reader, writer)) return nullptr;
    const auto [place, is_new] = pairs_.try_emplace({&reader, &writer});
    if (is_new) {
      steps_left_ -= kStepsOfMemory;
      Causes causes;
      ++depth_;
      find_causes(reader, writer, causes);
      --depth_;
      size_t& height = place->second.height;
      for (const Pairing::Cause& cause : causes)
        if (cause.inner != nullptr) height = std::max(height, cause.inner->height + 1);
      if (height > kDeepestComparison) steps_left_ = -1;
      place->second.causes = std::move(causes);
    }
    return place->second.causes.empty() ? nullptr : &place->second;
  }

  void add(Causes& causes, Pairing::Cause cause) {
    if (causes.size() == kMostReasons) return;
    steps_left_ -= kStepsOfMemory;
    causes.push_back(std::move(cause));
  }

  void descend(std::string_view step, const Node& reader, const Node& writer, Causes& causes) {
    if (Pairing* inner = compare(reader, writer)) add(causes, {step, "", inner});
  }

  void find_causes(const Node& reader, const Node& writer, Causes& causes) {
    if (writer.kind == Kind::kUnion) {
      for (const Node* branch : writer.branches) descend("", reader, *branch, causes);
      return;
    }
    if (reader.kind == Kind::kUnion) return find_branch(reader, writer, causes);
    if (has_other_unit(reader, writer))
      return add(causes,
                 {"", fmt::format("the writer's {} would be misread as {}", writer.unit, reader.unit)});
    if (reader.kind != writer.kind)
      return add(causes, {"", fmt::format("the writer's {} cannot be read as {}", describe(writer),
                                          describe(reader))});
    if (reader.items != nullptr) return descend("*", *reader.items, *writer.items, causes);
    if (!names_match(reader, writer))
      add(causes,
          {"", fmt::format("the writer's {} is called {:.100} by the reader, which has no alias for it",
                           describe(writer), reader.name.simple)});
    if (reader.size != writer.size)
      add(causes, {"", fmt::format("the {} has {} bytes for the writer and {} for the reader",
                                   describe(reader), writer.size, reader.size)});
    if (reader.kind == Kind::kEnum && !reader.default_symbol) compare_symbols(reader, writer, causes);
    for (size_t i = 0; i < reader.fields.size() && steps_left_ >= 0; ++i)
      compare_field(reader.fields[i], writer, causes);
  }

  // Long names take more steps.
  void charge(std::string_view name) { steps_left_ -= 1 + std::ssize(name) / 64; }

  bool names_match(const Node& reader, const Node& writer) {
    charge(reader.name.simple);
    if (reader.name.simple == writer.name.simple) return true;
    return std::ranges::any_of(reader.aliases, [&](const Name& alias) {
      charge(alias.simple);
      // Java's library does not match an alias without a namespace, if the type has one.
      return alias == writer.name && (!alias.space.empty() || reader.name.space.empty());
    });
  }

  // If no branch fits, the one that was meant for the writer's type tells why.
  void find_branch(const Node& reader, const Node& writer, Causes& causes) {
    Pairing* meant = nullptr;
    const Node* promoted = nullptr;  // is read only if no branch has the writer's own type
    for (const Node* branch : reader.branches) {
      if (--steps_left_ < 0) return;
      if (promoted == nullptr && is_promoted(branch->kind, writer.kind)) promoted = branch;
      if (branch->kind != writer.kind || !names_match(*branch, writer)) continue;
      meant = compare(*branch, writer);
      if (meant == nullptr) return;
    }
    if (meant != nullptr) return add(causes, {"", "", meant});
    if (promoted != nullptr) return descend("", *promoted, writer, causes);
    add(causes, {"", fmt::format("the reader's union {} has no branch for the writer's {}", describe(reader),
                                 describe(writer))});
  }

  void compare_symbols(const Node& reader, const Node& writer, Causes& causes) {
    for (const std::string& symbol : writer.symbols) {
      charge(symbol);
      if (!reader.places.contains(symbol) && causes.size() < kMostReasons)
        add(causes, {"", fmt::format("the reader's {} lacks the writer's symbol {:.100}, and has no default",
                                     describe(reader), symbol)});
    }
  }

  void compare_field(const Field& field, const Node& writer, Causes& causes) {
    std::vector<const Field*> written;
    const auto look_for = [&](const std::string& name) {
      charge(name);
      if (const auto place = writer.places.find(name); place != writer.places.end())
        written.push_back(&writer.fields[place->second]);
    };
    look_for(field.name);
    std::ranges::for_each(field.aliases, look_for);
    if (written.size() == 1) return descend(field.name, *field.type, *written[0]->type, causes);
    if (!written.empty()) {
      add(causes,
          {field.name, "the name and the aliases of the reader's field match several fields of the writer"});
    } else if (!field.default_value) {
      add(causes, {field.name, "the writer lacks this field, and the reader has no default for it"});
    }
  }

  void tell(Pairing& pairing, const std::string& path) {
    if (std::exchange(pairing.is_told, true)) return;
    for (const Pairing::Cause& cause : pairing.causes) {
      if (reasons_.size() == kMostReasons) return;
      const std::string place = cause.step.empty() ? path : fmt::format("{:.1000}/{:.100}", path, cause.step);
      if (cause.inner != nullptr) {
        tell(*cause.inner, place);
      } else {
        reasons_.push_back(fmt::format("{}: {}", place.empty() ? "/" : place, cause.rule));
      }
    }
  }

  std::map<std::pair<const Node*, const Node*>, Pairing> pairs_;
  int64_t steps_left_ = kMostComparisonSteps;
  size_t depth_ = 0;
  std::vector<std::string> reasons_;
};

}  // namespace

Result<std::vector<std::string>> compare_types(const Node& reader, const Node& writer) {
  return TypeComparison().run(reader, writer);
}

}  // namespace tributary::schema::avro
