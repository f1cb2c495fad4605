#include "optimizers/programs/graph/passport.hpp"

#include <algorithm>
#include <array>
#include <sstream>

#include <sodium.h>

#include "messages/text/printable.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {
namespace {

constexpr const char* passport_version_key = "starling.passport.version";
constexpr const char* passport_hash_key = "starling.passport.graph_hash";
constexpr const char* passport_passes_key = "starling.passport.passes";
constexpr const char* passport_bindings_key = "starling.passport.bindings";
constexpr const char* passport_disclosure_key = "starling.passport.disclosure";
constexpr std::size_t passport_lines_max = 1024;

std::string passport_entry(const program_file& file, const char* key) {
  const auto found = file.notes.find(key);
  return found == file.notes.end() ? "" : found->second;
}

std::vector<std::string> passport_lines(const program_file& file, const char* key) {
  std::istringstream text(passport_entry(file, key));
  std::vector<std::string> lines;
  for (std::string line; std::getline(text, line);) {
    if (lines.size() == passport_lines_max)
      throw program_error(fault::bad_bindings, std::string(key) + " has more than " +
                                                   std::to_string(passport_lines_max) + " lines");
    lines.push_back(line);
  }
  return lines;
}

binding parse_binding(const std::string& line) {
  std::istringstream words(line);
  std::string kind;
  std::string rest;
  binding parsed;
  words >> kind >> parsed.slot >> parsed.component >> rest;
  const auto known = parse_role(kind);
  if (!known || !is_identifier(parsed.slot) || !is_identifier(parsed.component) || !rest.empty())
    throw program_error(fault::bad_bindings,
                        "the binding \"" + messages::printable(line.substr(0, name_bytes_max)) +
                            "\" is not a role, a slot and a component, such as " +
                            "\"data patients csv_table\"");
  parsed.kind = *known;
  return parsed;
}

}  // namespace

void write_passport(program_file& file, const passport& contents) {
  std::ostringstream passes;
  for (const auto& name : contents.passes) passes << name << '\n';
  std::ostringstream bindings;
  for (const auto& each : contents.bindings)
    bindings << to_string(each.kind) << ' ' << each.slot << ' ' << each.component << '\n';
  file.notes[passport_version_key] = std::to_string(passport_version);
  file.notes[passport_hash_key] = contents.graph_hash;
  file.notes[passport_passes_key] = passes.str();
  file.notes[passport_bindings_key] = bindings.str();
  file.notes[passport_disclosure_key] = contents.disclosure;
}

passport read_passport(const program_file& file) {
  if (!file.notes.contains(passport_version_key))
    throw program_error(fault::not_compiled,
                        "the file is not a compiled program: it has no passport. Compile it, or "
                        "make one with `starling program build`");
  const auto version = passport_entry(file, passport_version_key);
  if (version != std::to_string(passport_version))
    throw program_error(fault::wrong_version, "the program has the format version " +
                                                  messages::printable(version.substr(0, 20)) +
                                                  "; this release reads version " +
                                                  std::to_string(passport_version));
  passport contents{.graph_hash = passport_entry(file, passport_hash_key),
                    .passes = passport_lines(file, passport_passes_key),
                    .disclosure = passport_entry(file, passport_disclosure_key)};
  for (const auto& line : passport_lines(file, passport_bindings_key))
    contents.bindings.push_back(parse_binding(line));
  return contents;
}

std::string graph_hash(const program_file& file) {
  auto bare = file;
  bare.notes.clear();
  const auto drop_source = [](node& each) { each.source.clear(); };
  edit_each_node(bare.nodes, drop_source);
  for (auto& function : bare.functions) edit_each_node(function.nodes, drop_source);
  const auto bytes = optimizers::write_onnx(bare);
  std::array<unsigned char, 32> digest{};
  crypto_generichash(digest.data(), digest.size(),
                     reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), nullptr,
                     0);
  std::array<char, 65> hexadecimal{};
  return sodium_bin2hex(hexadecimal.data(), hexadecimal.size(), digest.data(), digest.size());
}

program_file read_program(std::string_view bytes) {
  if (bytes.size() > file_bytes_max)
    throw program_error(fault::malformed, "the program file exceeds 64 MiB");
  try {
    return optimizers::read_onnx_exact(bytes);
  } catch (const std::runtime_error& error) {
    throw program_error(fault::malformed,
                        "the program cannot be read as ONNX: " + messages::printable(error.what()));
  }
}

std::vector<std::string> places_of(const program_file& file) {
  std::vector<std::string> places;
  for (const auto& function : file.functions)
    if (function.domain == part_domain && is_identifier(function.name))
      places.push_back(function.name);
  std::stable_partition(places.begin(), places.end(),
                        [](const std::string& place) { return place == centre; });
  return places;
}

}  // namespace starling::programs
