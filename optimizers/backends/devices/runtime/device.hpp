#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

namespace starling::optimizers::devices {

/// Counts bytes, so an offset may be added. A kernel turns it into a pointer with `AT`, also one
/// that it has read from memory. 0 is no address.
using address = std::uint64_t;

/// After one of these the device is of no use, unless it says `out_of_memory`.
struct device_error : std::runtime_error {
  enum class kind : unsigned char { unavailable, out_of_memory, compilation, failed };
  device_error(kind what, const std::string& message) : runtime_error(message), cause(what) {}
  kind cause;
};

/// A range of the device's memory, aligned to 256 bytes. It may be released while work that uses it
/// is still queued, and keeps its device alive.
class allocation {
 public:
  virtual ~allocation() = default;
  [[nodiscard]] virtual address first() const = 0;
};
using memory = std::shared_ptr<const allocation>;

/// One entry point of a file in `kernels/`, with the macros that it is compiled with.
struct kernel_request {
  std::string file;  ///< Such as "product.cl".
  std::string entry;
  std::map<std::string, std::string> constants{};
  std::array<std::uint32_t, 3> threads{1, 1, 1};  ///< Of a block; at most 256 in all.

  auto operator<=>(const kernel_request&) const = default;
};

/// What the factors of a `library_product` are. Sums and the result are always float32.
enum class factor_format : unsigned char {
  float32,
  tf32,  ///< Stored as float32. Tensor cores round them to 10 bits of mantissa; other devices do
         ///< not.
  bfloat16,
};

/// A row-major matrix. Tensor cores are fastest if each row begins at a multiple of 16 bytes.
struct product_factor {
  address first = 0;
  std::uint32_t stride = 0;    ///< Elements from one stored row to the next.
  bool is_transposed = false;  ///< The product uses the transpose of what is stored.
};

/// c = alpha a b + beta c by cuBLASLt or CLBlast, where a is rows × depth and b is depth × columns,
/// after any transposition. With beta = 0, c is not read. It overlaps neither factor.
///
/// It is for a large product of one node; give each node a launch of its own. On one device, the
/// bits depend only on the operands, the sizes, the strides and each address modulo 16. They are
/// not the processor's.
///
/// The library is loaded when a product is first recorded or run, so record before round 1 to learn
/// that it is missing. Cost: CLBlast compiles for some seconds at first, and gets bfloat16 factors
/// as float32 copies.
struct library_product {
  std::uint32_t rows = 0;
  std::uint32_t columns = 0;
  std::uint32_t depth = 0;
  product_factor a{};
  product_factor b{};
  address c = 0;
  std::uint32_t c_stride = 0;
  float alpha = 1;
  float beta = 0;
  factor_format format = factor_format::float32;
};

/// A kernel with its grid, or else `{.product = …}`. An empty grid does nothing.
struct launch {
  kernel_request kernel{};
  std::array<std::uint32_t, 3> blocks{1, 1, 1};  ///< The second and third are at most 65,535.
  std::vector<std::uint64_t> arguments{};        ///< Each parameter of a kernel is a `u64`.
  std::optional<library_product> product{};
};

/// Launches that have been compiled, and are replayed as one. It keeps its device alive, but not
/// the memory that they use.
class recording {
 public:
  virtual ~recording() = default;
  virtual void replay() const = 0;
};

enum class driver_kind : unsigned char { opencl, cuda };

struct device_facts {
  driver_kind driver = driver_kind::opencl;
  std::string name;                ///< For people: "NVIDIA H200, by CUDA".
  std::uint64_t memory_bytes = 0;  ///< What can be allocated in all.
  std::uint32_t shared_bytes = 0;  ///< Of one block.
  bool has_doubles = false;
  bool has_tensor_cores = false;  ///< For TF32 and bfloat16.
  bool is_processor = false;      ///< It runs a block's threads one after the other.
};

struct device_usage {
  std::uint64_t bytes_allocated = 0;
  std::uint64_t bytes_uploaded = 0;
  std::uint64_t bytes_downloaded = 0;
  std::uint64_t tensors_downloaded = 0;
  std::uint64_t launches = 0;
};

/// One queue, which carries out all work in the order of the calls. Thread-safe.
///
/// Throws: device_error.
class device : public std::enable_shared_from_this<device> {
 public:
  virtual ~device() = default;

  [[nodiscard]] virtual const device_facts& facts() const = 0;
  [[nodiscard]] virtual device_usage usage() const = 0;

  /// Its content is unspecified. Cost: memory that has been released is used again.
  [[nodiscard]] virtual memory allocate(std::size_t bytes) = 0;
  /// `from` may change as soon as this returns.
  virtual void upload(std::span<const std::byte> from, address to) = 0;
  /// Waits for all earlier work.
  virtual void download(address from, std::span<std::byte> to) = 0;

  /// Compiles a kernel when it is first used.
  virtual void run(std::span<const launch> launches) = 0;
  [[nodiscard]] virtual std::unique_ptr<recording> record(std::vector<launch> launches) = 0;
  /// Waits for all earlier work.
  virtual void finish() = 0;

  /// For `device_usage`.
  virtual void count_tensor_download() = 0;
};

}  // namespace starling::optimizers::devices
