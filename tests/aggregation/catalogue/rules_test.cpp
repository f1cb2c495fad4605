#include "aggregation/catalogue/rules.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <any>
#include <vector>

#include "tests/aggregation/oracle.hpp"

namespace {

using namespace starling::aggregation;
namespace options = starling::rule;
using starling::messages::combination;
using starling::messages::contribution;

/// Believes the first.
class first_come : public rule {
 public:
  std::string_view name() const override { return "first_come"; }
  std::size_t contributions_min(std::size_t byzantine) const override { return byzantine + 1; }
  starling::messages::result<combination, rule_error> decide(gathering& heard) override {
    return heard.combined(heard.row(0));
  }
};

TEST_CASE("every name gives options that make the rule of that name") {
  for (const std::string name :
       {"mean", "median", "trimmed_mean", "meamed", "phocas", "krum", "multi_krum", "bulyan",
        "geometric_median", "centered_clipping", "mda", "monna"}) {
    CAPTURE(name);
    const auto names = rule_names();
    CHECK(std::count(names.begin(), names.end(), name) == 1);
    const auto described = rule_options_by_name(name, 2);
    REQUIRE(described);
    CHECK(rule_name(*described) == name);
    CHECK(byzantine_max(*described) == 2);
    const auto made = make_rule(*described);
    REQUIRE(made);
    CHECK((*made)->name() == name);
  }
}

TEST_CASE("the number chosen reaches multi-krum") {
  CHECK((*make_rule(options::options(options::multi_krum{1, 4})))->contributions_min(1) == 7);
}

TEST_CASE("a rule from outside is registered, listed and found by name") {
  register_rule("first_come", [] { return std::make_unique<first_come>(); });
  const auto names = rule_names();
  CHECK(std::count(names.begin(), names.end(), "first_come") == 1);
  const auto described = rule_options_by_name("first_come", 3);
  REQUIRE(described);
  CHECK(byzantine_max(*described) == 3);
  CHECK(rule_name(*described) == "first_come");
  const auto made = make_rule(options::options(options::registered{"first_come"}));
  REQUIRE(made);
  const auto all = cases::contributions_of({{4.0}, {5.0}});
  const auto out = (*made)->combine(all, 0);
  REQUIRE(out);
  CHECK(out->parameters == all[0].parameters);
  CHECK(refuse_illegal(**made, 3, 3) ==
        "first_come needs n >= f + 1: with 3 nodes the largest legal byzantine is 2, not 3");
}

TEST_CASE("a registered rule is made with its settings, or with the usual ones") {
  std::vector<int> asked;
  register_rule_with_settings("settled", 7, [&](const std::any& settings) {
    asked.push_back(std::any_cast<int>(settings));
    return std::make_unique<first_come>();
  });
  CHECK(make_rule(options::options(options::registered{"settled", 0, 3})));
  CHECK(make_rule(options::options(options::registered{"settled"})));
  CHECK(asked == std::vector{3, 7});
  register_rule("settled", [] { return std::make_unique<first_come>(); });  // `asked` is gone soon
}

TEST_CASE("an unknown rule is refused with the names there are") {
  const std::string known = "mean, median, trimmed_mean, ";
  const auto made = make_rule(options::options(options::registered{"bogus"}));
  REQUIRE_FALSE(made);
  CHECK(made.error().find("no rule 'bogus'; there are " + known) != std::string::npos);
  const auto described = rule_options_by_name("", 0);
  REQUIRE_FALSE(described);
  CHECK(described.error().find(known) != std::string::npos);
}

TEST_CASE("a factory that makes nothing is a failure with its name") {
  register_rule("empty_handed", [] { return std::unique_ptr<rule>(); });
  const auto made = make_rule(options::options(options::registered{"empty_handed"}));
  REQUIRE_FALSE(made);
  CHECK(made.error().find("empty_handed") != std::string::npos);
}

TEST_CASE("the traits of each built-in rule say what it uses and keeps") {
  using names = std::vector<std::string>;
  const auto with = [](auto has) {
    names found;
    for (const std::string& name : rule_names()) {
      if (has(traits_of(rule_options_by_name(name, 1).value()))) found.push_back(name);
    }
    return found;
  };
  CHECK(with([](rule_traits t) { return !t.uses_byzantine; }) ==
        names{"mean", "centered_clipping", "foolsgold", "fltrust", "best"});
  CHECK(with([](rule_traits t) { return t.is_plain_mean; }) == names{"mean"});
  CHECK(with([](rule_traits t) { return t.centres_on_trusted; }) == names{"monna"});
  CHECK(with([](rule_traits t) { return t.keeps == kept_models::one; }) ==
        names{"centered_clipping"});
  CHECK(with([](rule_traits t) { return t.keeps == kept_models::one_per_sender; }) ==
        names{"foolsgold"});
  CHECK(with([](rule_traits t) { return t.marks == mark_use::averaged; }) == names{"mean"});
  CHECK(with([](rule_traits t) { return t.marks == mark_use::ranked; }) ==
        names{"median", "trimmed_mean"});
}

TEST_CASE("auto and a rule that is not registered yet have a use for f") {
  CHECK(uses_byzantine(options::automatic{}));
  CHECK(uses_byzantine(options::registered{"not registered"}));
}

TEST_CASE("the mean behind a pre-step is not the plain mean") {
  CHECK_FALSE(make_rule(starling::aggregation_options{.before = {starling::before::nnm}})
                  .value()
                  ->traits()
                  .is_plain_mean);
}

}  // namespace
