// A map from texts to values whose copies share structure. A lookup costs as much as its key is long, however
// many keys there are, and meets all keys that are prefixes of it on its way. A change copies the nodes on
// the key's path, and leaves other copies as they are. Each copy may be read by many threads.
#pragma once
#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace tributary::security {

// A Value has empty(). A key with an empty value is not in the map.
template <typename Value>
class RadixTree {
 public:
  bool empty() const { return root_ == nullptr; }

  // Calls `visit(value, is_whole_key)` for each key that `key` begins with, the shortest first.
  template <typename Visit>
  void for_each_prefix(std::string_view key, Visit visit) const {
    for (const Node* node = root_.get(); node != nullptr; node = node->child(key.front())) {
      if (shared_length(node->label, key) < node->label.size()) return;
      key.remove_prefix(node->label.size());
      if (!node->value.empty()) visit(node->value, key.empty());
      if (key.empty()) return;
    }
  }

  // Returns null if the key is not in the map.
  const Value* find(std::string_view key) const {
    const Value* found = nullptr;
    for_each_prefix(key, [&](const Value& value, bool is_whole_key) {
      if (is_whole_key) found = &value;
    });
    return found;
  }

  // Calls `test(value)` in the order of the keys, until it returns true.
  template <typename Test>
  bool any_of(Test test) const {
    return root_ && any_in(*root_, test);
  }

  template <typename Visit>
  void for_each(Visit visit) const {
    any_of([&](const Value& value) {
      visit(value);
      return false;
    });
  }

  // Calls `change(value)` with a copy of the key's value, or with an empty one, and stores the result.
  template <typename Change>
  void update(std::string_view key, const Change& change) {
    const Value* found = find(key);
    Value value = found != nullptr ? *found : Value{};
    change(value);
    root_ = with(root_, key, std::move(value));
  }

 private:
  struct Node;
  using Link = std::shared_ptr<const Node>;
  // It has a value, or two children at least.
  struct Node {
    std::string label;   // the part of the key between the parent and this node
    std::string firsts;  // the first byte of each child's label, ascending
    std::vector<Link> children;
    Value value;

    const Node* child(char first) const {
      const auto at = std::ranges::find(firsts, first);
      return at == firsts.end() ? nullptr : children[static_cast<size_t>(at - firsts.begin())].get();
    }
  };

  static size_t shared_length(std::string_view a, std::string_view b) {
    return static_cast<size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  }

  template <typename Test>
  static bool any_in(const Node& node, Test& test) {
    if (!node.value.empty() && test(node.value)) return true;
    return std::ranges::any_of(node.children, [&](const Link& child) { return any_in(*child, test); });
  }

  static Link with(const Link& old, std::string_view key, Value value) {
    if (!old) return compacted({std::string(key), {}, {}, std::move(value)});
    const size_t shared = shared_length(old->label, key);
    Node node = shared < old->label.size() ? split(*old, shared) : *old;
    key.remove_prefix(shared);
    if (key.empty()) {
      node.value = std::move(value);
    } else {
      set_below(node, key, std::move(value));
    }
    return compacted(std::move(node));
  }

  static void set_below(Node& node, std::string_view key, Value value) {
    const auto place = std::ranges::lower_bound(node.firsts, key.front()) - node.firsts.begin();
    Link old;
    if (node.child(key.front()) != nullptr) {
      old = std::move(node.children[static_cast<size_t>(place)]);
      node.children.erase(node.children.begin() + place);
      node.firsts.erase(node.firsts.begin() + place);
    }
    if (Link child = with(old, key, std::move(value))) {
      node.children.insert(node.children.begin() + place, std::move(child));
      node.firsts.insert(node.firsts.begin() + place, key.front());
    }
  }

  // Returns a parent for `node`, which takes over the beginning of its label.
  static Node split(Node node, size_t length) {
    Node parent{node.label.substr(0, length), node.label.substr(length, 1), {}, {}};
    node.label.erase(0, length);
    parent.children.push_back(std::make_shared<const Node>(std::move(node)));
    return parent;
  }

  static Link compacted(Node node) {
    if (!node.value.empty() || node.children.size() > 1) return std::make_shared<const Node>(std::move(node));
    if (node.children.empty()) return nullptr;
    Node only = *node.children.front();
    only.label.insert(0, node.label);
    return std::make_shared<const Node>(std::move(only));
  }

  Link root_;
};

}  // namespace tributary::security
