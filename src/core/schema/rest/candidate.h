// The schema in the body of a request, and how it compares with the versions of its subject.
#pragma once
#include "rest/exchange.h"

namespace tributary::schema::rest {

class Candidate {
 public:
  static Answer<Candidate> read(const Exchange& exchange, const std::string& subject);

  // Returns the newest of the versions that is the same schema. Metadata and rules count only if the request
  // has them.
  VersionPtr find_among(const std::vector<VersionPtr>& versions) const;
  // Returns why the level in force does not let it follow these versions, which begin with the oldest.
  Answer<std::vector<std::string>> conflicts_with(std::vector<VersionPtr> versions) const;
  // Another registry may have stored an invalid schema. It can be looked up and imported, but not added.
  Answer<void> check_valid() const;
  // Only this cluster's own versions are kept for those that refer to them.
  Answer<void> check_references_stay() const;
  // Takes over the metadata and the rules that the request leaves out. From then on they count.
  void inherit(const Definition& previous);

  Definition definition;  // with the printed text
  std::string sent_text;
  int32_t id = 0, number = 0;  // that the request names; 0: none

 private:
  Candidate(const Exchange& exchange, const std::string& subject);
  Answer<void> read_members(const Json& body);
  Answer<void> read_references(const Json& list);
  Answer<void> parse_text();
  bool has_references_of(const Version& version) const;
  Answer<void> compare(const Version& version, std::vector<std::string>& conflicts) const;

  const Exchange& exchange_;
  std::string subject_;
  Config config_;
  Form form_;
  SchemaPtr schema_;
  std::optional<Error> fault_;
  std::optional<std::string> linked_reference_;  // its name
  bool has_metadata_ = false, has_rules_ = false;
};

}  // namespace tributary::schema::rest
