#include "actors/network/host/wire/letter_filter.hpp"

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("letter filter: a host signs one pledge for each node and term") {
  actors::letter_filter filter;
  messages::pledge pledge{{1}, {3}, {}, {}, {}};
  CHECK(!filter.contradicts({{0}, {5}, pledge}));
  CHECK(!filter.contradicts({{0}, {6}, pledge}));
  pledge.prepared_in = {2};
  CHECK(filter.contradicts({{0}, {5}, pledge}));
  CHECK(!filter.contradicts({{1}, {5}, pledge}));
  pledge.term = {4};
  CHECK(!filter.contradicts({{0}, {5}, pledge}));
}

TEST_CASE("letter filter: a letter is repeated only once it may have arrived") {
  actors::letter_filter filter;
  const messages::letter vote{{0}, {5}, messages::vote{{1}, {1}, {}}};
  CHECK(!filter.repeats(vote, 500, 100));
  CHECK(filter.repeats(vote, 600, 400));
  CHECK(!filter.repeats(vote, 700, 501));
  filter.close();
  CHECK(!filter.repeats(vote, 700, 501));
}
