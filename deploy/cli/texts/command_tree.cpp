#include "deploy/cli/texts/command_tree.hpp"

namespace starling::deploy {
namespace {

void gather(const command_description& command, const std::string& path,
            std::vector<placed_command>& into) {
  into.push_back({path, &command});
  for (const auto& below : command.commands) gather(below, path + ' ' + below.name, into);
}

}  // namespace

value_kind kind_of(std::string_view value_name) {
  if (value_name == "DIR") return value_kind::folder;
  const bool is_file = value_name == "FILE" || value_name == "OUT" || value_name == "MODEL" ||
                       value_name.ends_with(".npy");
  return is_file ? value_kind::file : value_kind::text;
}

std::vector<placed_command> all_commands(const command_description& program) {
  std::vector<placed_command> all;
  gather(program, "", all);
  return all;
}

std::string single_quoted(std::string_view text) {
  std::string out = "'";
  for (const char c : text) {
    if (c == '\'') {
      out += R"('\'')";
    } else {
      out += c;
    }
  }
  return out + '\'';
}

}  // namespace starling::deploy
