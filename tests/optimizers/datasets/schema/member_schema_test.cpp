#include "optimizers/datasets/schema/member_schema.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "optimizers/datasets/schema/schema_bytes.hpp"
#include "optimizers/datasets/table/csv.hpp"

using namespace starling::optimizers;
using starling::dataset::scaling;

namespace {

table_schema reported_with(scaling how) {
  const std::string text = "age,sex,state\n20,f,a\n40,f,a\n20,f,a\n40,m,b\n20,m,b\n40,m,b\n";
  return schema_to_tell(read_csv(text, {.test_fraction = 0, .scale = how}, 1).value(), "a").schema;
}

}  // namespace

TEST_CASE("a site reports moments in its file's units, however it scales, and none of words") {
  for (const auto how : {scaling::standard, scaling::range, scaling::none}) {
    const auto summary = reported_with(how).summary.value();
    CHECK(summary.rows == 6);
    CHECK(summary.means == std::vector<float>{30, 0, 0, 0});
    CHECK(summary.deviations == std::vector<float>{10, 0, 0, 0});
    CHECK(summary.class_counts == std::vector<std::uint64_t>{3, 3});
  }
}

TEST_CASE("a site's summary travels, and one whose lists do not fit is rejected") {
  auto told = reported_with(scaling::standard);
  CHECK(schema_from_msgpack(to_msgpack(told)).value().summary->means == told.summary->means);
  told.summary->class_counts.push_back(1);
  CHECK(schema_from_msgpack(to_msgpack(told)).error().starts_with("class_counts"));
  told.summary->deviations.clear();
  CHECK(schema_from_msgpack(to_msgpack(told)).error().starts_with("deviation"));
}

TEST_CASE("the name of an input is taken apart and put together again") {
  for (const char* name : {"age", "age missing", "sex=f", "sign=a=b"}) {
    CHECK(to_string(parse_input_name(name)) == name);
  }
  CHECK(parse_input_name("sign=a=b").word == "a=b");
  CHECK(are_zeros_and_ones(0.2, 0.4));
  CHECK_FALSE(are_zeros_and_ones(0.2, 0.1));
}

TEST_CASE("a site names a rare category or class only if the shared model has it") {
  std::string text = "Kind,state\n";
  for (int i = 0; i < 12; ++i) text += "gout,well\n";
  for (int i = 0; i < 8; ++i) text += "FABRY,Ill\npompe,dead\n";
  const auto own = read_csv(text + "wilson,lost\nwilson,lost\n", {.test_fraction = 0}, 1).value();
  using names = std::vector<std::string>;
  const names inputs{"kind=fabry", "kind=wilson", "other=pompe"};
  const names classes{"ill", "lost"};
  const auto fresh = schema_to_tell(own, "a", 10).schema;
  const auto resumed = schema_to_tell(own, "a", 10, {inputs, classes}).schema;
  CHECK(fresh.inputs == names{"Kind=gout"});
  CHECK(fresh.classes == names{"well"});
  CHECK(resumed.inputs == names{"Kind=FABRY", "Kind=gout"});
  CHECK(resumed.classes == names{"Ill", "well"});
}
