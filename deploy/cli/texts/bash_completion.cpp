#include "deploy/cli/texts/bash_completion.hpp"

#include <utility>

namespace starling::deploy {
namespace {

/// What comes before the tables: bash takes = for a word of its own, so the word that is being
/// typed is put together again, and the words before it lead to the command.
constexpr auto beginning =
    R"(  local typed=${COMP_WORDS[COMP_CWORD]} at=$COMP_CWORD path='' flag='' words='' kind='' i
  while ((at > 1)) && [[ $typed == =* || ${COMP_WORDS[at-1]} == = ]]; do
    typed=${COMP_WORDS[--at]}$typed
  done
  for ((i = 1; i < at; ++i)); do
    case "$path ${COMP_WORDS[i]}" in
)";

constexpr auto between = R"( path+=" ${COMP_WORDS[i]}" ;;
    esac
  done
  if [[ $typed == --*=* ]]; then
    flag=${typed%%=*} typed=${typed#*=}
  else
    flag=${COMP_WORDS[at-1]}
  fi
  case "$path $flag" in
)";

constexpr auto end = R"(      esac ;;
  esac
  mapfile -t COMPREPLY < <(
    [[ -n $words ]] && compgen -W "$words" -- "$typed"
    [[ $kind == file ]] && compgen -f -- "$typed"
    [[ $kind == folder ]] && compgen -d -- "$typed"
  )
  [[ -n $kind ]] && compopt -o filenames 2>/dev/null
  [[ ${#COMPREPLY[@]} == 1 && ${COMPREPLY[0]} == *= ]] && compopt -o nospace 2>/dev/null
  if [[ $typed == *=* && $COMP_WORDBREAKS == *=* ]]; then
    COMPREPLY=("${COMPREPLY[@]#"${typed%=*}="}")
  fi
}
complete -F _starling starling
)";

/// Branches of a `case`, in the order in which their bodies first came.
class branches {
 public:
  void add(const std::string& pattern, const std::string& body) {
    for (auto& [patterns, known] : all_) {
      if (known != body) continue;
      patterns += '|' + single_quoted(pattern);
      return;
    }
    all_.emplace_back(single_quoted(pattern), body);
  }
  [[nodiscard]] std::string text(const std::string& indent) const {
    std::string out;
    for (const auto& [patterns, body] : all_) {
      out += indent + patterns + ") " + body + (body.empty() ? ";;\n" : " ;;\n");
    }
    return out;
  }

 private:
  std::vector<std::pair<std::string, std::string>> all_;
};

std::string joined(const std::vector<std::string>& words) {
  std::string text;
  for (const auto& word : words) text += (text.empty() ? "" : " ") + word;
  return text;
}

/// What to offer for a value, as assignments.
std::string offered(const flag_description& one) {
  std::string body;
  if (!one.words.empty()) body = "words=" + single_quoted(joined(one.words));
  const auto kind = kind_of(one.value);
  if (kind != value_kind::text) {
    body += (body.empty() ? "" : " ") +
            std::string(kind == value_kind::file ? "kind=file" : "kind=folder");
  }
  return body;
}

std::string flags_of(const command_description& command) {
  std::vector<std::string> names;
  for (const auto& flag : command.flags) {
    names.insert(names.end(), flag.names.begin(), flag.names.end());
  }
  return "words=" + single_quoted(joined(names));
}

std::string arguments_of(const command_description& command) {
  std::vector<std::string> names;
  for (const auto& below : command.commands) names.push_back(below.name);
  if (!names.empty()) return "words=" + single_quoted(joined(names));
  return command.arguments.empty() ? "" : offered(command.arguments.front());
}

}  // namespace

std::string bash_completion(const command_description& program) {
  std::string commands;
  branches values;
  branches flags;
  branches arguments;
  for (const auto& [path, command] : all_commands(program)) {
    if (!path.empty()) commands += (commands.empty() ? "" : "|") + single_quoted(path);
    for (const auto& flag : command->flags) {
      if (flag.value.empty()) continue;
      for (const auto& name : flag.names) values.add(path + ' ' + name, offered(flag));
    }
    flags.add(path + " -", flags_of(*command));
    arguments.add(path + ' ', arguments_of(*command));
  }
  return "# Completion of " + program.name + " for bash: source this, or install it as\n" +
         "# /usr/share/bash-completion/completions/" + program.name + "\n_starling() {\n" +
         beginning + "      " + commands + ')' + between + values.text("    ") +
         "    *)\n      [[ $typed == -* ]] && flag=- || flag=''\n      case \"$path $flag\" in\n" +
         flags.text("        ") + arguments.text("        ") + end;
}

}  // namespace starling::deploy
