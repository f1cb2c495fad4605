#include <doctest/doctest.h>

#include "actors/federation/format/spending.hpp"
#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

TEST_CASE("federation: a liar at the first site does not choose the model") {
  const auto plan = plan_of_three();
  std::map<std::string, fed::json> results{{"a", signed_model(plan, "a", 'f')},
                                           {"b", signed_model(plan, "b")}};
  CHECK_THROWS_WITH(fed::check_results(plan, results), doctest::Contains("more than half"));
  results["c"] = signed_model(plan, "a");
  CHECK_THROWS_WITH(fed::check_results(plan, results), doctest::Contains("c has not signed"));
  results["c"] = signed_model(plan, "c");
  const auto checked = fed::check_results(plan, results);
  CHECK(checked.files.at("model.safetensors")[0][0] == '0');
  CHECK(checked.warnings == fed::names{"a has signed another model"});
}

TEST_CASE("federation: a plan's field of a later release is rejected by its name") {
  fed::json statement = plan_of_three();
  statement["start_from"] = "run";
  CHECK_THROWS_WITH(
      fed::run_plan::read(actors::signed_json("plan 1", statement, *member_key("lab"))),
      doctest::Contains("does not know: start_from"));
}

TEST_CASE("federation: one site's result counts if most have signed the hosts' record") {
  const auto plan = plan_of_three();
  fed::site_result result;
  result.plan = plan.id;
  result.sites = plan.sites;
  result.record = {{"model_hash", "abc"}};
  result.files["model.safetensors"] = {std::string(64, '0')};
  const std::map<std::string, fed::json> only_a{
      {"a", actors::signed_json("site result 1", result, *member_key("a"))}};
  const auto signers = [](const fed::names& sites) {
    return [sites](const auto&, const auto&) { return sites; };
  };
  CHECK_THROWS_WITH(fed::check_results(plan, only_a, signers({"a"})),
                    doctest::Contains("too few sites"));
  const auto checked = fed::check_results(plan, only_a, signers({"a", "b"}));
  CHECK(checked.cosigned_model == "abc");
  CHECK(checked.files == result.files);
  CHECK(checked.warnings.size() == 3);
}

TEST_CASE("federation: figures are weighted by rows only if all sites give theirs") {
  const auto plan = plan_of_three();
  const auto pooled = [&](bool with_rows) {
    std::map<std::string, fed::json> documents;
    for (const auto& [site, rows, accuracy] : {std::tuple{"a", 990.0, 0.9}, {"b", 10.0, 0.1}}) {
      auto result =
          actors::verified_json("site result 1", signed_model(plan, site)).get<fed::site_result>();
      result.figures["accuracy"] = accuracy;
      if (with_rows || rows > 100) result.figures["examples"] = rows;
      documents[site] = actors::signed_json("site result 1", result, *member_key(site));
    }
    return fed::check_results(plan, documents).figures;
  };
  CHECK(pooled(true).at("accuracy") == doctest::Approx(0.892));
  CHECK(pooled(false).at("unweighted_accuracy") == doctest::Approx(0.5));
  CHECK_FALSE(pooled(false).contains("accuracy"));
}

TEST_CASE("federation: rosters that contradict each other keep every removal, in any order") {
  const auto authority = member_key("x");
  fed::roster backup;
  backup.admit("student", entry_of("student", "researcher"), 1);
  backup.sign(*authority);
  auto before = backup;
  for (const auto* name : {"a", "b"}) {
    before.admit(name, entry_of(name, "site", 2), 2);
    before.sign(*authority);
  }
  auto restored = backup;
  restored.remove("student", 3);
  restored.sign(*authority);
  for (const auto& order :
       {std::array{backup, before, restored}, std::array{restored, before, backup}}) {
    fed::roster merged;
    for (const auto& one : order) merged.absorb(one);
    CHECK(merged.members.at("student").role == "removed");
    CHECK(merged.members.size() == 3);
    CHECK(merged.documents().size() == 2);
    CHECK_FALSE(merged.absorb(backup));
  }
  CHECK(restored.absorb(before, authority.get()));
  CHECK(restored.version == 4);
  CHECK(restored.unmerged.empty());
  CHECK(restored.covers(before));
}

TEST_CASE("federation: spent privacy only grows, also where two ledgers have parted") {
  const auto claim = [](std::vector<optimizers::gaussian_steps> steps) {
    return fed::spending_claim::read(
        fed::spending_claim::sign("a", "patients", {1, std::move(steps)}, *member_key("a"))
            .document);
  };
  fed::spending_book book;
  CHECK(book.add(claim({{1, 0.5, 10}})));
  CHECK_FALSE(book.add(claim({{1, 0.5, 4}})));
  CHECK(book.add(claim({{1, 0.5, 4}, {2, 1, 30}})));
  const auto missing = fed::missing_steps(
      {0, {{1, 0.5, 4}}}, fed::spending_book(book.documents()).claimed("a", "patients"));
  CHECK(missing == std::vector<optimizers::gaussian_steps>{{1, 0.5, 6}, {2, 1, 30}});
}
