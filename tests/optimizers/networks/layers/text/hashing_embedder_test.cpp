#include "optimizers/networks/layers/text/hashing_embedder.hpp"

#include <doctest/doctest.h>

#include <numeric>

#include "tests/optimizers/networks/layers/try_layer.hpp"

using namespace starling::optimizers;

TEST_CASE("texts are as near to each other as they have words in common") {
  const auto cosine = [](const std::string& a, const std::string& b) {
    const auto embedded = [](const std::string& text) {
      std::vector<float> bytes(text.begin(), text.end());
      bytes.resize(40);
      return outputs_of(hashing_embedder(4'096, {1, 40, 1}), {}, bytes);
    };
    const auto x = embedded(a), y = embedded(b);
    return std::inner_product(x.begin(), x.end(), y.begin(), 0.0);
  };
  CHECK(cosine("the red fox", "  The RED, fox!") == doctest::Approx(1));
  // Three words, nine triples and two pairs, of which the pairs differ.
  CHECK(cosine("the red fox", "fox red the") == doctest::Approx(12.0 / 14));
  CHECK(cosine("the red fox", "a blue whale") < 0.1);
  CHECK(cosine("", "") == 0);
}
