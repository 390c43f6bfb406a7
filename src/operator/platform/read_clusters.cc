#include <fmt/format.h>

#include "steps.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/uuid.h"
#include "tributary/config/setting.h"
#include "tributary/config/units.h"
#include "tributary/crypto/hash.h"

namespace tributary::platform {
namespace {

constexpr size_t kMostClusters = 200;
constexpr int64_t kMostBrokers = 500, kLastIdRange = 20;
constexpr Form kIdForm{R"(\w[\w-]{20}[AQgw])",
                       "a cluster ID has 22 characters; omit it to have one generated"};
constexpr Form kPlaceForm{R"(\w[\w./-]{0,62})", "use up to 63 letters, digits and _./-"};
constexpr Form kHostForm{
    R"(([a-z0-9][a-z0-9-]*\.)*(\d[\d-]*)?[a-z][a-z0-9-]*|((25[0-5]|2[0-4]\d|1?\d?\d)\.){3}(25[0-5]|2[0-4]\d|1?\d?\d))",
    "give a host name in lower case or an IPv4 address, without a port"};
constexpr Form kNamesForm{R"((\*\.)?[a-z0-9][a-z0-9-]*(\.[a-z0-9-]+)*)",
                          "give a host name in lower case, *.DOMAIN or an IPv4 address, without a port"};
constexpr Form kAddressForm{R"([a-z0-9][a-z0-9-]*(\.[a-z0-9-]+)*:\d+)", "write HOST:PORT in lower case"};
constexpr Form kUserForm{R"([A-Za-z][\w.@-]{0,99})", "use letters, digits and _.@-, beginning with a letter"};

// Settings that a field of the description decides, and that field.
constexpr std::pair<std::string_view, std::string_view> kDecidedSettings[] = {
    {"cluster.id", "id"},        {"default.replication.factor", "replicas"},
    {"broker.rack", "zones"},    {"node.id", "hosts"},
    {"broker.id", "hosts"},      {"topics", "topics"},
    {"users", "users"},          {"acls", "acls"},
    {"quotas", "quotas"},        {"links", "links"},
    {"tributary.link", "links"}, {"schema.registry.id.range", "schema_ids"}};

std::vector<std::string_view> shared_fields() {
  return {"region",   "zones",   "size",   "replicas", "hosts", "bootstrap", "names",
          "settings", "archive", "topics", "users",    "acls",  "quotas",    "schemas"};
}

// A later entry takes the place of an earlier one with its name.
std::vector<Declaration> last_of_each(std::vector<Declaration> all) {
  std::vector<Declaration> kept;
  std::map<std::string, size_t> places;
  for (Declaration& entry : all) {
    const auto [place, fresh] = places.emplace(entry.name, kept.size());
    (fresh ? kept.emplace_back() : kept[place->second]) = std::move(entry);
  }
  return kept;
}

// Merges maps by key, at each depth. Any other value takes the place of the earlier one, unless it is empty.
void merge_into(Reader& reader, YamlNode& earlier, YamlNode later) {
  if (later.kind == YamlNode::Kind::kNull) return;
  if (earlier.kind != YamlNode::Kind::kMap || later.kind != YamlNode::Kind::kMap) {
    earlier = std::move(later);
    return;
  }
  std::map<std::string, size_t> places;
  for (size_t i = 0; i < earlier.keys.size(); ++i) places.emplace(earlier.keys[i].first, i);
  for (auto& [key, value] : reader.entries(&later)) {
    if (const auto place = places.find(key); place != places.end()) {
      earlier.keys[place->second].second = value.position;
      merge_into(reader, earlier.items[place->second], std::move(value));
    } else {
      earlier.keys.emplace_back(key, value.position);
      earlier.items.push_back(std::move(value));
    }
  }
}

std::string derived_id(std::string_view platform, std::string_view cluster) {
  const std::string digest = crypto::digest(crypto::Hash::kSha256, fmt::format("{}/{}", platform, cluster));
  Uuid id;
  std::copy_n(digest.begin(), id.bytes.size(), id.bytes.begin());
  id.bytes[0] &= 0x7f;  // so the text begins with a letter
  return id.to_string();
}

// Reads one cluster from the platform's fields, its kind's and its own.
class ClusterReader {
 public:
  ClusterReader(Reader& reader, Cluster& cluster) : reader_(reader), cluster_(cluster) {}

  void add_layer(YamlNode layer) {
    put_cluster_name(layer, cluster_.name);
    if (const YamlNode* size = field_of(layer, "size")) read_size(*size);
    add_settings("", field_of(layer, "settings"));
    add_settings("tributary.archive.", field_of(layer, "archive"));
    merge_into(reader_, topics_, map_node(reader_.entries(field_of(layer, "topics"))));
    merge_into(reader_, schemas_, map_node(reader_.entries(field_of(layer, "schemas"))));
    std::ranges::move(Reader::items(field_of(layer, "acls")), std::back_inserter(cluster_.acls));
    std::ranges::move(Reader::items(field_of(layer, "quotas")), std::back_inserter(cluster_.quotas));
    for (const YamlNode& user : Reader::items(field_of(layer, "users")))
      cluster_.users.push_back({reader_.text(&user, kUserForm), user});
    std::ranges::move(reader_.entries(&layer), std::back_inserter(fields_));
  }

  void finish(const std::string& platform) {
    cluster_.topics = reader_.entries(&topics_);
    for (auto* list : {&cluster_.settings, &cluster_.users}) *list = last_of_each(std::move(*list));
    const YamlNode fields = map_node(last_of_each(std::move(fields_)), cluster_.position);
    if (const YamlNode* id = field_of(fields, "id")) cluster_.id = reader_.text(id, kIdForm);
    cluster_.region = reader_.text(field_of(fields, "region"), kPlaceForm);
    cluster_.replicas = reader_.number(field_of(fields, "replicas"), 1, kMostBrokers).value_or(3);
    if (const YamlNode* zones = reader_.required(fields, "zones")) read_zones(*zones);
    if (const YamlNode* hosts = reader_.required(fields, "hosts")) read_hosts(*hosts);
    read_names(fields);
    read_registry(fields);
    // The names that Marathon and Kubernetes give the brokers.
    add_name("*.marathon.mesos");
    add_name(fmt::format("{}-{}.marathon.l4lb.thisdcos.directory", platform, cluster_.name));
    add_name("*.default.svc.cluster.local");
    add_name(fmt::format("*.{}.svc.cluster.local", platform));
  }

 private:
  void read_registry(const YamlNode& fields) {
    cluster_.schemas = read_schemas(reader_, schemas_);
    const YamlNode* range = field_of(fields, "schema_ids");
    cluster_.schema_ids = reader_.number(range, 0, kLastIdRange);
    const auto has_port = [&] {
      return std::ranges::count(cluster_.settings, "schema.registry.listen", &Declaration::name) > 0;
    };
    if (range == nullptr && (has_port() || !cluster_.schemas.empty()))
      reader_.error(cluster_.position, fmt::format("the schema registry of cluster {} needs an ID range; add "
                                                   "\"schema_ids\" with a number that no other cluster has",
                                                   cluster_.title));
    if (!cluster_.schema_ids) return;
    cluster_.settings.push_back({"schema.registry.id.range", *range});
    if (!has_port())
      cluster_.settings.push_back(
          {"schema.registry.listen",
           text_node(fmt::format("0.0.0.0:${{PORT_SCHEMAS:-{}}}", kSchemasPort), range->position)});
  }

  void read_size(const YamlNode& fields) {
    reader_.allow_only(fields, {"brokers", "cpus", "memory", "disk"});
    Size& size = cluster_.size;
    size.brokers = reader_.number(field_of(fields, "brokers"), 3, kMostBrokers).value_or(size.brokers);
    size.cpus = reader_.number(field_of(fields, "cpus"), 1, 1024).value_or(size.cpus);
    size.memory_mib = reader_.mebibytes(field_of(fields, "memory"), 256).value_or(size.memory_mib);
    size.disk_mib = reader_.mebibytes(field_of(fields, "disk"), 1024).value_or(size.disk_mib);
  }

  void add_settings(const std::string& prefix, const YamlNode* map) {
    for (auto& [key, value] : reader_.entries(map)) {
      if (value.kind == YamlNode::Kind::kMap) {
        add_settings(prefix + key + ".", &value);
      } else {
        check_setting(prefix + key, value);
        cluster_.settings.push_back({prefix + key, std::move(value)});
      }
    }
  }

  void check_setting(const std::string& name, const YamlNode& value) {
    for (const auto& [setting, field] : kDecidedSettings) {
      if ((name + ".").starts_with(fmt::format("{}.", setting)))
        reader_.error(value.position,
                      fmt::format("{} is not allowed under \"settings\"; use {:?}", setting, field));
    }
    const std::string_view base = config::listener_override_base(name);
    const config::Setting* setting = config::find_setting(base.empty() ? name : base);
    if (setting != nullptr && setting->secret() && value.text.find("${") == std::string::npos)
      reader_.error(value.position,
                    name + " is a secret; write ${VARIABLE}, and list the variable in secrets.variables");
  }

  void read_zones(const YamlNode& zones) {
    cluster_.zones = reader_.distinct_texts(&zones, kPlaceForm);
    check_replicas(cluster_.replicas, zones.position);
    for (const Declaration& topic : cluster_.topics) {
      if (const YamlNode* factor = field_of(topic.fields, "replication.factor"))
        check_replicas(config::parse_integer(factor->text).value_or(0), factor->position);
    }
    if (std::ssize(cluster_.zones) > cluster_.size.brokers)
      reader_.error(zones.position, fmt::format("cluster {} has {} zones, but only {} brokers", cluster_.name,
                                                cluster_.zones.size(), cluster_.size.brokers));
  }

  void check_replicas(int64_t replicas, Position position) {
    if (replicas <= std::ssize(cluster_.zones)) return;
    reader_.error(position, fmt::format("{0} replicas need {0} zones, but cluster {1} has {2}; replicas in "
                                        "one zone would be lost together",
                                        replicas, cluster_.name, cluster_.zones.size()));
  }

  void read_hosts(YamlNode hosts) {
    if (hosts.text.find("{n}") != std::string::npos) {
      std::vector<std::string> numbered;
      for (int64_t n = 1; n <= cluster_.size.brokers; ++n)
        numbered.push_back(replaced(hosts.text, "{n}", std::to_string(n)));
      hosts = list_node(numbered, hosts.position);
    }
    cluster_.hosts = reader_.distinct_texts(&hosts, kHostForm);
    if (std::ssize(cluster_.hosts) != cluster_.size.brokers)
      reader_.error(hosts.position, fmt::format("cluster {} needs a host for each of its {} brokers, but has "
                                                "{}; give a list, or a name with {{n}}",
                                                cluster_.name, cluster_.size.brokers, cluster_.hosts.size()));
  }

  void read_names(const YamlNode& fields) {
    cluster_.names = cluster_.hosts;
    const YamlNode* bootstrap = field_of(fields, "bootstrap");
    for (const std::string& address : reader_.distinct_texts(bootstrap, kAddressForm)) {
      if (!address.empty() && !parse_endpoint(address))
        reader_.error(bootstrap->position, fmt::format("the port of {} is out of range", address));
      cluster_.bootstrap.push_back(address);
      add_name(split_address(address).host);
    }
    for (const std::string& name : reader_.distinct_texts(field_of(fields, "names"), kNamesForm))
      add_name(name);
    if (!cluster_.bootstrap.empty()) return;
    for (size_t i = 0; i < std::min<size_t>(3, cluster_.hosts.size()); ++i)
      cluster_.bootstrap.push_back(join_address(cluster_.hosts[i], kClientsPort));
  }

  void add_name(std::string_view name) {
    if (std::ranges::count(cluster_.names, name) == 0) cluster_.names.emplace_back(name);
  }

  Reader& reader_;
  Cluster& cluster_;
  std::vector<Declaration> fields_;
  YamlNode topics_, schemas_;
};

const Declaration* kind_of(Reader& reader, const YamlNode& cluster, const std::vector<Declaration>& kinds) {
  const YamlNode* name = field_of(cluster, "kind");
  if (name == nullptr) return nullptr;
  std::vector<std::string_view> names;
  for (const Declaration& kind : kinds) {
    if (kind.name == name->text) return &kind;
    names.push_back(kind.name);
  }
  reader.error(name->position, fmt::format("unknown kind {:?}{}", name->text, suggestion(name->text, names)));
  return nullptr;
}

void check_distinct(Reader& reader, const Description& description) {
  std::map<std::string, std::string> owners;
  for (const Cluster& cluster : description.clusters) {
    const auto claim = [&](const std::string& what) {
      if (const auto [first, fresh] = owners.emplace(what, cluster.title); !fresh)
        reader.error(cluster.position,
                     fmt::format("clusters {} and {} have the same {}", first->second, cluster.title, what));
    };
    claim("name " + cluster.title);
    if (cluster.name != cluster.title) claim("name " + cluster.name);
    claim("id " + cluster.id);
    if (cluster.schema_ids) claim(fmt::format("schema_ids {}", *cluster.schema_ids));
    for (const std::string& host : cluster.hosts) claim("host " + host);
  }
}

}  // namespace

Members read_clusters(Reader& reader, const YamlNode& root, Description& description) {
  Members members;
  const auto kinds = reader.entries(field_of(root, "kinds"));
  for (const auto& [name, fields] : kinds) {
    reader.allow_only(fields, shared_fields());
    members.try_emplace(name);
  }
  auto own_fields = shared_fields();
  own_fields.insert(own_fields.end(), {"kind", "id", "formerly", "schema_ids"});
  for (const auto& [name, fields] : reader.entries(reader.required(root, "clusters"))) {
    const size_t index = description.clusters.size();
    if (index == kMostClusters) {
      reader.error(fields.position, fmt::format("a platform has at most {} clusters", kMostClusters));
      break;
    }
    reader.allow_only(fields, own_fields);
    const Declaration* kind = kind_of(reader, fields, kinds);
    if (kind == nullptr && field_of(fields, "kind") != nullptr) continue;
    if (!reader.check(name, kLabelForm, fields.position)) continue;
    const std::string former = reader.text(field_of(fields, "formerly"), kLabelForm);
    // The folder of Marathon's apps has a file with that name.
    if (name == "one-node" || former == "one-node" || !members.emplace(name, std::vector{index}).second)
      reader.error(fields.position, fmt::format("the name {} is taken; choose another one", name));
    Cluster& cluster = description.clusters.emplace_back();
    cluster.name = former.empty() ? name : former;
    cluster.title = name;
    cluster.position = fields.position;
    cluster.id = derived_id(description.name, cluster.name);
    ClusterReader layers(reader, cluster);
    if (const YamlNode* archive = field_of(root, "archive"))
      layers.add_layer(map_node({{"archive", *archive}}));
    if (kind != nullptr) {
      members[kind->name].push_back(index);
      layers.add_layer(kind->fields);
    }
    layers.add_layer(fields);
    layers.finish(description.name);
  }
  if (!reader.has_errors()) check_distinct(reader, description);
  return members;
}

}  // namespace tributary::platform
