#include "deploy/cli/texts/manual.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstdint>

#include "deploy/cli/texts/help_phrases.hpp"

namespace starling::deploy {
namespace {

constexpr auto environment = R"(.SH ENVIRONMENT
.TP
.BI STARLING_ SECTION_KEY
Overrides a key of the swarm file: STARLING_ROUNDS_MAX=40 sets rounds.max to 40.
Options take precedence over environment variables, which take precedence over the file.
.TP
.B OPENBLAS_CORETYPE
Selects the OpenBLAS kernel for matrix operations.
The program sets it automatically if OpenBLAS does not recognise the processor.
)";

constexpr auto examples = R"(.SH EXAMPLES
Create a swarm file from a preset, run it, and write the results to the directory out:
.PP
.nf
starling config quickstart \-o my.yaml
starling run my.yaml \-\-report out
.fi
.PP
Repeat the run with a different topology and seed:
.PP
.nf
starling run my.yaml \-\-set topology.kind=ring \-\-seed 8
.fi
)";

/// The code point that begins at `text`, which then begins after it; UTF-8.
char32_t take_character(std::string_view& text) {
  const auto byte = static_cast<unsigned char>(text.front());
  const std::size_t length = byte < 0x80U ? 1 : byte < 0xe0U ? 2 : byte < 0xf0U ? 3 : 4;
  char32_t point = length == 1 ? byte : byte & (0xffU >> (length + 1));
  for (std::size_t i = 1; i < length && i < text.size(); ++i) {
    point = (point << 6U) | (static_cast<unsigned char>(text[i]) & 0x3fU);
  }
  text.remove_prefix(std::min(length, text.size()));
  return point;
}

/// Text as troff shows it: a hyphen that can be copied, no request at the beginning of a line.
std::string for_troff(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const char32_t point = take_character(text);
    const bool begins_line = out.empty() || out.back() == '\n';
    if (begins_line && (point == U'.' || point == U'\'')) out += "\\&";
    if (point == U'-') {
      out += "\\-";
    } else if (point == U'\\') {
      out += "\\e";
    } else if (point < 0x80U) {
      out += static_cast<char>(point);
    } else {
      std::array<char, 8> digits{};
      const auto [last, error] = std::to_chars(digits.data(), digits.data() + digits.size(),
                                               static_cast<std::uint32_t>(point), 16);
      std::string number(digits.data(), last);
      for (char& c : number) c = c >= 'a' ? static_cast<char>(c - 'a' + 'A') : c;
      out += "\\[u" + std::string(number.size() < 4 ? 4 - number.size() : 0, '0') + number + ']';
    }
  }
  return out;
}

std::string bold(std::string_view text) {
  return "\\fB" + for_troff(text) + "\\fR";
}

std::string italic(std::string_view text) {
  return "\\fI" + for_troff(text) + "\\fR";
}

std::string troff_line(const std::string& text) {
  return for_troff(plain_text(text)) + '\n';
}

std::string troff_closing(const command_description& command) {
  std::string text;
  for (const auto& paragraph : closing_paragraphs(command)) text += ".PP\n" + troff_line(paragraph);
  return text;
}

std::string entry(const flag_description& flag) {
  std::string text = ".TP\n";
  for (const auto& name : flag.names) text += (text.size() > 4 ? ", " : "") + bold(name);
  if (!flag.value.empty()) text += ' ' + italic(flag.value);
  return text + '\n' + troff_line(full_description(flag));
}

std::string command_section(const std::string& full_name, const command_description& command) {
  std::string text = ".SS " + troff_line(full_name) + troff_line(command.sentence + '.');
  text += ".PP\n" + troff_line("Usage: " + usage_line(full_name, command));
  for (const auto& argument : command.arguments) {
    flag_description plain = argument;
    plain.value.clear();
    text += entry(plain);
  }
  for (const auto& flag : command.flags) {
    if (flag.names.back() != "--help") text += entry(flag);
  }
  return text + troff_closing(command);
}

std::string group_heading(std::string group) {
  for (char& c : group) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return ".SH COMMANDS: " + troff_line(group);
}

}  // namespace

std::string manual_page(const command_description& program, std::string_view version) {
  std::string text = ".TH STARLING 1 \"\" \"" + for_troff(program.name) + ' ' + for_troff(version) +
                     "\" \"User Commands\"\n";
  text += ".SH NAME\n" + for_troff(program.name) + " \\- " + troff_line(program.sentence);
  text += ".SH SYNOPSIS\n" + bold(program.name) + ' ' + italic("COMMAND") + " [" +
          italic("OPTIONS") + "] [" + italic("ARGUMENTS") + "]\n";
  text += ".SH DESCRIPTION\nThe commands are grouped by purpose below.\n" + troff_closing(program);
  std::string group;
  for (const auto& [path, command] : all_commands(program)) {
    if (path.empty()) continue;
    if (!command->group.empty() && command->group != group) {
      group = command->group;
      text += group_heading(group);
    }
    text += command_section(program.name + path, *command);
  }
  return text + environment + examples;
}

}  // namespace starling::deploy
