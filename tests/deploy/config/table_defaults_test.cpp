#include "deploy/config/table_defaults.hpp"

#include <doctest/doctest.h>

#include "deploy/config/swarm_file.hpp"

using namespace starling;

namespace {

/// The reader, the test and validation fractions, and whether a regression is detected.
std::string reading_of(const std::string& more, default_set set = default_set::current) {
  const auto file = deploy::read_swarm_text("data.kind: csv\ndata.path: t.csv\n" + more,
                                            "swarm.yaml", "/", {}, set);
  REQUIRE_MESSAGE(file, deploy::to_string(file.error()));
  std::string values;
  for (const char* path :
       {"data.reader", "data.test_fraction", "data.validation_fraction", "data.detect_regression"})
    values +=
        (values.empty() ? "" : " ") + deploy::find_key(path)->write(file->options).value_or("none");
  return values;
}

constexpr auto with_board = "radio.agents: [{name: door, port: native}]";
constexpr auto with_search = "objective.kind: training_loss\nstrategy.kind: pso";

}  // namespace

TEST_CASE("table defaults: every new training takes reader 3, and the split that suits it") {
  CHECK(reading_of("") == "3 0.1 0.1 true");
  CHECK(reading_of("data.reader: auto") == "3 0.1 0.1 true");
  CHECK(reading_of(with_board) == "3 0.1 0.1 true");
  CHECK(reading_of(with_search) == "3 0.2 0 true");
  CHECK(reading_of("privacy.epsilon: 3") == "3 0.2 0 false");
  CHECK(reading_of("script.file: train.py") == "3 0.2 0 false");
  CHECK(reading_of("program: a.onnx") == "auto 0.2 0 false");
  const auto sentences =
      deploy::read_swarm_text("data: {kind: sentences, path: t.csv}", "swarm.yaml", "/").value();
  CHECK(std::get<dataset::sentences>(sentences.options.data).reader == reader_version::v3);
  CHECK(deploy::stated_reader(sentences.options) == reader_version::unspecified);
}

TEST_CASE("table defaults: stored runs have those of release 0.5.0") {
  CHECK(reading_of("", default_set::edition_2) == "3 0.1 0.1 true");
  CHECK(reading_of("data.reader: 2", default_set::edition_2) == "2 0.1 0.1 true");
  CHECK(reading_of("", default_set::stored) == "auto 0.2 0 false");
  for (const char* more : {with_board, with_search, "privacy.epsilon: 3", "script.file: train.py"})
    CHECK_MESSAGE(reading_of(more, default_set::edition_2) == "auto 0.2 0 false", more);
}

TEST_CASE("table defaults: a run that continues a model of reader 2 keeps its split") {
  CHECK(reading_of("data.reader: 2") == "2 0.2 0 false");
  CHECK(reading_of(std::string("data.reader: 2\n") + with_board) == "2 0.2 0 false");
}
