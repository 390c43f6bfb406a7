// Topics whose records are in the bucket.
#pragma once
#include "scenarios/site.h"
#include "world/bucket.h"

namespace tributary::sim::daemon {

inline constexpr const char* kTiered =
    "-c remote.storage.enable=true -c local.retention.ms=1 -c segment.ms=1000";

// Before nodes start. It backs these topics up, twice a second.
void use_bucket(Site& site, const std::string& topics = "");
void use_hourly_files(Site& site, const std::string& topics);  // and backs `orders` up

// ---- the bucket

std::string cluster_in_bucket();  // the id of the first that has archived `orders`
Words keys_with(const Words& parts);
Words stored_segments(const std::string& topic, int partition = 0);
Range offsets_of(const std::string& key);  // as the name of a segment has them
void wait_for_upload(const std::string& topic, int end, int partition = 0);
std::string object_at(const std::string& key);
bool progress_has(std::string_view text);

// The N of each <value-N>, as it occurs; and in order, of the hourly files whose keys match a regular
// expression.
Ids numbers_in(std::string_view text);
Ids hourly_rows(const std::string& pattern = "");

using Objects = std::map<std::string, std::string>;
Objects lose(const Words& keys);
void put_back(const Objects& objects);

// Requests with this method, or any, and with this in their key fail. The store says "AccessDenied".
void deny(const std::string& method = "", const std::string& part = "");
void overload(const std::string& method = "", const std::string& part = "");  // the client may try again
void admit_all();

// ---- records. An hour has 100 of them, from offset 100 * number on. Their values are their offsets.

TimestampMs hour(double number);  // hour 0 was a day ago
void write_hour(const Operator& site, const std::string& topic, int number, int partition = 0);
// Each hour gets objects of its own.
void fill_hours(const Operator& site, const std::string& topic, int hours, int partition = 0);
void create_filled(const Operator& site, const std::string& topic, int hours, const char* options = "");
void create_tiered(const Site& site, const std::string& topic, int hours);  // no disk keeps them
Words values_of_hours(const Ids& numbers);
Words objects_of_hour(const std::string& topic, int number, int partition = 0);
// Waits until no disk has records of partition 0 below `end`.
void leave_disks(const Site& site, const std::string& topic, Offset end);

void status_says(const Operator& site, int code, const Words& texts = {});  // waits for that

}  // namespace tributary::sim::daemon
