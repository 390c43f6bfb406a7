// The addresses in $id and $ref. They are only names: nothing is ever fetched. Pure functions.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace tributary::schema::json_schema {

struct Address {
  std::string document;
  std::string fragment;  // decoded, without the #
};

// Resolves a reference against the address of the document in which it stands.
Address resolve(std::string_view base, std::string_view reference);

// Returns the names in a JSON pointer.
std::vector<std::string> steps_of(std::string_view pointer);

}  // namespace tributary::schema::json_schema
