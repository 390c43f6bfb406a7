#include "tributary/table/erasure.h"

#include <fmt/format.h>

#include "data_files.h"
#include "tributary/formats/avro_encoding.h"

namespace tributary::table {
namespace {

std::optional<ByteView> take_optional_bytes(formats::AvroInput& in) {
  return in.take_long() == 0 ? std::nullopt : std::optional(in.take_bytes());
}

// The columns are those of row_types().
formats::RowContent content_of(ByteView row) {
  formats::AvroInput in(row);
  formats::RowContent content{{static_cast<int32_t>(in.take_long()), in.take_long(), in.take_long()}};
  in.take_long();
  content.key = take_optional_bytes(in);
  const bool is_tombstone = in.take(1)[0] != 0;
  in.take_long();
  take_optional_bytes(in);
  for (int64_t headers = in.take_long(); headers > 0; headers = headers > 1 ? headers - 1 : in.take_long()) {
    in.take_bytes();
    take_optional_bytes(in);
  }
  if (in.take_long() != 0) in.take_long();
  const std::optional<ByteView> text = take_optional_bytes(in), bytes = take_optional_bytes(in);
  content.value = bytes ? bytes : text;
  content.has_bytes_of_value = is_tombstone || content.value;
  return content;
}

bool any_manifest(const Manifest&) { return true; }

}  // namespace

Result<std::vector<std::string>> RowEraser::open() {
  TRIBUTARY_TRY(table_.refresh());
  std::vector<std::string> keys;
  if (!table_.exists()) return keys;
  TRIBUTARY_ASSIGN(const auto files, table_.files(any_manifest));
  for (const DataFile& file : files) keys.push_back(table_.key_of(file.name));
  return keys;
}

Result<std::vector<std::string>> RowEraser::other_files() const {
  const Place& place = table_.place();
  std::vector<std::string> folders, keys;
  TRIBUTARY_TRY(archive::list_all(place.store, {place.folder(), "", "/"}, [&](const archive::Listing& part) {
    folders.append_range(part.prefixes);
  }));
  for (const std::string& folder : folders) {
    if (folder == place.versions_folder() || (table_.exists() && folder == table_.key_of(""))) continue;
    TRIBUTARY_TRY(
        archive::list_all(place.store, {folder + "data/", "", ""}, [&](const archive::Listing& part) {
          for (const archive::Listing::Object& file : part.objects) keys.push_back(file.key);
        }));
  }
  return keys;
}

Status RowEraser::read(const std::string& key, const formats::ErasesRow& visit) const {
  TRIBUTARY_ASSIGN(const auto file, table_.place().store.get(key, 0, UINT64_MAX));
  TRIBUTARY_ASSIGN(const auto untyped, format_of({}, {}));
  return untyped.read(file, [&](ByteView row) { return visit(content_of(row)).map([](bool) {}); });
}

Status RowEraser::with_retries(const std::function<Status()>& commit) {
  constexpr int kMostAttempts = 5;
  for (int attempt = 1;; ++attempt) {
    TRIBUTARY_TRY(table_.refresh());
    if (!table_.exists()) return fail(Errc::kBusy, "the table is being dropped");
    Status done = commit();
    if (done || done.error().code != Errc::kExists || attempt == kMostAttempts) return done;
  }
}

Status RowEraser::erase(const std::string& key, const formats::ErasesRow& erases) {
  return with_retries([&] { return try_to_erase(key, erases); });
}

Status RowEraser::try_to_erase(const std::string& key, const formats::ErasesRow& erases) {
  TRIBUTARY_ASSIGN(const auto files, table_.files(any_manifest));
  const auto old =
      std::ranges::find_if(files, [&](const DataFile& one) { return table_.key_of(one.name) == key; });
  if (old == files.end()) return {};
  const Metadata& metadata = table_.metadata();
  TRIBUTARY_ASSIGN(auto format, format_of(metadata.names, metadata.fields()));
  Commit commit(table_, metadata, terms_);
  FileBuilder rest(metadata.kind, format);
  TRIBUTARY_TRY(read_rows(table_, *old, format, [&](ByteView row) {
    return erases(content_of(row)).map([&](bool goes) {
      if (!goes) rest.add_row(row);
    });
  }));
  TRIBUTARY_TRY(rest.flush(commit));
  commit.remove(*old);
  return std::move(commit).finish();
}

// A sweep ends at a version, and a commit that has failed has left files for the next one. So a commit that
// changes nothing takes that version first.
Status RowEraser::forget_history() {
  TRIBUTARY_TRY(with_retries([this] { return Commit(table_, table_.metadata(), terms_).finish(); }));
  TRIBUTARY_TRY(with_retries([this] {
    Metadata next = table_.metadata();
    next.swept = next.checkpoint = {next.version, terms_.now, next.current().manifest_list};
    return Commit(table_, std::move(next), terms_).finish();
  }));
  // The writer may have swept already.
  return with_retries(
      [this] { return table_.metadata().swept.manifest_list.empty() ? Status() : table_.sweep(); });
}

}  // namespace tributary::table
