#pragma once

#include <cstdint>
#include <exception>
#include <filesystem>
#include <initializer_list>
#include <limits>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

namespace starling::optimizers {

/// How much more this process can allocate, and what sets that bound.
struct available_memory {
  std::uint64_t bytes = std::numeric_limits<std::uint64_t>::max();
  std::string_view limit = "no known limit";  ///< Such as "ulimit -v"; a literal.
};

/// The minimum over RLIMIT_AS, RLIMIT_DATA, the cgroup, and the machine's free memory and swap.
///
/// Cost: reads about ten small files below `root`.
available_memory measure_memory(const std::filesystem::path& root = "/");

/// An allocation that does not fit.
struct memory_shortage {
  std::uint64_t needed = 0;
  available_memory available;

  /// "4.0 GiB of memory"
  [[nodiscard]] std::string needed_text() const;
  /// "1.2 GiB available (ulimit -v)"
  [[nodiscard]] std::string available_text() const;
};
/// "needs 4.0 GiB of memory, with 1.2 GiB available (ulimit -v)": to follow a file or a key.
std::string to_string(const memory_shortage& shortage);

/// None where `bytes` more fit. Below 16 MiB nothing is measured, so small inputs pay nothing.
std::optional<memory_shortage> check_memory(std::uint64_t bytes,
                                            const std::filesystem::path& root = "/");

/// The product, or the largest number where that overflows.
std::uint64_t saturating_product(std::initializer_list<std::uint64_t> factors);

/// "512 bytes", "1.5 GiB".
std::string byte_size_text(std::uint64_t bytes);

/// For an allocation of unknown size that has failed: "out of memory, with 12.0 MiB available …".
std::string out_of_memory_text();

/// A std::bad_alloc whose `what()` is `out_of_memory_text()`, for callers of the library.
class out_of_memory : public std::bad_alloc {
 public:
  [[nodiscard]] const char* what() const noexcept override { return text_.what(); }

 private:
  std::runtime_error text_{out_of_memory_text()};  // a string that is copied without throwing
};

/// `error.what()`, but `out_of_memory_text()` for a std::bad_alloc.
std::string failure_text(const std::exception& error);

}  // namespace starling::optimizers
