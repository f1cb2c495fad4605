#include "optimizers/backends/devices/measuring/device_cases.hpp"

#include <doctest/doctest.h>

namespace {

using namespace starling::optimizers;

std::string names_in(std::string_view text, bool has_tensor_cores) {
  std::string names;
  for (const auto& one : devices::cases_in(text, has_tensor_cores)) names += name_of(one) + ' ';
  return names;
}

}  // namespace

TEST_CASE("a case without a precision stands for each that the model and the device have") {
  CHECK(names_in("mlp:10", false) == "mlp:10:float32 ");
  CHECK(names_in("mlp:10", true) == "mlp:10:float32 mlp:10:tf32 ");
  CHECK(names_in("resnet-8:1", true) == "resnet-8:1:float32 resnet-8:1:tf32 resnet-8:1:bfloat16 ");
  CHECK(names_in("gpt-small:2:bfloat16", false) == "gpt-small:2:bfloat16 ");
  CHECK(names_in("rules:5:1000", false) == "rules:5:1000 ");
  for (const auto& text : devices::usual_cases()) CHECK(names_in(text, false) != "");
}

TEST_CASE("a text that is no case of a device gives none") {
  for (const char* text :
       {"", "mlp", "mlp:", "mlp:0", "mlp:-1", "mlp:2x", "mlp:1:bfloat16", "mlp:1:half",
        "mlp:1:tf32:", "vgg:1", "rules:5", "rules:5:0", "mlp:99999999999999999999999"}) {
    INFO(text);
    CHECK(names_in(text, true) == "");
  }
}
