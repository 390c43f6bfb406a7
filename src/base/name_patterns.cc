#include "tributary/base/name_patterns.h"

#include <fmt/format.h>
#include <re2/set.h>

namespace tributary {
namespace {

using re2::RE2;

Result<std::unique_ptr<RE2::Set>> compile_set(const std::vector<std::string>& patterns) {
  auto set = std::make_unique<RE2::Set>(RE2::Quiet, RE2::ANCHOR_BOTH);
  for (const std::string& pattern : patterns) {
    std::string why;
    if (set->Add(pattern, &why) < 0)
      return fail(Errc::kInvalidArgument,
                  fmt::format("\"{}\" is not a valid regular expression: {}", pattern, why));
  }
  if (!set->Compile()) return fail(Errc::kInvalidArgument, "the regular expressions are too large");
  return set;
}

}  // namespace

struct NamePatterns::Impl {
  std::unique_ptr<RE2::Set> include;
  std::unique_ptr<RE2::Set> exclude;
};

NamePatterns::NamePatterns(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
NamePatterns::NamePatterns(NamePatterns&&) noexcept = default;
NamePatterns& NamePatterns::operator=(NamePatterns&&) noexcept = default;
NamePatterns::~NamePatterns() = default;

Result<NamePatterns> NamePatterns::compile(const std::vector<std::string>& include,
                                           const std::vector<std::string>& exclude) {
  auto impl = std::make_unique<Impl>();
  TRIBUTARY_ASSIGN(impl->include, compile_set(include));
  TRIBUTARY_ASSIGN(impl->exclude, compile_set(exclude));
  return NamePatterns(std::move(impl));
}

bool NamePatterns::match(std::string_view name) const {
  const re2::StringPiece text(name.data(), name.size());
  return impl_->include->Match(text, nullptr) && !impl_->exclude->Match(text, nullptr);
}

}  // namespace tributary
