#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace starling::optimizers {

/// The cells of one column, as every source yields them. A missing number is NaN, and a missing
/// text is empty. Its functions throw std::runtime_error beyond the limits of a table.
class typed_column {
 public:
  enum class kind : unsigned char {
    number,
    truth,     ///< 1 and 0.
    date,      ///< Days since 1970. The time of day, in the column's zone, is the fraction.
    duration,  ///< Days.
    text
  };

  kind what = kind::number;
  /// By code, as `stored` writes it. Two codes may have one label, and a code may have none.
  std::map<std::string, std::string, std::less<>> labels{};
  char decimal = '.';    ///< Of the numbers among its texts.
  std::string remark{};  ///< What its source has assumed.
  bool assumes_zone = false;
  /// It comes from a text format, so its texts may be numbers or words for a missing value.
  /// Otherwise a text is a text, and only an empty one is missing.
  bool is_guessed = false;
  /// Before a mapping has changed its unit. Codes for missing values are those of these cells.
  std::shared_ptr<const typed_column> unconverted{};

  /// The caller's own numbers, which `owner` keeps alive.
  void borrow(std::span<const double> numbers, std::shared_ptr<const void> owner);
  void add(double number);
  /// Beyond 2^53 it becomes a text, so that no digit is lost.
  void add_integer(std::int64_t number);
  /// The column becomes one of texts. Blanks around a text are no part of it.
  void add_text(std::string_view text);
  void reserve_texts(std::size_t rows, std::size_t bytes) {
    ends_.reserve(rows);
    letters_.reserve(bytes);
  }
  /// Call it after the last cell.
  void finish();

  [[nodiscard]] std::size_t size() const {
    return what == kind::text ? ends_.size() : numbers().size();
  }
  /// Of a column of texts, empty unless each is a plain number or missing. "0389" is a number only
  /// if the column `is_guessed`.
  [[nodiscard]] std::span<const double> numbers() const { return owner_ ? borrowed_ : numbers_; }
  /// A cell as a text file would have it, without its label. The result may point into `buffer`.
  [[nodiscard]] std::string_view stored(std::size_t row, std::string& buffer) const;
  /// Its label, if it has one.
  [[nodiscard]] std::string_view shown(std::size_t row, std::string& buffer) const;

 private:
  void append(std::string_view text);

  std::vector<double> numbers_;
  std::span<const double> borrowed_;
  std::shared_ptr<const void> owner_;
  std::string letters_;
  std::vector<std::uint32_t> ends_;
};

/// As a code such as "0389" has, and no number.
bool has_leading_zero(std::string_view text);

/// The shortest decimal that rounds to this float: 1.2, not 1.2000000477.
double widened(float number);

/// The shortest decimal that gives this number when its mantissa is cut after `bits` bits.
double untruncated(double number, int bits);

}  // namespace starling::optimizers
