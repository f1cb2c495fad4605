#include "deploy/experiments/sweep/variations.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace starling::deploy;

namespace {

using texts = std::vector<std::string>;

texts values(const std::string& text) {
  const auto read = parse_over(text);
  return read ? read->values : texts{to_string(read.error())};
}

}  // namespace

TEST_CASE("values are parted by commas, but not within brackets and quotes") {
  CHECK(values("a.b=1,2, 3 ") == texts{"1", "2", "3"});
  CHECK(values("model.layers=[784, 32, 10],[784, 10]") == texts{"[784, 32, 10]", "[784, 10]"});
  CHECK(values("a.b='x,y',\"z,\"") == texts{"'x,y'", "\"z,\""});
  CHECK(parse_over("a.b=c=d")->key == "a.b");
  CHECK(values("a.b=c=d") == texts{"c=d"});
}

TEST_CASE("what names no values is refused with what would be right") {
  for (const auto& [text, says] : {std::pair("a.b", "names no values"),
                                   {"=1", "names no values"},
                                   {"a.b=", "is empty"},
                                   {"a.b=1,,2", "is empty"},
                                   {"a.b=1,2,1", "1 comes twice"}}) {
    const std::string input = text;  // clang 14 cannot capture a structured binding
    CAPTURE(input);
    CHECK(values(text)[0].find(says) != std::string::npos);
    CHECK(values(text)[0].find("accepted: KEY=A,B,C") != std::string::npos);
  }
}

TEST_CASE("every value meets every other, the last key changing fastest") {
  const std::vector<varied_key> keys{{"a.x", {"1", "2"}}, {"a.y", {"p", "q", "r"}}};
  const auto all = combinations(keys);
  REQUIRE(all);
  CHECK(*all ==
        std::vector<texts>{{"1", "p"}, {"1", "q"}, {"1", "r"}, {"2", "p"}, {"2", "q"}, {"2", "r"}});
  const auto over = overrides_of(keys, all->back());
  CHECK(over[1].key == "a.y");
  CHECK(over[1].value == "r");
  CHECK(over[1].origin == "--over a.y");
}

TEST_CASE("a key comes once, and there is an end to combinations") {
  const varied_key many{"a.x", texts(32, "1")};
  CHECK_FALSE(combinations(std::vector{many, varied_key{"a.y", texts(32, "1")}}));
  const auto twice = combinations(std::vector{many, many});
  REQUIRE_FALSE(twice);
  CHECK(twice.error().message.find("comes twice") != std::string::npos);
}

TEST_CASE("keys are called by their last word as long as it is theirs alone") {
  const std::vector<varied_key> keys{{"a.kind", {"1"}}, {"b.kind", {"2"}}, {"b.rate", {"3"}}};
  CHECK(short_names(keys) == texts{"a.kind", "b.kind", "rate"});
  CHECK(in_words(keys, texts{"1", "2", "3"}) == "a.kind=1, b.kind=2, rate=3");
}
