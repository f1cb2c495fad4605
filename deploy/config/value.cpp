#include "deploy/config/value.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <initializer_list>
#include <limits>

#include "deploy/config/number.hpp"

namespace starling::deploy {
namespace {

template <class T>
std::string shortest(T x) {
  std::array<char, 32> buffer{};
  const auto [end, error] = std::to_chars(buffer.data(), buffer.data() + buffer.size(), x);
  return {buffer.data(), end};
}

/// "0,5" and "10%" are no numbers; what they were meant to be.
std::string meant(const std::string& text) {
  double number = 0;
  if (text.ends_with('%')) {
    const std::string_view before = std::string_view(text).substr(0, text.size() - 1);
    if (read_real_number(before, number) != number_fault::none) return "";
    return "; write " + printed(number / 100);
  }
  std::string with_point = text;
  std::ranges::replace(with_point, ',', '.');
  const bool reads = read_real_number(with_point, number) == number_fault::none;
  return with_point == text || !reads ? "" : "; write " + with_point;
}

template <class T>
outcome read_finite(const node& from, const std::string& accepted, T& into) {
  const auto fault = from.what == node::kind::scalar ? read_real_number(from.text, into)
                                                     : number_fault::not_a_number;
  if (fault == number_fault::not_a_number) {
    return complain(from, describe(from) + " is not a number" + meant(from.text), accepted);
  }
  if (fault != number_fault::none) return complain(from, from.text + " is out of range", accepted);
  if (!std::isfinite(into)) return complain(from, from.text + " is not finite", accepted);
  return std::nullopt;
}

bool is_any_of(const node& from, std::initializer_list<std::string_view> words) {
  return from.what == node::kind::scalar && std::ranges::find(words, from.text) != words.end();
}

bool is_plain(const std::string& text) {
  const auto letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  if (text.empty() || !(letter(text[0]) || text[0] == '/')) return false;
  for (const char c : text) {
    const bool other = (c >= '0' && c <= '9') || c == '_' || c == '-' || c == '.' || c == '/';
    if (!letter(c) && !other) return false;
  }
  return text != "null" && text != "Null" && text != "NULL";
}

}  // namespace

std::string quoted(const std::string& text) {
  if (is_plain(text)) return text;
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + '"';
}

std::string printed(double x) {
  return shortest(x);
}
std::string printed(float x) {
  return shortest(x);
}

outcome read_real(const node& from, const std::string& accepted, double& into) {
  return read_finite(from, accepted, into);
}

outcome read_real(const node& from, const std::string& accepted, float& into) {
  return read_finite(from, accepted, into);
}

outcome read_whole(const node& from, const std::string& accepted, std::uint64_t& into) {
  const auto read = from.what == node::kind::scalar ? read_whole_number(from.text)
                                                    : whole_reading{number_fault::not_a_number};
  if (read.fault == number_fault::not_a_number) {
    return complain(from, describe(from) + " is not a whole number", accepted);
  }
  if (read.fault == number_fault::fraction) {
    return complain(from, from.text + " is not a whole number", accepted);
  }
  if (read.negative || read.fault == number_fault::out_of_range) {
    return complain(from, from.text + " is out of range", accepted);
  }
  into = read.value;
  return std::nullopt;
}

std::string expand_home(std::string& name) {
  if (!name.starts_with('~')) return "";
  const std::size_t slash = std::min(name.find('/'), name.size());
  if (slash > 1) {
    return "\"" + name.substr(0, slash) +
           "\" is not looked up; write the whole path, or ./ before a name that begins with ~";
  }
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home != '/') return "~ is the home folder, and HOME does not name one";
  name.replace(0, 1, home);
  return "";
}

outcome read_text(const node& from, std::size_t length_max, bool may_be_empty, std::string& into) {
  const std::string accepted =
      (may_be_empty ? "0 … " : "1 … ") + std::to_string(length_max) + " bytes of printable text";
  if (from.what != node::kind::scalar) {
    return complain(from, describe(from) + " is not a text", accepted);
  }
  if (from.text.size() > length_max || (from.text.empty() && !may_be_empty)) {
    return complain(from, "a text of " + std::to_string(from.text.size()) + " bytes", accepted);
  }
  for (const char c : from.text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20U || byte == 0x7fU) {
      return complain(from, describe(from) + " has a control character", accepted);
    }
  }
  into = from.text;
  return std::nullopt;
}

outcome read_quantity_node(const node& from, const quantity& of, std::int64_t smallest,
                           std::int64_t& into) {
  const std::string accepted = "number and unit " + of.unit_names() + "; " +
                               print_quantity(smallest, of) + " … " +
                               print_quantity(of.largest, of);
  if (from.what != node::kind::scalar) {
    return complain(from, describe(from) + " is not a " + std::string(of.name), accepted);
  }
  const quantity_reading reading = read_quantity(from.text, of);
  if (!reading.value) return complain(from, describe(from) + ' ' + reading.why, accepted);
  if (*reading.value < smallest) return complain(from, from.text + " is out of range", accepted);
  into = *reading.value;
  return std::nullopt;
}

std::string to_string(const real_range& range) {
  const bool endless = range.to >= std::numeric_limits<float>::max();
  if (!range.above && !range.below && !endless) {
    return printed(range.from) + " … " + printed(range.to);
  }
  std::string text = (range.above ? "more than " : "at least ") + printed(range.from);
  if (!endless) text += (range.below ? ", less than " : ", at most ") + printed(range.to);
  return text;
}

std::string several(const std::string& type) {
  return type.starts_with("list of") ? "lists" + type.substr(4) : type + 's';
}

value<bool> flag() {
  value<bool> either = one_of<bool>({{"false", false}, {"true", true}});
  either.type = "switch";
  either.read = [exact = either.read](const node& from, const std::filesystem::path& folder,
                                      bool& into) {
    node word = from;
    if (is_any_of(from, {"True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON"}))
      word.text = "true";
    if (is_any_of(from, {"False", "FALSE", "no", "No", "NO", "off", "Off", "OFF"})) {
      word.text = "false";
    }
    return exact(word, folder, into);
  };
  return either;
}

value<std::string> text(std::size_t length_max, bool may_be_empty) {
  return {"text", (may_be_empty ? "0 … " : "1 … ") + std::to_string(length_max) + " bytes",
          [=](const node& from, const std::filesystem::path&, std::string& into) {
            return read_text(from, length_max, may_be_empty, into);
          },
          quoted};
}

value<std::filesystem::path> path(bool may_be_empty) {
  const auto read = [=](const node& from, const std::filesystem::path& folder,
                        std::filesystem::path& into) -> outcome {
    constexpr std::size_t length_max = 4'096;
    std::string name;
    if (auto wrong = read_text(from, length_max, may_be_empty, name)) return wrong;
    into.clear();
    if (name.empty()) return std::nullopt;
    if (auto why = expand_home(name); !why.empty()) {
      return complain(from, std::move(why), "a file or folder name");
    }
    into = (std::filesystem::absolute(folder) / name).lexically_normal();
    if (into.native().size() <= length_max) return std::nullopt;
    return complain(from, "a path of " + std::to_string(into.native().size()) + " bytes",
                    "at most " + std::to_string(length_max));
  };
  const auto write = [](const std::filesystem::path& x) {
    return quoted(x.empty() ? "" : std::filesystem::absolute(x).lexically_normal().string());
  };
  return {"path", may_be_empty ? "a file or folder name, or \"\"" : "a file or folder name", read,
          write};
}

value<std::chrono::microseconds> duration(std::chrono::microseconds smallest) {
  return {
      "duration", "from " + print_quantity(smallest.count(), durations()),
      [=](const node& from, const std::filesystem::path&,
          std::chrono::microseconds& into) -> outcome {
        std::int64_t count = 0;
        if (auto wrong = read_quantity_node(from, durations(), smallest.count(), count)) {
          return wrong;
        }
        into = std::chrono::microseconds(count);
        return std::nullopt;
      },
      [](const std::chrono::microseconds& x) { return print_quantity(x.count(), durations()); }};
}

value<std::vector<std::string>> command_words() {
  auto how = list(text(4'096, true), 1, 1'000);
  how.type = "list of paths";  // each machine's own
  how.read = [read = how.read](const node& from, const std::filesystem::path& folder,
                               std::vector<std::string>& into) {
    auto wrong = read(from, folder, into);
    if (wrong && std::ranges::count(from.children, node::kind::map, &node::what) > 0)
      wrong->message += "; put a word with braces in quotes";
    for (auto& word : into) {
      std::error_code none;
      const auto file = folder / word;
      if (!word.empty() && std::filesystem::is_regular_file(file, none)) {
        word = std::filesystem::absolute(file, none).lexically_normal().string();
      }
    }
    return wrong;
  };
  return how;
}

value<std::uint64_t> rate() {
  return {
      "rate", "from 0bit/s",
      [](const node& from, const std::filesystem::path&, std::uint64_t& into) -> outcome {
        std::int64_t count = 0;
        if (auto wrong = read_quantity_node(from, rates(), 0, count)) return wrong;
        into = static_cast<std::uint64_t>(count);
        return std::nullopt;
      },
      [](const std::uint64_t& x) { return print_quantity(static_cast<std::int64_t>(x), rates()); }};
}

}  // namespace starling::deploy
