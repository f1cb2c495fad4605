// The data sets of a swarm file as arrays.

#include <cstdint>
#include <stdexcept>
#include <vector>

#include "deploy/modules/scripts/script_table.hpp"
#include "deploy/python/arrays_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/python/options_driver.hpp"
#include "optimizers/core/data/load.hpp"

namespace starling::python {

namespace {

/// Inputs and targets; classes are int64.
object arrays_of(const optimizers::dataset& examples) {
  std::vector<std::size_t> shape{examples.size()};
  shape.insert(shape.end(), examples.shape.begin(), examples.shape.end());
  if (examples.shape.empty()) shape.push_back(examples.features);
  const auto inputs = array_of<float>(examples.inputs, shape);
  const auto targets = array_of<float>(examples.targets, {examples.size()});
  return tuple_of(inputs, examples.classes == 0 ? targets : targets.attribute("astype")("int64"));
}

object load_data(const object& arguments) {
  const auto read = read_options(arguments[0].as_text(), "");
  const auto data = [&read] {
    const gil_release unlocked;
    return optimizers::load(read.options.data, read.options.seed);
  }();
  if (!data) throw std::invalid_argument(optimizers::to_string(data.error()));
  return tuple_of(arrays_of(*data->train), data->test ? arrays_of(*data->test) : object());
}

object read_table(const object& arguments) {
  const deploy::table_source source{{.path = arguments[0].as_text(), .reader = reader_version::v3}};
  const auto table = [&source] {
    const gil_release unlocked;
    return deploy::read_script_table(source);
  }();
  for (const auto& remark : table.causes)
    object::import("warnings").attribute("warn")(remark.first);
  return to_bytes(std::as_bytes(std::span(table.bytes)));
}

}  // namespace

PyMethodDef* data_functions() {
  static PyMethodDef functions[] = {
      function_entry<load_data>("load_data"), function_entry<read_table>("read_table"), {}};
  return functions;
}

}  // namespace starling::python
