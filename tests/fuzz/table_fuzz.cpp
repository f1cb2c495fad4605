#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>

#include "optimizers/datasets/columns/column_table.hpp"
#include "optimizers/datasets/declared/declared_table.hpp"
#include "optimizers/datasets/table/csv.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

namespace {

/// Whole examples of finite numbers, each with a class that has a name, or with a finite target.
void check(const optimizers::dataset& data, bool regression) {
  require(data.features > 0 && data.inputs.size() == data.size() * data.features);
  require(data.feature_names.size() == data.features && data.class_names.size() == data.classes);
  for (const float x : data.inputs) require(std::isfinite(x));
  for (const float y : data.targets) {
    require(std::isfinite(y));
    require(regression || (y >= 0 && y < static_cast<float>(data.classes) && y == std::floor(y)));
  }
}

}  // namespace

/// Any bytes are refused with a sentence or are a table that can be learned from.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);  // NOLINT
  for (const bool regression : {false, true}) {
    const auto declared =
        optimizers::read_declared_table(bytes, {.regression = regression},
                                        {{{.name = "1", .words = {"1", "a"}}, {"2"}}, {"0", "1"}});
    if (declared) check(*declared->train, regression);
    require(declared || !declared.error().expected.empty());
    const auto read = optimizers::read_csv(bytes, {.regression = regression}, 1);
    if (read) {
      require(read->train->size() > 0);
      check(*read->train, regression);
      check(*read->test, regression);
    } else {
      require(!read.error().expected.empty());
    }
  }
  if (const auto table = optimizers::column_table::parse(bytes, {})) {
    const auto values = table->read({{"1", {"1", "a"}}, {"2"}, {"1", {}, true}});
    require(values || !values.error().expected.empty());
    for (std::size_t i = 0; values && i < 3; ++i) require(values->cells(i).size() == values->rows);
  }
  return 0;
}
