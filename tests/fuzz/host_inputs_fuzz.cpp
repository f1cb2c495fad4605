#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "actors/network/host/courier/input_comparison.hpp"
#include "actors/network/host/wire/example_form.hpp"
#include "tests/actors/network/host/identities.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling;

/// What a host sends about its data and its script: offers, answers and the form of its examples.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  static const actors::input_comparison unused(
      {.self = identities::who(1), .data_digest = "rows", .script_digest = "code"}, "peer");
  auto comparison = unused;
  comparison.hear_offers(text);
  require(comparison.answers().size() < 256);
  require(comparison.hear_answers(text).is_complete());

  const auto own = std::make_shared<optimizers::dataset>();
  own->features = 1;
  own->classes = 2;
  const actors::told_example_form told{"other", text};
  if (const auto fitted = actors::fit_to_forms({own, own}, {&told, 1}))
    require(fitted->train->classes <= optimizers::classes_max);
  return 0;
}
