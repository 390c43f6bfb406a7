#include "json/uri.h"

#include "tributary/base/percent_decoding.h"
#include "tributary/base/text.h"

namespace tributary::schema::json_schema {
namespace {

constexpr size_t kNowhere = std::string_view::npos;

std::string without_dots(std::string_view path) {
  std::vector<std::string> kept;
  for (std::string& step : split(path, '/')) {
    if (step == ".." && !kept.empty() && kept.back() != "..") {
      kept.pop_back();
    } else if (step != ".") {
      kept.push_back(std::move(step));
    }
  }
  return fmt::format("{}{}{}", path.starts_with('/') ? "/" : "", fmt::join(kept, "/"),
                     path.ends_with('/') && !kept.empty() ? "/" : "");
}

std::string document_at(std::string_view base, std::string_view reference) {
  if (reference.empty()) return std::string(base);
  if (reference.find(':') < reference.find('/')) return std::string(reference);
  const size_t host = base.find("//");
  if (reference.starts_with("//"))
    return fmt::format("{}{}", base.substr(0, host == kNowhere ? 0 : host), reference);
  const std::string_view origin = base.substr(0, host == kNowhere ? 0 : base.find('/', host + 2));
  std::string folder(base.substr(origin.size()));
  folder.resize(reference.starts_with('/') ? 0 : folder.rfind('/') + 1);
  if (folder.empty() && !origin.empty()) folder = "/";
  return std::string(origin) + without_dots(folder.append(reference));
}

}  // namespace

Address resolve(std::string_view base, std::string_view reference) {
  const size_t hash = reference.find('#');
  return {document_at(base, reference.substr(0, hash)),
          hash == kNowhere ? "" : decode_percents(reference.substr(hash + 1))};
}

std::vector<std::string> steps_of(std::string_view pointer) {
  std::vector<std::string> steps;
  for (size_t i = 0; i < pointer.size(); ++i) {
    if (pointer[i] == '/' || steps.empty()) {
      steps.emplace_back();
    } else if (pointer[i] == '~' && i + 1 < pointer.size()) {
      steps.back() += pointer[++i] == '1' ? '/' : '~';
    } else {
      steps.back() += pointer[i];
    }
  }
  return steps;
}

}  // namespace tributary::schema::json_schema
