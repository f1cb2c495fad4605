#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "deploy/python/object_driver.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/tensor_type.hpp"

namespace starling::python {

/// Raises TypeError.
[[noreturn]] void raise_wrong_type(const char* expected, const object& found);
/// Raises the exception class of this name in `starling.programs`.
[[noreturn]] void raise_from_programs(const char* type, std::string_view message,
                                      std::string_view kind, std::string_view place = {});
[[noreturn]] void raise_rejection(const programs::program_error& error);

/// `Function`, with program_error raised as `ProgramRejected`.
template <object (*Function)(const object&)>
object with_rejections(const object& arguments) {
  try {
    return Function(arguments);
  } catch (const programs::program_error& error) {
    raise_rejection(error);
  }
}

/// Unlike `as_text` and `as_vector`, these take no other object for a text, and no text for a list.
std::string strict_text(const object& source);
std::vector<object> strict_list(const object& source);

std::string_view view_of_bytes(const object& source);
object bytes_from_text(std::string_view bytes);

/// Such as "float64[rows,3]". Throws: std::invalid_argument.
programs::tensor_type tensor_type_from(const std::string& text);

/// A tensor crosses as its type and its bytes, in which booleans and uint8 are int64.
programs::tensor unpack_tensor(const object& packed);
object pack_tensor(const programs::tensor& numbers);

}  // namespace starling::python
