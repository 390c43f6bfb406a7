#include "decoder.h"

#include <fmt/format.h>

#include "scalars.h"
#include "tributary/base/parse_number.h"

namespace tributary::schema::avro {
namespace {

bool has_parts(const Node& type) {
  return type.kind == Kind::kRecord || type.kind == Kind::kArray || type.kind == Kind::kMap;
}

class JsonWriter {
 public:
  JsonWriter(ByteView data, std::string& out)
      : in_(data), out_(out), begin_(out.size()), longest_(longest_json(data.size())) {}

  Status write(const Node& root) {
    if (put(&root, 0) && in_.ends()) return {};
    const bool is_too_large = is_full();
    out_.resize(begin_);
    if (is_too_large)
      return fail(Errc::kTooLarge, fmt::format("the record has more than {} bytes as JSON", longest_));
    return fail(Errc::kCorruption, fmt::format("{:.500}: {}", path_.empty() ? "/" : path_, in_.fault()));
  }

 private:
  bool is_full() const { return out_.size() - begin_ > longest_; }

  bool put(const Node* type, size_t depth) {
    bool is_wrapped = false;
    if (!in_.take_branch(type, is_wrapped)) return false;
    if (is_wrapped) return put_wrapped(*type, depth);
    if (!has_parts(*type)) {
      Scalar value;
      if (!in_.take_scalar(*type, value)) return false;
      append_scalar(*type, value, out_);
      return !is_full();
    }
    if (!in_.enter(*type, depth)) return false;
    out_ += type->kind == Kind::kArray ? '[' : '{';
    if (!put_parts(*type, depth + 1)) return false;
    if (out_.back() == ',') out_.pop_back();
    out_ += type->kind == Kind::kArray ? ']' : '}';
    return !is_full();
  }

  bool put_wrapped(const Node& branch, size_t depth) {
    out_ += '{';
    if (!put_member(branch.label(), &branch, depth)) return false;
    out_.back() = '}';
    return true;
  }

  bool put_parts(const Node& type, size_t depth) {
    if (type.kind == Kind::kRecord)
      return std::ranges::all_of(
          type.fields, [&](const Field& field) { return put_member(field.name, field.type, depth); });
    size_t index = 0;
    return in_.take_items([&] {
      if (type.kind == Kind::kMap) {
        std::string_view key;
        std::forward_list<std::string> texts;
        return in_.take_sized(key) && put_member(as_utf8(key, texts), type.items, depth);
      }
      if (!put(type.items, depth)) return fail_in(std::to_string(index));
      ++index;
      out_ += ',';
      return true;
    });
  }

  bool put_member(std::string_view name, const Node* type, size_t depth) {
    append_string(name, out_);
    out_ += ':';
    if (!put(type, depth)) return fail_in(name);
    out_ += ',';
    return true;
  }

  bool fail_in(std::string_view step) {
    path_.insert(0, fmt::format("/{:.100}", step));
    return false;
  }

  Input in_;
  std::string& out_;
  const size_t begin_, longest_;
  std::string path_;  // of the fault
};

bool skip_parts(Input& in, const Node& type, size_t depth);

[[gnu::always_inline]] inline bool skip(Input& in, const Node* type, size_t depth) {
  Scalar ignored;
  return in.take_branch(type) &&
         (has_parts(*type) ? skip_parts(in, *type, depth) : in.take_scalar(*type, ignored));
}

bool skip_parts(Input& in, const Node& type, size_t depth) {
  if (!in.enter(type, depth)) return false;
  if (type.kind != Kind::kRecord) {
    std::string_view key;
    return in.take_items(
        [&] { return (type.kind == Kind::kArray || in.take_sized(key)) && skip(in, type.items, depth + 1); });
  }
  for (const Field& field : type.fields)
    if (!skip(in, field.type, depth + 1)) return false;
  return true;
}

// Moves to the part of a value that `step` names, and returns its type. Returns null if there is none.
const Node* move_to(Input& in, const Node& type, const std::string& step) {
  if (type.items == nullptr) {
    for (const Field& field : type.fields) {
      if (field.name == step) return field.type;
      if (!skip(in, field.type, 0)) break;
    }
    return nullptr;
  }
  std::optional<uint64_t> before;  // of an array: the items to skip
  if (type.kind == Kind::kArray) {
    before = parse_number<uint64_t>(step);
    if (!before || (step.size() > 1 && step[0] == '0')) return nullptr;
  }
  bool is_found = false;
  in.take_items([&] {
    std::string_view key;
    std::forward_list<std::string> texts;
    is_found = before ? (*before)-- == 0 : in.take_sized(key) && as_utf8(key, texts) == step;
    return !is_found && skip(in, type.items, 0);
  });
  return is_found ? type.items : nullptr;
}

}  // namespace

Status decode(const Node& root, ByteView data, std::string& out) { return JsonWriter(data, out).write(root); }

bool FieldSeeker::fits(ByteView data) const {
  Input in(data);
  return skip(in, &root_, 0) && in.ends();
}

FieldValue FieldSeeker::seek(ByteView data, std::span<const std::string> path,
                             std::forward_list<std::string>& texts) const {
  Input in(data);
  const Node* type = &root_;
  for (const std::string& step : path) {
    bool is_wrapped = false;
    if (!in.take_branch(type, is_wrapped)) return {};
    if (is_wrapped && step == type->label()) continue;  // a path may also omit this step
    type = move_to(in, *type, step);
    if (type == nullptr) return {};
  }
  Scalar value;
  if (!in.take_branch(type) || !in.take_scalar(*type, value)) return {};
  return has_parts(*type) ? Composite{} : value_of(*type, value, texts);
}

}  // namespace tributary::schema::avro
