#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string_view>

#include "optimizers/inference/request/predict_request.hpp"
#include "tests/fuzz/require.hpp"
#include "tests/optimizers/inference/request/patient_model.hpp"

/// Any bytes give one answer for each row, or an error with a reason.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto model = patient_model();
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto answer = starling::optimizers::predict_request(model, text);
  require(answer ? answer->answers.size() == nlohmann::json::parse(text).at("inputs").size()
                 : !answer.error().empty());
  return 0;
}
