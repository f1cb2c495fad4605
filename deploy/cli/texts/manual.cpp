#include "deploy/cli/texts/manual.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

namespace starling::deploy {
namespace {

constexpr auto environment = R"(.SH ENVIRONMENT
.TP
.BI STARLING_ SECTION_KEY
Each key of the swarm file has a variable: STARLING_ROUNDS_MAX=40 is rounds.max: 40.
Flags override the environment, which overrides the file.
.TP
.B OPENBLAS_CORETYPE
The kernel for matrices; the program chooses one where OpenBLAS does not know the processor.
)";

constexpr auto examples = R"(.SH EXAMPLES
A swarm file to begin with, a run, and what became of it:
.PP
.nf
starling config quickstart \-o my.yaml
starling run my.yaml \-\-report out
.fi
.PP
The same run with another topology and seed:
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
      const auto [end, error] = std::to_chars(digits.data(), digits.data() + digits.size(),
                                              static_cast<std::uint32_t>(point), 16);
      std::string number(digits.data(), end);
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

std::string words_of(const flag_description& one) {
  std::string text;
  if (!one.words.empty() && one.sentence.find(one.words.back()) != std::string::npos) return text;
  for (const auto& word : one.words) {
    if (word.find('=') != std::string::npos) return "";  // the keys: the reference has them
    text += (text.empty() ? "One of " : ", ") + word;
  }
  return text.empty() ? text : for_troff(text) + ".\n";
}

std::string entry(const flag_description& flag) {
  std::string text = ".TP\n";
  for (const auto& name : flag.names) text += (text.size() > 4 ? ", " : "") + bold(name);
  if (!flag.value.empty()) text += ' ' + italic(flag.value);
  return text + '\n' + for_troff(flag.sentence) + (flag.sentence.ends_with('.') ? "\n" : ".\n") +
         words_of(flag);
}

std::string command_section(const std::string& path, const command_description& command,
                            const std::string& program) {
  std::string text = ".SS " + for_troff(program + path);
  for (const auto& argument : command.arguments) {
    const std::string name = for_troff(argument.names.front()) + (argument.repeats ? " ..." : "");
    text += argument.required ? ' ' + name : " [" + name + ']';
  }
  text += '\n' + for_troff(command.sentence) + ".\n";
  for (const auto& argument : command.arguments) {
    flag_description plain = argument;
    plain.value.clear();
    text += entry(plain);
  }
  for (const auto& flag : command.flags) {
    if (flag.names.back() != "--help") text += entry(flag);
  }
  if (!command.closing.empty()) text += ".PP\n" + for_troff(command.closing) + '\n';
  return text;
}

}  // namespace

std::string manual_page(const command_description& program, std::string_view version) {
  std::string text =
      ".TH STARLING 1 \"\" \"" + for_troff(program.name) + ' ' + for_troff(version) +
      "\" \"User Commands\"\n.SH NAME\n" + for_troff(program.name) + " \\- " +
      for_troff(program.sentence) + "\n.SH SYNOPSIS\n" + bold(program.name) + ' ' +
      italic("COMMAND") + " [" + italic("WORDS") +
      "]\n.SH DESCRIPTION\nEach command explains itself: " + bold(program.name + " help") + ' ' +
      italic("COMMAND") + ".\n.PP\n" + for_troff(program.closing) + "\n.SH COMMANDS\n";
  for (const auto& [path, command] : all_commands(program)) {
    if (!path.empty()) text += command_section(path, *command, program.name);
  }
  return text + environment + examples;
}

}  // namespace starling::deploy
