#include "deploy/config/suggestions/nearest.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace deploy = starling::deploy;

TEST_CASE("the edit distance counts letters inserted, deleted, replaced or swapped") {
  CHECK(deploy::edit_distance("", "abc") == 3);
  CHECK(deploy::edit_distance("abc", "") == 3);
  CHECK(deploy::edit_distance("kitten", "sitting") == 3);
  CHECK(deploy::edit_distance("rnu", "run") == 1);
  CHECK(deploy::edit_distance("same", "same") == 0);
}

TEST_CASE("a mistyped word is near the right one, a foreign one near none") {
  const std::vector<std::string> rules{"mean",  "median",           "trimmed_mean",
                                       "krum",  "geometric_median", "bulyan",
                                       "flame", "centered_clipping"};
  CHECK(deploy::nearest("krumm", rules) == "krum");
  CHECK(deploy::nearest("meen", rules) == "mean");
  CHECK(deploy::nearest("bulayn", rules) == "bulyan");
  CHECK(deploy::nearest("elephant", rules).empty());
  CHECK(deploy::nearest("", rules).empty());
  CHECK(deploy::nearest(std::string(100'000, 'k'), rules).empty());
  CHECK(deploy::did_you_mean("krumm", rules) == "; did you mean krum?");
  CHECK(deploy::did_you_mean("elephant", rules).empty());
}

TEST_CASE("case, hyphens and a beginning that only one word has do not hide what is meant") {
  const std::vector<std::string> rules{"mean", "trimmed_mean", "geometric_median", "median"};
  CHECK(deploy::nearest("Trimmed-Mean", rules) == "trimmed_mean");
  CHECK(deploy::nearest("GEOMETRIC MEDIAN", rules) == "geometric_median");
  CHECK(deploy::nearest("geo", rules) == "geometric_median");
  CHECK(deploy::nearest("ge", rules).empty());
  CHECK(deploy::nearest("me", rules).empty());
}

TEST_CASE("a part of one word, or one word and more, means that word") {
  const std::vector<std::string> keys{"learning_rate", "batch", "local_epochs", "local_steps",
                                      "inertia_steps"};
  CHECK(deploy::nearest("epochs", keys) == "local_epochs");
  CHECK(deploy::nearest("batch_size", keys) == "batch");
  CHECK(deploy::nearest("steps", keys).empty());
}
