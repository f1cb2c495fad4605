#include "optimizers/datasets/sources/sas_checks.hpp"

#include <algorithm>
#include <stdexcept>

#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::optimizers {

namespace {

/// The layout of sas7bdat: Shotwell and Cummins, "SAS7BDAT Database Binary Format", 2013.
class sas_pages {
 public:
  explicit sas_pages(const file_reader& read) : read_(read), bytes_(read(0, 256)) {
    word_ = number(32, 1) == 0x33 ? 8 : 4;
    is_little_endian_ = number(37, 1) == 1;
    const std::size_t sizes = number(35, 1) == 0x33 ? 200 : 196;
    next_ = number(sizes, 4);
    page_size_ = number(sizes + 4, 4);
  }

  sas_rows read() && {
    constexpr std::uint64_t data = 0x100, mixed = 0x200, has_marks = 0x80, compressed = 0x8000;
    std::uint64_t row = 0;
    while (next_page() && (row_size_ == 0 || rows_.deleted > 0)) {
      const auto type = number(4 * word_, 2);
      if ((type & compressed) != 0) continue;
      const auto subheaders = (type & 0xf00U) == data ? 0 : number(4 * word_ + 4, 2);
      const auto pointers = 4 * word_ + 8;
      for (std::uint64_t i = 0; i < subheaders && row_size_ == 0; ++i)
        read_row_size(pointers + 3 * word_ * i);
      if ((type & 0xf00U) != data && (type & 0xf00U) != mixed) continue;
      const auto count = std::max(number(4 * word_ + 2, 2), subheaders) - subheaders;
      const auto first = (pointers + 3 * word_ * subheaders + 7) / 8 * 8;
      const auto marks = first + count * row_size_ + number(3 * word_, 4);
      for (std::uint64_t i = 0; i < count && (type & has_marks) != 0; ++i) {
        if ((number(marks + i / 8, 1) << i % 8 & 0x80U) != 0) rows_.marked.push_back(row + i);
      }
      row += count;
    }
    return std::move(rows_);
  }

 private:
  [[nodiscard]] std::uint64_t number(std::uint64_t offset, std::size_t size) const {
    if (offset > bytes_.size() || size > bytes_.size() - offset)
      throw std::runtime_error("it is cut or damaged");
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < size; ++i) {
      const auto at = offset + (is_little_endian_ ? size - 1 - i : i);
      value = value << 8U | static_cast<unsigned char>(bytes_[at]);
    }
    return value;
  }

  bool next_page() {
    bytes_ = read_(next_, page_size_);
    next_ += page_size_;
    return page_size_ >= 64 && bytes_.size() == page_size_;
  }

  void read_row_size(std::uint64_t pointer) {
    constexpr std::uint64_t signature = 0xf7f7f7f7;
    const auto at = number(pointer, word_);
    if (number(pointer + word_, word_) < 8 * word_) return;
    if (number(at, 4) != signature && number(at + word_ - 4, 4) != signature) return;
    row_size_ = number(at + 5 * word_, word_);
    rows_.stored = number(at + 6 * word_, word_);
    rows_.deleted = number(at + 7 * word_, word_);
  }

  const file_reader& read_;
  std::string bytes_;
  std::size_t word_ = 4;
  bool is_little_endian_ = true;
  std::uint64_t next_ = 0;
  std::uint64_t page_size_ = 0;
  std::uint64_t row_size_ = 0;
  sas_rows rows_;
};

}  // namespace

sas_rows read_sas_rows(const file_reader& read) {
  return sas_pages(read).read();
}

void require_one_sas_member(const file_reader& read) {
  constexpr std::size_t line = 80, piece_size = 1000 * line, names_max = 10;
  std::vector<std::string> members;
  for (std::uint64_t offset = 0;; offset += piece_size) {
    const auto piece = read(offset, piece_size);
    if (piece.size() % line != 0) throw std::runtime_error("it is cut");
    if (piece.empty()) break;
    for (std::size_t at = 0; at < piece.size() && members.size() < names_max; at += line) {
      if (!std::string_view(piece).substr(at).starts_with("HEADER RECORD*******MEMB")) continue;
      const auto name = read(offset + at + 2 * line + 8, 8);
      members.push_back(messages::printable(name.substr(0, name.find(' '))));
    }
  }
  if (members.size() > 1)
    throw std::runtime_error("it has several data sets (" + messages::listed(members) +
                             "); export the one that you need to a file of its own");
}

}  // namespace starling::optimizers
