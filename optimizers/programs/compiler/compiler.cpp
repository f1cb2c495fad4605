#include "optimizers/programs/compiler/compiler.hpp"

#include <algorithm>
#include <stdexcept>

#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::programs {
namespace {

void require_identifier(const std::string& name, const char* what) {
  if (!is_identifier(name))
    throw std::invalid_argument(what + (" cannot be named \"" + messages::printable(name)) +
                                "\"; a name must have 1 to 200 letters, digits, _, - and .");
}

std::vector<std::string> names_of_passes(const std::vector<pass>& passes) {
  std::vector<std::string> names;
  for (const auto& each : passes) names.push_back(each.name);
  return names;
}

}  // namespace

compiler& compiler::bind(role kind, const std::string& slot, const std::string& component) {
  require_identifier(slot, "a slot");
  require_identifier(component, "a component");
  bindings_.push_back({kind, slot, component});
  return *this;
}

compiler& compiler::deadline(std::chrono::milliseconds limit) {
  if (limit.count() <= 0) throw std::invalid_argument("a deadline must be at least 1 ms");
  deadline_ = limit;
  return *this;
}

compiler& compiler::remove_pass(const std::string& name) {
  if (std::erase_if(passes_, [&name](const pass& each) { return each.name == name; }) == 0)
    throw std::invalid_argument("there is no pass \"" + messages::printable(name) +
                                "\"; there are " + messages::listed(names_of_passes(passes_)));
  return *this;
}

compiler& compiler::insert_pass(std::size_t index, pass added) {
  require_identifier(added.name, "a pass");
  if (index > passes_.size())
    throw std::invalid_argument("a pass can be inserted at 0 to " + std::to_string(passes_.size()));
  passes_.insert(passes_.begin() + static_cast<std::ptrdiff_t>(index), std::move(added));
  return *this;
}

messages::result<std::string, program_error> compiler::compile(std::string_view recorded) const {
  try {
    compilation unit{read_program(recorded), bindings_, deadline_};
    if (!places_of(unit.file).empty())
      throw program_error(fault::malformed, "the program is compiled already");
    for (const auto& each : passes_) each.run(unit);
    write_passport(unit.file, {graph_hash(unit.file), names_of_passes(passes_), unit.bindings,
                               unit.disclosure});
    return optimizers::write_onnx(unit.file);
  } catch (const program_error& error) {
    return messages::failure{error};
  }
}

}  // namespace starling::programs
