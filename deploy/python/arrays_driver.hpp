#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "deploy/python/object_driver.hpp"
#include "messages/types/tensor.hpp"

// Between tensors and NumPy arrays, through NumPy's array interface. Nothing is compiled against
// NumPy, so one binary works with NumPy 1 and 2. Everything here needs the GIL.

namespace starling::python {

/// Imports what the other functions use. Called once, when the module is loaded, so that no actor
/// thread ever imports.
void import_numpy();

/// A read-only flat array over the tensor's memory, which it keeps alive.
object view_of(const messages::tensor& values);

/// A writable copy with this shape. `Number` is float or double.
template <class Number>
object array_of(std::span<const Number> values, const std::vector<std::size_t>& shape);

/// The numbers of any array-like object, converted to `Number` (float or double) in C order. They
/// are copied only where the object is not such an array already.
template <class Number>
class contiguous_array {
 public:
  explicit contiguous_array(const object& source);

  /// May be read without the GIL.
  [[nodiscard]] std::span<const Number> values() const { return values_; }
  [[nodiscard]] const std::vector<std::size_t>& shape() const { return shape_; }

 private:
  object array_;
  std::vector<std::size_t> shape_;
  std::span<const Number> values_;
};

/// A flat float32 copy of any array-like object.
messages::tensor tensor_of(const object& source);

}  // namespace starling::python
