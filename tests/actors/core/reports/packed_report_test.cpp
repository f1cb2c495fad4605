#include "actors/core/reports/packed_report.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace starling;

TEST_CASE("a packed report comes back whole, with or without its rare parts") {
  for (const bool has_more : {false, true}) {
    actors::member_report report;
    report.member = {7};
    report.round = {9};
    report.what = actors::member_report::kind::away;
    report.accepted = 3;
    report.bytes = 1000;
    report.worked = 64;
    report.train_score = 0.25;
    report.evaluated = true;
    report.loss = 1.5;
    report.accuracy = 0.75;
    report.model = messages::tensor(std::vector<float>{1, 2});
    if (has_more) report.missing = {{4}};
    const auto back = actors::packed_report(actors::member_report(report)).unpack();
    CHECK(back.member == report.member);
    CHECK(back.round == report.round);
    CHECK(back.what == report.what);
    CHECK(back.accepted == 3);
    CHECK(back.bytes == 1000);
    CHECK(back.worked == 64);
    CHECK(back.train_score == 0.25);
    CHECK(back.evaluated);
    CHECK(back.loss == 1.5);
    CHECK(back.accuracy == 0.75);
    CHECK(back.model.same_storage(report.model));
    CHECK(back.missing == report.missing);
  }
}
