#include <doctest/doctest.h>

#include "actors/network/peer/interface/peer_ticket.hpp"
#include "deploy/config/key.hpp"
#include "deploy/server/federation/plan/plan_review.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/run_output.hpp"
#include "deploy/server/federation/plan/run_queue.hpp"
#include "messages/types/random.hpp"

using namespace starling;
namespace fed = deploy::federation;

namespace {

std::shared_ptr<const messages::identity> member_key(const std::string& name) {
  return actors::identity_from(actors::entropy_from_seed(static_cast<std::uint64_t>(name[0])));
}

fed::run_plan plan_of_three(const std::string& nonce = "") {
  fed::run_plan plan;
  plan.researcher = "lab";
  plan.dataset = "patients";
  plan.nonce = nonce;
  plan.sites = {"a", "b", "c"};
  plan.minimum = 3;
  for (const auto& site : plan.sites)
    plan.peers[site] = messages::to_hex(member_key(site)->id().bytes());
  return fed::run_plan::read(actors::signed_json("plan 1", plan, *member_key("lab")));
}

fed::json signed_model(const fed::run_plan& plan, const std::string& site, char model = '0') {
  fed::site_result result;
  result.plan = plan.id;
  result.sites = plan.sites;
  result.files["model.safetensors"] = {std::string(64, model)};
  return actors::signed_json("site result 1", result, *member_key(site));
}

}  // namespace

TEST_CASE("federation: no key with a path is submittable, nor one of hosts or radios") {
  for (const auto& key : deploy::keys()) {
    if (key.is_place() || key.path.starts_with("hosts") || key.path.starts_with("radio") ||
        key.name.starts_with("danger"))
      CHECK_MESSAGE(!fed::is_submittable(key.path), key.path);
  }
  CHECK(fed::is_submittable("strategy.learning_rate"));
}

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

TEST_CASE("federation: a site's file rejects a misspelt protection") {
  const auto document = deploy::parse_document("policy:\n  epsilon_mx: 3", "");
  CHECK_THROWS_WITH(fed::site_file::read(*document, "site.yaml"),
                    doctest::Contains("site.yaml:2:3: policy.epsilon_mx: unknown key"));
}

TEST_CASE("federation: a long run's curve stays short, and a private run has none") {
  for (const bool is_private : {false, true}) {
    fed::host_log log(is_private);
    for (int round = 1; round <= 1000; ++round)
      log.read(R"("message":"round )" + std::to_string(round) + "/9  loss 0.5  accuracy 75.00 %\n");
    CHECK(log.round == 1000);
    REQUIRE(log.curve.size() == (is_private ? 0 : 125));
    if (!is_private) CHECK(log.curve.back() == std::array{1000.0, 0.5, 0.75});
  }
}

TEST_CASE("federation: queued runs finish within the sites' room, however sites restart") {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    messages::random_source random(seed);
    fed::run_queue queue;
    for (const auto* nonce : {"1", "2", "3", "4"}) {
      auto& run = queue.runs.emplace_back();
      run.plan = plan_of_three(nonce);
      run.order.id = run.plan.id;
    }
    const auto count = [&](const char* state) {
      return std::ranges::count_if(queue.runs,
                                   [&](const auto& run) { return run.order.state == state; });
    };
    for (int step = 0; step < 500 && count("finished") < 4; ++step) {
      const std::string site(1, "abc"[random.below(3)]);
      const bool restarts = step < 30 && random.below(4) == 0;
      if (restarts) queue.disconnect(site);
      queue.connect(site, 2);
      for (const auto& run : queue.runs) {
        fed::run_status status;
        status.id = run.order.id;
        status.attempt = run.order.attempt;
        status.state = run.order.state == "waiting" ? "ready"
                       : restarts                   ? "failed"
                       : step < 30                  ? "running"
                                                    : "finished";
        status.approval =
            actors::signed_json("approval 1", {{"plan", status.id}}, *member_key(site));
        if (status.state == "finished") status.result = signed_model(run.plan, site);
        queue.report(site, status);
      }
      queue.step();
      REQUIRE(count("running") <= 2);
    }
    CHECK_MESSAGE(count("finished") == 4, seed);
  }
}
