#include "json/inclusion.h"

#include "json/facts.h"
#include "json/validator.h"

namespace tributary::schema::json_schema {
namespace {

constexpr size_t kComparisonSteps = 2'000'000, kStepsOfPair = 4, kMostMessages = 20;

// Each function says whether the reader's rules of one sort hold for all values of the writer. A first pass
// only decides. A second one follows the pairs that failed, and gives the reasons.
class Inclusion {
 public:
  explicit Inclusion(Policy policy) : is_lenient_(policy == Policy::kLenient) {}

  Result<std::vector<std::string>> run(const Node& reader, const Node& writer) && {
    explains_ = true;
    const bool is_covered = covers(&reader, about(&writer));
    if (!effort_.status() && effort_.status().error().code == Errc::kUnsupported)
      return std::vector{"#: " + effort_.status().error().message};
    TRIBUTARY_TRY(effort_.status());
    if (!is_covered && reasons_.empty()) refuse("the reader does not accept all that the writer accepts");
    return std::move(reasons_);
  }

 private:
  enum class Verdict : uint8_t { kOpen, kAssumed, kHolds, kFails, kExplained };
  using Verdicts = std::map<std::pair<const Node*, Facts>, Verdict>;

  Facts about(const Node* node) { return Facts().with(node, effort_); }

  template <typename... Parts>
  bool refuse(fmt::format_string<Parts...> rule, Parts&&... parts) {
    if (!explains_ || reasons_.size() == kMostMessages) return false;
    std::string reason = fmt::format("#{}: {}", path_, fmt::format(rule, std::forward<Parts>(parts)...));
    if (std::ranges::count(reasons_, reason) == 0) reasons_.push_back(std::move(reason));
    return false;
  }

  // A pair that is met again within itself is assumed to hold. If it then fails, what followed from that is
  // forgotten.
  bool holds(const Node* reader, const Facts& writer) {
    if (reader == nullptr || writer.kinds == 0) return true;
    if (!effort_.spend(kStepsOfPair + writer.nodes.size())) return false;
    const auto [pair, is_new] = verdicts_.try_emplace({reader, writer}, Verdict::kOpen);
    Verdict& verdict = pair->second;
    if (!is_new && verdict == Verdict::kOpen) verdict = Verdict::kAssumed;
    if (!is_new) return verdict <= Verdict::kHolds;
    const size_t proven_before = proven_.size();
    const bool explained = std::exchange(explains_, false), is_covered = compare(*reader, writer);
    explains_ = explained;
    for (; !is_covered && verdict == Verdict::kAssumed && proven_.size() > proven_before; proven_.pop_back())
      verdicts_.erase(proven_.back());
    verdict = is_covered ? Verdict::kHolds : Verdict::kFails;
    if (is_covered) proven_.push_back(pair);
    return is_covered;
  }

  // The same, but with reasons in the second pass.
  bool covers(const Node* reader, const Facts& writer) {
    if (holds(reader, writer)) return true;
    if (explains_ && effort_.status() && reasons_.size() < kMostMessages &&
        std::exchange(verdicts_[{reader, writer}], Verdict::kExplained) != Verdict::kExplained)
      compare(*reader, writer);
    return false;
  }

  bool covers_at(std::string_view step, const Node* reader, const Facts& writer) {
    const size_t size = path_.size();
    if (explains_) path_ += '/' + shown_name(step);
    const bool is_covered = covers(reader, writer);
    path_.resize(size);
    return is_covered;
  }

  template <typename Check>
  bool quietly(Check check) {
    const bool explained = std::exchange(explains_, false), result = check();
    explains_ = explained;
    return result;
  }

  // Only the second pass goes on after a failure.
  template <typename Range, typename Check>
  bool for_all(const Range& range, Check check) {
    bool is_true = true;
    for (const auto& item : range) {
      if (!effort_.spend(1)) return false;
      is_true = check(item) && is_true;
      if (!is_true && !explains_) break;
    }
    return is_true;
  }

  template <typename Check>
  bool some_fact(const Facts& writer, Check check) {
    return effort_.spend(writer.nodes.size()) &&
           std::ranges::any_of(writer.nodes, [&](const Node* fact) { return check(*fact); });
  }

  bool compare(const Node& reader, const Facts& writer) {
    size_t weight = reader.weight;
    for (const Node* fact : writer.nodes) weight += fact->weight;
    if (!effort_.spend(weight) || !effort_.descend()) return false;
    bool is_covered = false;
    if (const auto values = writer.values(effort_)) {
      is_covered = for_all(*values, [&](const Json* value) {
        return accepts(reader, *value, effort_) ||
               refuse("the writer allows {}, but the reader does not", shown(*value));
      });
    } else if (const Nodes* branches = writer.open_union(effort_)) {
      is_covered =
          quietly([&] { return compare_rules(reader, writer); }) ||
          for_all(*branches, [&](const Node* one) { return covers(&reader, writer.with(one, effort_)); });
    } else {
      is_covered = compare_rules(reader, writer);
    }
    effort_.ascend();
    return is_covered;
  }

  bool compare_rules(const Node& reader, const Facts& writer) {
    if (reader.kinds == 0) return refuse("the writer allows a value here, but the reader does not");
    if ((writer.kinds & ~reader.kinds) != 0)
      return refuse("the writer allows {}, but the reader only {}", kinds_text(writer.kinds),
                    kinds_text(reader.kinds));
    if (reader.values) return refuse("the reader allows only some values, but the writer has no such list");
    using Rules = std::pair<Kinds, bool (Inclusion::*)(const Node&, const Facts&)>;
    static constexpr Rules kRules[] = {
        {kNumber, &Inclusion::numbers},        {kString, &Inclusion::strings},
        {kArray, &Inclusion::items},           {kArray, &Inclusion::arrays},
        {kObject, &Inclusion::required_names}, {kObject, &Inclusion::properties},
        {kObject, &Inclusion::objects},        {kObject, &Inclusion::unevaluated},
        {kAnyKind, &Inclusion::unions},        {kAnyKind, &Inclusion::conditions}};
    return for_all(kRules, [&](const Rules& rules) {
      return (writer.kinds & rules.first) == 0 || (this->*rules.second)(reader, writer);
    });
  }

  bool counts(const Node& reader, const Facts& writer, Count Node::* which, std::string_view keyword) {
    const Count read = reader.*which, written = writer.count(which);
    if (read.least > written.least)
      return refuse("the reader's min{} of {} is more than the writer requires", keyword, read.least);
    return read.most >= written.most ||
           refuse("the reader's max{} of {} is less than the writer allows", keyword, read.most);
  }

  bool numbers(const Node& reader, const Facts& writer) {
    for (const Bound& bound : reader.bounds) {
      const auto implies = [&](const Bound& written) { return written.implies(bound); };
      if (!some_fact(writer, [&](const Node& fact) { return std::ranges::any_of(fact.bounds, implies); }))
        return refuse("the reader requires {}, but the writer does not; a bound may only loosen",
                      bound.text());
    }
    return !reader.factor || ((writer.kinds & kFraction) == 0 && is_multiple(1, *reader.factor)) ||
           some_fact(
               writer,
               [&](const Node& fact) { return fact.factor && is_multiple(*fact.factor, *reader.factor); }) ||
           refuse("the reader requires a multiple of {}, but the writer does not",
                  static_cast<double>(*reader.factor));
  }

  bool strings(const Node& reader, const Facts& writer) {
    if (reader.pattern &&
        !some_fact(writer, [&](const Node& fact) { return fact.pattern == reader.pattern; }))
      return refuse("the writer lacks the reader's pattern '{}'; a pattern may only be removed",
                    shown_name(*reader.pattern));
    return counts(reader, writer, &Node::length, "Length");
  }

  size_t longest_tuple(const Nodes& nodes) {
    size_t longest = 0;
    for (const Node* node : nodes) longest = std::max(longest, node->first_items.size());
    return longest;
  }

  bool items(const Node& reader, const Facts& writer) {
    const size_t rest = std::max(reader.first_items.size(), longest_tuple(writer.nodes));
    for (size_t i = 0; i <= rest; ++i) {
      if (!effort_.spend(writer.nodes.size()) ||
          !covers_at(i == rest ? "*" : std::to_string(i), reader.item(i), writer.item(i, effort_)))
        return false;
    }
    if (holds(reader.unevaluated_items, {})) return true;
    const size_t evaluated = longest_tuple(family_of(reader, effort_));
    return some_fact(writer,
                     [&](const Node& fact) {
                       return fact.unevaluated_items != nullptr &&
                              holds(reader.unevaluated_items, about(fact.unevaluated_items)) &&
                              longest_tuple(family_of(fact, effort_)) <= evaluated;
                     }) ||
           refuse("the reader's unevaluatedItems allows less than the writer");
  }

  bool is_same(const Node* a, const Node* b) { return holds(a, about(b)) && holds(b, about(a)); }

  bool arrays(const Node& reader, const Facts& writer) {
    if (reader.has_unique_items && !some_fact(writer, [](const Node& fact) { return fact.has_unique_items; }))
      return refuse("the reader requires unique items, but the writer does not");
    const Count& wanted = reader.contained_count;
    const auto contains_enough = [&](const Node& fact) {
      return fact.contains != nullptr && fact.contained_count.least >= wanted.least &&
             fact.contained_count.most <= wanted.most &&
             (wanted.most == UINT64_MAX ? holds(reader.contains, about(fact.contains))
                                        : is_same(reader.contains, fact.contains));
    };
    if (reader.contains != nullptr && !some_fact(writer, contains_enough))
      return refuse("the reader's 'contains' requires more than the writer");
    return counts(reader, writer, &Node::item_count, "Items");
  }

  bool required_names(const Node& reader, const Facts& writer) {
    return for_all(reader.required, [&](std::string_view name) {
      const auto declared = reader.properties.find(name);
      return writer.requires_property(name, effort_) ||
             (declared != reader.properties.end() &&
              some_fact(about(declared->second), [](const Node& fact) { return fact.has_default; })) ||
             refuse("the reader requires '{}', but the writer does not; give it a default", shown_name(name));
    });
  }

  std::set<std::string_view> names_in(const Nodes& nodes) {
    std::set<std::string_view> names;
    for (const Node* node : nodes)
      for (const auto& [name, schema] : node->properties)
        if (effort_.spend(1)) names.insert(name);
    return names;
  }

  bool property(const Node& reader, const Node* schema, std::string_view name, const Facts& written) {
    if (holds(schema, written)) return true;
    if (written.kinds == kAnyKind && written.nodes.size() <= 1 && reader.properties.contains(name) &&
        (written.nodes.empty() || holds(written.nodes.front(), {})))
      return refuse(
          "the reader adds the property '{}' to an open object, so the writer's data may have any value "
          "under that "
          "name; close objects with \"additionalProperties\": false from their first version on, or set "
          "compatibilityPolicy to LENIENT",
          shown_name(name));
    if (schema->kinds == 0)
      return refuse("the writer has the property '{}', but the reader's object is closed and lacks it",
                    shown_name(name));
    return covers_at(name, schema, written);
  }

  bool properties(const Node& reader, const Facts& writer) {
    const bool has_rule_for_all = reader.other_properties != nullptr || !reader.pattern_properties.empty();
    std::set<std::string_view> names = names_in({&reader});
    std::set<std::string_view> of_writer = has_rule_for_all || is_lenient_ ? names_in(writer.nodes) : names;
    if (is_lenient_) {
      std::erase_if(names, [&](std::string_view name) { return !of_writer.contains(name); });
    } else {
      names.merge(of_writer);
    }
    return for_all(names, [&](std::string_view name) {
      const Facts written = writer.property(name, effort_);
      return for_all(schemas_of_property(reader, name, effort_),
                     [&](const Node* schema) { return property(reader, schema, name, written); });
    });
  }

  // For the properties without a name in either schema that match `pattern`, or else none of the reader's
  // patterns.
  bool unnamed(const Node& reader, const Node* schema, std::optional<std::string_view> pattern,
               const Facts& writer) {
    return is_lenient_ || holds(schema, {}) || some_fact(writer, [&](const Node& fact) {
             if (pattern && fact.pattern_properties.contains(*pattern))
               return holds(schema, about(fact.pattern_properties.at(*pattern)));
             return holds(schema, about(fact.other_properties)) &&
                    for_all(fact.pattern_properties, [&](const auto& other) {
                      return (!pattern && reader.pattern_properties.contains(other.first)) ||
                             holds(schema, about(other.second));
                    });
           });
  }

  bool objects(const Node& reader, const Facts& writer) {
    for (const auto& [pattern, schema] : reader.pattern_properties) {
      if (!unnamed(reader, schema, pattern, writer))
        return refuse("the reader allows less than the writer in properties that match '{}'",
                      shown_name(pattern));
    }
    if (!unnamed(reader, reader.other_properties, std::nullopt, writer))
      return refuse("the reader's additionalProperties allows less than the writer");
    Facts names = {kString};
    for (const Node* fact : writer.nodes) names = names.with(fact->property_names, effort_);
    if (!holds(reader.property_names, names))
      return refuse("the reader's propertyNames allows less than the writer");
    return dependencies(reader, writer) && counts(reader, writer, &Node::property_count, "Properties");
  }

  bool dependencies(const Node& reader, const Facts& writer) {
    const auto is_absent = [&](std::string_view name) { return writer.property(name, effort_).kinds == 0; };
    for (const auto& demand : reader.required_with) {
      if (!some_fact(writer, [&](const Node& fact) { return fact.required_with.contains(demand); }) &&
          !writer.requires_property(demand.second, effort_) && !is_absent(demand.first))
        return refuse("the reader requires '{}' beside '{}', but the writer does not",
                      shown_name(demand.second), shown_name(demand.first));
    }
    return for_all(reader.schemas_with, [&](const auto& with) {
      Facts known = writer.only(kObject);
      for (const Node* fact : writer.nodes)
        if (fact->schemas_with.contains(with.first))
          known = known.with(fact->schemas_with.at(with.first), effort_);
      return is_absent(with.first) || covers(with.second, known);
    });
  }

  bool unevaluated(const Node& reader, const Facts& writer) {
    const Node* rest = reader.unevaluated_properties;
    if (is_lenient_ || holds(rest, {})) return true;
    std::set<std::string_view> patterns;
    for (const Node* member : family_of(reader, effort_))
      for (const auto& [pattern, schema] : member->pattern_properties)
        if (effort_.spend(1)) patterns.insert(pattern);
    const auto keeps_patterns = [&](const Node* member) {
      return for_all(member->pattern_properties,
                     [&](const auto& one) { return patterns.contains(one.first); });
    };
    Nodes family;
    const auto is_as_closed = [&](const Node& fact) {
      const Node* other =
          fact.other_properties != nullptr ? fact.other_properties : fact.unevaluated_properties;
      if (!holds(rest, about(other))) return false;
      family = family_of(fact, effort_);
      return for_all(family, keeps_patterns);
    };
    if (!some_fact(writer, is_as_closed))
      return refuse("the reader's unevaluatedProperties allows less than the writer");
    return for_all(names_in(family), [&](std::string_view name) {
      return may_evaluate(reader, name, effort_) ||
             property(reader, rest, name, writer.property(name, effort_));
    });
  }

  // Values of different kinds may fit different branches.
  bool fits_union(const Nodes& branches, std::string_view keyword, const Facts& writer) {
    static constexpr Kinds kEachKind[] = {kNull, kBoolean, kInteger, kFraction, kString, kArray, kObject};
    return branches.empty() || for_all(kEachKind, [&](Kinds kind) {
             const Facts some = writer.only(kind);
             if (std::ranges::any_of(branches, [&](const Node* branch) { return holds(branch, some); }))
               return true;
             if (!explains_) return false;
             Nodes near = branches;
             std::erase_if(near, [&](const Node* branch) { return (about(branch).kinds & kind) == 0; });
             if (near.size() == 1) return covers(near.front(), some);
             return refuse("no schema of the reader's {} accepts every {} of the writer", keyword,
                           kinds_text(kind));
           });
  }

  bool unions(const Node& reader, const Facts& writer) {
    return for_all(reader.all_of, [&](const Node* part) { return covers(part, writer); }) &&
           fits_union(reader.any_of, "anyOf", writer) && fits_union(reader.one_of, "oneOf", writer);
  }

  bool conditions(const Node& reader, const Facts& writer) {
    const auto excludes_more = [&](const Node& fact) {
      return fact.negated != nullptr && holds(fact.negated, about(reader.negated));
    };
    if (reader.negated != nullptr && writer.with(reader.negated, effort_).kinds != 0 &&
        !some_fact(writer, excludes_more))
      return refuse("the reader's 'not' excludes more than the writer");
    if (reader.condition == nullptr) return true;
    Facts met = writer.with(reader.condition, effort_), unmet = writer;
    for (const Node* fact : writer.nodes) {
      if (fact->condition == nullptr || !is_same(fact->condition, reader.condition)) continue;
      met = met.with(fact->then, effort_);
      unmet = unmet.with(fact->otherwise, effort_);
    }
    return covers(reader.then, met) && covers(reader.otherwise, unmet);
  }

  const bool is_lenient_;
  Effort effort_{kComparisonSteps};
  Verdicts verdicts_;
  std::vector<Verdicts::iterator> proven_;
  bool explains_ = false;
  std::string path_;  // in the data
  std::vector<std::string> reasons_;
};

}  // namespace

Result<std::vector<std::string>> compare_schemas(const Node& reader, const Node& writer, Policy policy) {
  return Inclusion(policy).run(reader, writer);
}

}  // namespace tributary::schema::json_schema
