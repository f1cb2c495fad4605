#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <variant>
#include <vector>

namespace starling::optimizers {

/// Nodes of ONNX in the order in which they are computed; each is known by the name of its output.
/// Operators: https://onnx.ai/onnx/operators/, version 17.
class onnx_graph {
 public:
  using sizes = std::vector<std::int64_t>;
  using attribute = std::variant<std::int64_t, float, sizes>;
  using attributes = std::map<std::string, attribute>;

  /// Returns the name of its output.
  virtual std::string add(const std::string& operation, const std::vector<std::string>& inputs,
                          const attributes& with = {});
  /// `values`: row-major.
  virtual std::string constant(const sizes& shape, std::span<const float> values);
  virtual std::string constant(const sizes& values);  ///< A shape, or places.
  virtual std::string constant(float value) { return constant({}, {&value, 1}); }

  /// The whole file, with `input` (a float32 or int64) and the output that `last` becomes. A size
  /// of -1 is any number of examples.
  struct port {
    std::string name;
    sizes shape;
    bool whole_numbers = false;
  };
  [[nodiscard]] std::string file(const port& input, const std::string& last, const port& output,
                                 const std::map<std::string, std::string>& notes) const;

  /// The functions that an `onnx_form` calls are virtual, so that it links without this module.
  virtual ~onnx_graph() = default;

 private:
  std::string next_name() { return "n" + std::to_string(names_++); }

  std::string graph_;  ///< The fields of a GraphProto so far.
  std::size_t names_ = 0;
};

/// Appends one entry to the metadata of the ONNX file in `bytes`.
void append_onnx_metadata(std::string& bytes, const std::string& key, const std::string& value);

}  // namespace starling::optimizers
