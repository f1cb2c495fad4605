#pragma once

#include <string>
#include <vector>

#include "optimizers/programs/graph/nodes.hpp"

namespace starling::programs {

inline constexpr int passport_version = 1;

/// Which type of component fills a slot.
struct binding {
  role kind = role::data;
  std::string slot{};
  std::string component{};

  friend bool operator==(const binding&, const binding&) = default;
};

/// What the compiler says of a file, in its metadata. A site takes only the bindings from it.
struct passport {
  std::string graph_hash{};
  std::vector<std::string> passes{};
  std::vector<binding> bindings{};  ///< As written: a slot may occur twice.
  std::string disclosure{};
};

void write_passport(program_file& file, const passport& contents);
/// Throws: program_error of kind not_compiled, wrong_version or bad_bindings.
passport read_passport(const program_file& file);

/// BLAKE2b-256 of the file without its metadata and source lines, in hexadecimal.
std::string graph_hash(const program_file& file);

/// Throws: program_error of kind malformed.
program_file read_program(std::string_view bytes);
/// The places that a compiled file has parts for, the centre first.
std::vector<std::string> places_of(const program_file& file);

}  // namespace starling::programs
