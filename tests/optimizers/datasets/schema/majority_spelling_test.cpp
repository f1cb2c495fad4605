#include "optimizers/datasets/schema/majority_spelling.hpp"

#include <doctest/doctest.h>

using namespace starling::optimizers;

namespace {

using site_words = std::vector<std::vector<std::string>>;

site_words in_majority_spelling(site_words sites, spelled what = spelled::word) {
  spellings_by_site names(sites.size());
  for (std::size_t s = 0; s < sites.size(); ++s) {
    for (auto& word : sites[s]) names[s].push_back(&word);
  }
  adopt_majority_spelling(names, what);
  return sites;
}

}  // namespace

TEST_CASE("the spelling of most sites wins, and small letters win a tie") {
  CHECK(in_majority_spelling({{"ASH"}, {"ash."}, {"ASH"}}) == site_words(3, {"ASH"}));
  CHECK(in_majority_spelling({{"M", "É"}, {"m", "é"}}) == site_words{{"m", "é"}, {"m", "é"}});
  CHECK(in_majority_spelling({{"2.0"}, {"2"}, {"2"}}) == site_words(3, {"2"}));
  CHECK(in_majority_spelling({{"No."}, {"no"}}, spelled::column) == site_words{{"No."}, {"no"}});
}

TEST_CASE("truth values are one across sites, but only among truth values") {
  CHECK(in_majority_spelling({{"no"}, {"True"}, {"1"}}) == site_words{{"0"}, {"1"}, {"1"}});
  CHECK(in_majority_spelling({{"TRUE"}, {"True"}}) == site_words(2, {"True"}));
  const site_words grades{{"0", "1", "2"}, {"yes"}};
  CHECK(in_majority_spelling(grades) == grades);
}

TEST_CASE("spellings that one site keeps apart stay apart") {
  const site_words alleles{{"A", "a"}, {"a"}, {"A"}};
  CHECK(in_majority_spelling(alleles) == alleles);
}
