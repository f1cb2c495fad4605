#include "deploy/report/held_out/precision_recall.hpp"

#include <doctest/doctest.h>

#include <nlohmann/json.hpp>

#include "deploy/report/held_out/held_out_json.hpp"

using namespace starling;

namespace {

held_out_figures with_rare_class() {
  held_out_figures f;
  f.examples = 100;
  f.labels = {{"fine", 96, 90, 0.75, 0.99}, {"<fraud>", 4, 2, 0.75, 0.3}};
  f.confusion = {90, 6, 2, 2};
  f.positive = 1;
  f.threshold = 0.125;
  f.curve = {{0.125, 0.25, 0.5}, {0.01, 0.05, 1}};
  f.best_f1 = f.curve[0];
  return f;
}

}  // namespace

TEST_CASE("the positive class has its AUC, recall and precision in a line and in a drawing") {
  auto f = with_rare_class();
  CHECK(deploy::is_rare(f, 1));
  CHECK_FALSE(deploy::is_rare(f, 0));
  CHECK(deploy::positive_class_line(f) ==
        "AUC 0.750   average precision 0.300   recall 50.0 %   precision 25.0 %");
  const auto drawn = deploy::precision_recall_figure(f);
  CHECK(drawn.find("<svg") != std::string::npos);
  CHECK(drawn.find("&lt;fraud&gt;") != std::string::npos);
  f.curve.clear();
  CHECK(deploy::precision_recall_figure(f).empty());
}

TEST_CASE("AUC and the curve are read back from run.json, and a class that is not there is not") {
  const auto f = with_rare_class();
  auto json = nlohmann::json::parse("{\"rounds\": 1" + deploy::held_out_member(&f) + "}");
  CHECK(json["held_out"]["auc"] == 0.75);
  std::shared_ptr<const held_out_figures> read;
  REQUIRE_FALSE(deploy::read_held_out(json, read));
  CHECK(deploy::held_out_member(read.get()) == deploy::held_out_member(&f));
  json["held_out"]["positive"]["index"] = 2U;
  CHECK(deploy::read_held_out(json, read));
}
