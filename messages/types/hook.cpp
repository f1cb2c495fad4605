#include "messages/types/hook.hpp"

#include "messages/module_options.hpp"

namespace starling {

namespace {

std::string how_to_build(std::string_view module) {
  const auto all = embedded::module_options;  // " name=OPTION" for each optional module
  const auto entry = ' ' + std::string(module) + '=';
  const auto found = all.find(entry);
  if (found == std::string_view::npos) return "deploy/build.sh";
  const auto option = all.substr(found + entry.size());
  return "cmake --preset release -D" + std::string(option.substr(0, option.find(' '))) +
         "=ON && deploy/build.sh";
}

}  // namespace

missing_module::missing_module(std::string_view module)
    : std::runtime_error("the module '" + std::string(module) +
                         "' is not in this build\nhint: use the whole Starling, built by: " +
                         how_to_build(module)) {}

}  // namespace starling
