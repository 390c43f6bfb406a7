// The standard streams of both programs. A stream may be full, closed, or a pipe without a reader.
#pragma once
#include <string_view>

namespace tributary {

// To be called first. A closed stream would give its number to the next socket or file, which then got what
// is printed. Afterwards its number is taken, and using it fails.
void reserve_standard_streams();

// What cannot be written is dropped: there is no other place to say so.
void print_error(std::string_view text);
// Returns false, and says why, if standard output has not taken all of it.
bool print_whole(std::string_view text);

}  // namespace tributary
