#include "tributary/config/archive_store.h"

#include <cctz/time_zone.h>
#include <fmt/format.h>
#include <re2/re2.h>

namespace tributary::config {
namespace {

constexpr std::string_view kOriginForm = R"((?i:https?)://(\[[^\]]+\]|[^/?#@:\s]+)(:\d{1,5})?/?)";

std::string_view kind_in(std::string_view setting) {
  setting.remove_prefix(std::string_view("tributary.archive.").size());
  return setting.substr(0, setting.find('.'));
}

class StoreChecks {
 public:
  // `bucket` is one of kArchiveStoreSettings.
  StoreChecks(const Values& values, std::string_view bucket, std::vector<Complaint>& found)
      : values_(values), bucket_(bucket), kind_(kind_in(bucket)), found_(found) {}

  void run() {
    const std::string_view last = bucket_.substr(bucket_.rfind('.') + 1);
    expect(last, R"([^/?\s]+)",
           fmt::format(
               "only the name, such as my-backup; put a path prefix in {} and the address of the store in {}",
               name_of("prefix"), name_of("endpoint")));
    if (kind_ == "azure") {
      expect("container", "[a-z0-9][a-z0-9-]{2,62}", "3 to 63 lower-case letters, digits and hyphens");
      expect("account", "[a-z0-9]*", "the name of the storage account, in lower-case letters and digits");
      expect("endpoint", R"((https?://[^/?#@\s]+(/[a-z0-9]+)?/?)?)",
             "https://ACCOUNT.blob.core.windows.net, or http://host:port/ACCOUNT for an emulator, without "
             "container "
             "or signature");
      if (value_of("endpoint").find(".core.windows.net/" + value_of("container")) != std::string::npos)
        complain("endpoint", "the address of the account, without the container");
    } else {
      expect("endpoint", kind_ == "s3" ? fmt::format("({})?", kOriginForm) : std::string(kOriginForm),
             fmt::format("http(s)://host[:port] without a path; put the bucket in {} and a path prefix in {}",
                         bucket_, name_of("prefix")));
    }
    if (kind_ == "s3") return;
    if (re2::RE2::PartialMatch(value_of("prefix"), R"(://|\\)"))
      complain("prefix", "a folder within the bucket, such as kafka/, without backslashes");
    if (re2::RE2::PartialMatch(value_of("credentials.file"), R"((?i)AccountKey=|sig=|==$|[{"])"))
      complain("credentials.file", "the path of a file, not the secret itself");
    if (value_of("credentials") == "identity" && !value_of("credentials.file").empty())
      complain("credentials.file", fmt::format("no file, because {} is identity", name_of("credentials")));
  }

 private:
  std::string_view name_of(std::string_view end) const {
    return std::ranges::find(broker_settings(), fmt::format("tributary.archive.{}.{}", kind_, end),
                             &Setting::name)
        ->name;
  }
  std::string value_of(std::string_view end) const { return values_.get_string(name_of(end)); }
  void expect(std::string_view end, const std::string& pattern, std::string_view wanted) {
    if (!re2::RE2::FullMatch(value_of(end), pattern)) complain(end, wanted);
  }
  void complain(std::string_view end, std::string_view wanted) {
    found_.push_back({name_of(end), fmt::format("{}: expected {}", name_of(end), wanted)});
  }

  const Values& values_;
  const std::string_view bucket_, kind_;
  std::vector<Complaint>& found_;
};

void check_time_zone(const Values& values, std::vector<Complaint>& found) {
  constexpr std::string_view kSetting = "tributary.archive.hourly.time.zone";
  const std::string name = values.get_string(kSetting);
  if (cctz::time_zone zone; cctz::load_time_zone(name, &zone)) return;
  found.push_back(
      {kSetting,
       fmt::format("{}: there is no time zone '{}'; check the name, and that the package tzdata is installed",
                   kSetting, name)});
}

void check_table_catalog(const Values& values, bool has_store, std::vector<Complaint>& found) {
  const auto setting = [](std::string_view end) {
    return std::ranges::find(broker_settings(), fmt::format("tributary.table.catalog.{}", end),
                             &Setting::name);
  };
  const auto name_of = [&](std::string_view end) { return setting(end)->name; };
  const auto has = [&](std::string_view end) {
    return values.get_string(name_of(end)) != setting(end)->default_value;
  };
  const auto require = [&](bool is_right, std::string_view end, std::string_view fault) {
    if (!is_right) found.push_back({name_of(end), fmt::format("{}: {}", name_of(end), fault)});
  };
  const auto expect = [&](std::string_view end, const std::string& pattern, std::string_view wanted) {
    require(re2::RE2::FullMatch(values.get_string(name_of(end)), pattern), end,
            fmt::format("expected {}", wanted));
  };
  const std::string origin = R"(https?://(\[[0-9a-fA-F:.]+\]|[\w.-]+)(:\d{1,5})?)";
  expect("url", fmt::format(R"(({}(/[\w.~%/-]*)?)?)", origin), "http(s)://host[:port][/path]");
  require(!re2::RE2::PartialMatch(values.get_string(name_of("url")), "/v1/?$"), "url",
          "give the URL without /v1");
  expect("token.url", fmt::format(R"(({}(/[!"$-~]*)?)?)", origin), "http(s)://host[:port][/path]");
  expect("namespace", R"([^.\x00-\x1f]+(\.[^.\x00-\x1f]+)*)", "a name, or several with dots between them");
  expect("token", "[!-~]*", "only the token, without spaces");
  require(!has("url") || has_store, "url",
          fmt::format("tables need an archive; set {}", kAnyArchiveStoreSetting));
  for (const std::string_view end : {"ca.file", "client.id", "namespace", "token", "warehouse"})
    require(!has(end) || has("url"), end, "it needs tributary.table.catalog.url");
  for (const std::string_view end : {"client.secret", "scope", "token.url"})
    require(!has(end) || has("client.id"), end, "it needs tributary.table.catalog.client.id");
  require(!has("client.id") || has("client.secret"), "client.id",
          "it needs tributary.table.catalog.client.secret");
  require(!has("client.id") || !has("token"), "token", "set either a token or a client, not both");
}

}  // namespace

std::string_view archive_store_kind(const Values& values) {
  for (const std::string_view setting : kArchiveStoreSettings)
    if (!values.get_string(setting).empty()) return kind_in(setting);
  return "";
}

std::vector<Complaint> check_archive_store(const Values& values) {
  std::vector<Complaint> found;
  std::string_view first;
  for (const std::string_view setting : kArchiveStoreSettings) {
    if (values.get_string(setting).empty()) continue;
    if (first.empty())
      StoreChecks(values, first = setting, found).run();
    else
      found.push_back(
          {setting,
           fmt::format(
               "{} and {} are both set, but the archive can use only one object store; remove one of them",
               first, setting)});
  }
  if (!first.empty()) check_time_zone(values, found);
  check_table_catalog(values, !first.empty(), found);
  return found;
}

}  // namespace tributary::config
