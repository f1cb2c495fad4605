#pragma once

#include <filesystem>

namespace starling::deploy {

/// A certificate for 127.0.0.1 that is its own authority, for both sides of a connection, and its
/// key; in a temporary folder that is gone when this is.
///
/// Throws: runtime_error where they cannot be written.
class bench_certificate {
 public:
  bench_certificate();
  bench_certificate(const bench_certificate&) = delete;
  bench_certificate& operator=(const bench_certificate&) = delete;
  ~bench_certificate();

  [[nodiscard]] std::filesystem::path certificate() const { return folder_ / "bench.pem"; }
  [[nodiscard]] std::filesystem::path key() const { return folder_ / "bench.key"; }

 private:
  std::filesystem::path folder_;
};

}  // namespace starling::deploy
