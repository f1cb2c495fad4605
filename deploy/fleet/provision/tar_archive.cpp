#include "deploy/fleet/provision/tar_archive.hpp"

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string_view>

namespace starling::deploy {

namespace {

constexpr std::size_t block = 512;

/// A field of a header: where it begins, and how many bytes it has.
struct field {
  std::size_t at, size;
};
constexpr field name_field{0, 100};
constexpr field rights_field{100, 8};
constexpr field owner_field{108, 8};
constexpr field group_field{116, 8};
constexpr field size_field{124, 12};
constexpr field time_field{136, 12};
constexpr field sum_field{148, 8};
constexpr field kind_field{156, 1};
constexpr field format_field{257, 8};

void put(std::string& header, field where, std::string_view text) {
  header.replace(where.at, text.size(), text);
}

/// Octal digits with zeros in front, and a zero byte behind.
void put(std::string& header, field where, std::uint64_t number) {
  for (std::size_t i = where.size - 1; i-- > 0; number /= 8) {
    header[where.at + i] = static_cast<char>('0' + number % 8);
  }
}

std::string header_of(const archived_file& file, std::chrono::sys_seconds changed) {
  std::string header(block, '\0');
  put(header, name_field, file.name);
  put(header, rights_field, std::uint64_t{file.rights});
  put(header, owner_field, std::uint64_t{0});
  put(header, group_field, std::uint64_t{0});
  put(header, size_field, std::uint64_t{file.content.size()});
  put(header, time_field, static_cast<std::uint64_t>(changed.time_since_epoch().count()));
  put(header, kind_field, "0");
  put(header, format_field, std::string_view("ustar\00000", format_field.size));
  put(header, sum_field, "        ");  // the sum takes its own field for blanks
  std::uint64_t sum = 0;
  for (const char c : header) sum += static_cast<unsigned char>(c);
  put(header, {sum_field.at, sum_field.size - 1}, sum);
  header[sum_field.at + sum_field.size - 2] = '\0';
  return header;
}

}  // namespace

std::string tar_archive(const std::vector<archived_file>& files, std::chrono::sys_seconds changed) {
  std::string all;
  for (const auto& file : files) {
    if (file.name.size() > name_field.size) {
      throw std::invalid_argument(file.name + ": too long a name for an archive");
    }
    all += header_of(file, changed) + file.content;
    all.resize((all.size() + block - 1) / block * block, '\0');
  }
  return all + std::string(2 * block, '\0');
}

}  // namespace starling::deploy
