#include "json/compiler.h"

#include "json/keywords.h"
#include "json/uri.h"
#include "tributary/base/parse_number.h"

namespace tributary::schema::json_schema {
namespace {

constexpr size_t kMostNodes = 50'000, kLongestAddress = 2000;

class Compiler {
 public:
  explicit Compiler(bool is_stored) : is_stored_(is_stored) {}

  Result<std::deque<Node>> run(const Document& document) && {
    TRIBUTARY_TRY(open(document));
    for (; !references_.empty(); references_.pop_front()) {
      const Reference& reference = references_.front();
      const auto target = follow(reference);
      if (!target && is_stored_ && target.error().code == Errc::kInvalidArgument) continue;
      if (!target)
        return fail(target.error().code,
                    fmt::format("$ref '{}': {}", shown_name(reference.text), target.error().message));
      reference.from->all_of.push_back(*target);
    }
    marks_.resize(nodes_.size());
    for (Node& node : nodes_) {
      TRIBUTARY_TRY(check_circles(node, 0));
      simplify(node);
    }
    return std::move(nodes_);
  }

 private:
  struct File;
  // A schema with an address of its own.
  struct Resource {
    File* file;
    const Json* json;
    std::string address;
    std::map<std::string, const Json*> anchors = {};
  };
  struct File {
    const Document* document = nullptr;
    Draft draft = Draft::k7;
    Resource* root = nullptr;
    std::map<std::string, Resource> resources = {};
    std::map<std::string, const Document*> imports = {};  // by each address that may mean them
  };
  struct Reference {
    Node* from;
    Resource* within;
    std::string_view text;
  };

  static const char* id_keyword(Draft draft) { return draft == Draft::k4 ? "id" : "$id"; }
  static std::string address_of(const Json& root) {
    return resolve("", text_member(root, id_keyword(draft_of(root)))).document;
  }

  Result<File*> open(const Document& document) {
    const auto [found, is_new] = files_.try_emplace(&document, File{&document, draft_of(document.json())});
    File& file = found->second;
    if (!is_new) return &file;
    const std::string address = address_of(document.json());
    if (address.size() > kLongestAddress)
      return fail(Errc::kTooLarge,
                  fmt::format("#/{}: it has more than {} bytes", id_keyword(file.draft), kLongestAddress));
    file.root =
        &file.resources.try_emplace(address, Resource{&file, &document.json(), address}).first->second;
    TRIBUTARY_TRY(compile_at(document.json(), *file.root, "#"));
    for (const Import& import : document.imports()) {
      const auto& other = static_cast<const Document&>(*import.schema);
      file.imports[resolve("", import.name).document] = file.imports[resolve(address, import.name).document] =
          &other;
      file.imports.emplace(address_of(other.json()), &other);
    }
    return &file;
  }

  Result<const Node*> compile_at(const Json& json, Resource& within, std::string_view place) {
    auto node = compile_node(json, within);
    if (!node) node.error().message.insert(0, place);
    return node;
  }

  // The depth of the text limits the recursion.
  Result<const Node*> compile_node(const Json& json, Resource& outer) {
    if (const auto known = compiled_.find(&json); known != compiled_.end()) return known->second;
    if (nodes_.size() == kMostNodes)
      return fail(Errc::kTooLarge, fmt::format(": the schema has more than {} parts", kMostNodes));
    Node& node = nodes_.emplace_back();
    node.number = static_cast<uint32_t>(nodes_.size() - 1);
    compiled_[&json] = &node;
    if (json.is_boolean()) {
      node.kinds = json.get<bool>() ? kAnyKind : 0;
      return &node;
    }
    if (!json.is_object() && is_stored_ && &json != outer.json) return &node;
    if (!json.is_object())
      return fail(Errc::kInvalidArgument,
                  fmt::format(": a schema is an object, true or false, not {}", shown(json)));
    const Draft draft = outer.file->draft;
    const bool is_only_reference = draft < Draft::k2019 && json.contains("$ref");
    TRIBUTARY_ASSIGN(Resource * within, is_only_reference ? &outer : read_names(json, outer));
    const ReadPart read_part = [&](const Json& part, const std::string& steps) {
      return compile_at(part, *within, '/' + steps);
    };
    Node ignored;
    TRIBUTARY_TRY(read_keywords(json, draft, is_stored_, read_part, is_only_reference ? ignored : node));
    node.has_default |= ignored.has_default;
    for (const char* keyword : {"$ref", draft == Draft::k2019 ? "$recursiveRef" : "$dynamicRef"}) {
      if (!json.contains(keyword) || (is_stored_ && !json[keyword].is_string())) continue;
      if (!json[keyword].is_string())
        return fail(Errc::kInvalidArgument, fmt::format("/{}: it must be a string", keyword));
      references_.push_back({&node, within, json[keyword].get_ref<const std::string&>()});
    }
    return &node;
  }

  // Returns the resource that the object's references start from.
  static Result<Resource*> read_names(const Json& json, Resource& outer) {
    Resource* within = &outer;
    const char* keyword = id_keyword(outer.file->draft);
    if (const std::string id = text_member(json, keyword); !id.empty()) {
      const Address address = resolve(&json == outer.json ? "" : outer.address, id);
      if (address.document.size() > kLongestAddress)
        return fail(Errc::kTooLarge, fmt::format("/{}: it has more than {} bytes", keyword, kLongestAddress));
      const Resource resource = {outer.file, &json, address.document};
      within = &outer.file->resources.try_emplace(address.document, resource).first->second;
      within->anchors.emplace(address.fragment, &json);
    }
    for (const char* anchor : {"$anchor", "$dynamicAnchor"})
      if (json.contains(anchor)) within->anchors.emplace(text_member(json, anchor), &json);
    return within;
  }

  Result<Resource*> find_resource(const Reference& reference, const std::string& address) {
    File& file = *reference.within->file;
    if (const auto own = file.resources.find(address); own != file.resources.end()) return &own->second;
    auto import = file.imports.find(address);
    if (import == file.imports.end()) import = file.imports.find(resolve("", reference.text).document);
    if (import == file.imports.end())
      return fail(
          Errc::kInvalidArgument,
          "no reference has this name, and URLs are never fetched; register that schema, and name it in "
          "'references'");
    TRIBUTARY_ASSIGN(const File* other, open(*import->second));
    return other->root;
  }

  static const Json* step_into(const Json& json, const std::string& step) {
    if (json.is_object()) return json.contains(step) ? &json[step] : nullptr;
    const auto index = parse_number<size_t>(step);
    return json.is_array() && index && *index < json.size() ? &json[*index] : nullptr;
  }

  Result<const Node*> follow(const Reference& reference) {
    const Address address = resolve(reference.within->address, reference.text);
    TRIBUTARY_ASSIGN(Resource * resource, find_resource(reference, address.document));
    const Json* target = resource->json;
    if (address.fragment.starts_with('/')) {
      for (const std::string& step : steps_of(address.fragment))
        target = target != nullptr ? step_into(*target, step) : nullptr;
    } else if (!address.fragment.empty()) {
      const auto anchor = resource->anchors.find(address.fragment);
      target = anchor != resource->anchors.end() ? anchor->second : nullptr;
    }
    if (target == nullptr) return fail(Errc::kInvalidArgument, "the schema has no such place");
    return compile_at(*target, *resource, '#' + shown_name(address.fragment));
  }

  enum class Mark : uint8_t { kNew, kOpen, kChecked };

  Status check_circles(const Node& node, size_t depth) {
    if (marks_[node.number] == Mark::kChecked) return {};
    if (std::exchange(marks_[node.number], Mark::kOpen) == Mark::kOpen)
      return fail(Errc::kInvalidArgument,
                  "the $refs form a cycle that never goes into a property or an item");
    if (depth > kDeepestSchema)
      return fail(Errc::kTooLarge, fmt::format("a chain of $refs has more than {} links", kDeepestSchema));
    for (const Node* next : node.beside()) TRIBUTARY_TRY(check_circles(*next, depth + 1));
    if (node.negated != nullptr) TRIBUTARY_TRY(check_circles(*node.negated, depth + 1));
    marks_[node.number] = Mark::kChecked;
    return {};
  }

  // Where no other schema can evaluate anything, "unevaluated" means "other".
  static void simplify(Node& node) {
    if (!node.beside().empty()) return;
    if (node.other_properties == nullptr) node.other_properties = node.unevaluated_properties;
    node.unevaluated_properties = nullptr;
    if (node.contains != nullptr) return;
    if (node.other_items == nullptr) node.other_items = node.unevaluated_items;
    node.unevaluated_items = nullptr;
  }

  const bool is_stored_;
  std::deque<Node> nodes_;
  std::map<const Json*, const Node*> compiled_;
  std::map<const Document*, File> files_;
  std::deque<Reference> references_;  // that are still to follow
  std::vector<Mark> marks_;
};

}  // namespace

Result<std::deque<Node>> compile(const Document& document, bool is_stored) {
  return Compiler(is_stored).run(document);
}

}  // namespace tributary::schema::json_schema
