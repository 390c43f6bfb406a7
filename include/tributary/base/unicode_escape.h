// The escapes of JSON and of Java's properties, such as \u00fc.
#pragma once
#include <string>
#include <string_view>

namespace tributary {

// Moves the character of the escape at the front of `text` to `out`, as UTF-8. A surrogate pair is two
// escapes. Returns false, and changes nothing, if there is no such character.
bool take_unicode_escape(std::string_view& text, std::string& out);

}  // namespace tributary
