// The schema in the body of a request, and how it compares with the versions of its subject.
#pragma once
#include "rest/exchange.h"

namespace tributary::schema::rest {

class Candidate {
 public:
  // A body without a schema means that of `previous`, if there is one.
  static Answer<Candidate> read(const Exchange& exchange, const std::string& subject,
                                const Version* previous = nullptr);

  // Returns the newest of the versions that is the same schema. Metadata and rules count only if the request
  // has them.
  VersionPtr find_among(const std::vector<VersionPtr>& versions) const;
  // Returns why the level in force does not let it follow these versions, which begin with the oldest.
  Answer<std::vector<std::string>> conflicts_with(std::vector<VersionPtr> versions) const;
  // Another registry may have stored an invalid schema. It can be looked up and imported, but not added.
  Answer<void> check_valid() const;
  // Only this cluster's own versions are kept for those that refer to them.
  Answer<void> check_references_stay() const;
  // Takes over the metadata and the rules that the request leaves out, and merges those of the config. From
  // then on they count. `previous` may be null.
  void inherit(const Version* previous);
  // Writes the number into the metadata, if the request names a version or the metadata has one.
  void note_number(int32_t next);
  // Returns this one with the text as it was sent, unless that is a descriptor. Its GUID depends on the text.
  Definition as_sent() const;
  const Config& config() const { return config_; }
  bool is_normalized() const { return form_ == Form::kNormalized; }

  Definition definition;        // with the printed text
  int32_t id = 0, number = 0;   // that the request names; 0: none
  bool must_be_latest = false;  // the request names the version -1
  std::optional<Guid> guid;     // that it names

 private:
  Candidate(const Exchange& exchange, const std::string& subject);
  Answer<void> read_members(const Json& body);
  Answer<void> read_references(const Json& list);
  Answer<void> parse_text();
  bool is_descriptor() const;
  bool has_annotations_of(const Definition& stored) const;
  bool has_references_of(const Version& version) const;
  VersionPtr find_respelled(const std::vector<VersionPtr>& versions) const;
  std::vector<std::string> reserved_conflicts(const Version* previous) const;
  Answer<void> compare(const Version& version, std::vector<std::string>& conflicts) const;

  const Exchange& exchange_;
  std::string subject_, sent_text_;
  Config config_;
  Form form_;
  SchemaPtr schema_;
  std::optional<Error> fault_;
  std::optional<std::string> linked_reference_;  // its name
  bool has_metadata_ = false, has_rules_ = false;
  bool inherits_number_ = false;  // the metadata may have that of the previous version
};

}  // namespace tributary::schema::rest
