#pragma once

#include <cstddef>
#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace starling::actors {

/// The lines of a text as people's machines write them: any line ending, with or without a byte
/// order mark, in UTF-8 or UTF-16.
class text_lines {
 public:
  explicit text_lines(std::istream& from);
  /// Overwrites `line` with the next one, without its ending; false where there is none.
  bool next(std::string& line);

 private:
  /// The next byte, or the next character of UTF-16; -1 at the end.
  int take();

  std::istream& from_;
  std::size_t width_ = 1;  ///< Bytes to a character.
  bool big_endian_ = false;
};

/// The words of a line that says an edge: two nodes, then what else is known of it. Commas,
/// semicolons, tabs or blanks lie between them; # and % begin a comment, { a list of attributes.
std::vector<std::string_view> edge_words(std::string_view line);

/// Which words of each line are the nodes, where the first line is a header that says so: source
/// and target, from and to, or nothing above the numbers of rows.
std::optional<std::pair<std::size_t, std::size_t>> node_columns(
    const std::vector<std::string_view>& header);

/// What a first line shows the file to be, where it is a graph written another way: "a Matrix
/// Market file"; empty where it may be an edge list.
std::string_view foreign_format(std::string_view first_line);

}  // namespace starling::actors
