#include "optimizers/inference/request/predict_request.hpp"

#include <doctest/doctest.h>

#include "tests/optimizers/inference/request/patient_model.hpp"
#include "tests/optimizers/inference/sample_model.hpp"

using namespace starling::optimizers;

namespace {

predictions answer_to(const std::string& request, const trained_model& model = patient_model()) {
  auto answer = predict_request(model, request);
  REQUIRE_MESSAGE(answer, (answer ? "" : answer.error()));
  return *std::move(answer);
}

std::string error_of(const std::string& request, const trained_model& model = patient_model()) {
  const auto answer = predict_request(model, request);
  return answer ? "accepted" : answer.error();
}

}  // namespace

TEST_CASE("objects, named arrays, plain arrays and encoded rows give the same answers") {
  for (const char* request :
       {R"({"inputs": [{"sex": "f", "age": 30, "id": 1}, {"age": null, "sex": "M", "id": 2}]})",
        R"({"columns": ["cost", "sex", "AGE"], "inputs": [["?", "f", "30"], [5, "m", ""]]})",
        R"({"inputs": [[30, "f"], [null, "m"]]})", R"({"inputs": [[30, 0, 1, 0], [7, 1, 0, 1]]})",
        R"({"inputs": [[30, 0, 1, 0], [null, 0, 0, 1]]})"}) {
    CAPTURE(request);
    const auto answer = answer_to(request);
    CHECK(answer.answers == std::vector<float>{1'030, 10'107});
    CHECK(answer.warnings.empty());
  }
}

TEST_CASE("what was assumed about a row is in the answer") {
  const auto plain = answer_to(R"({"inputs": [[30, "x"]]})");
  CHECK(plain.answers == std::vector<float>{30});
  CHECK(to_json(plain).ends_with(
      R"("remarks": ["'sex' has words that were not learned from, in 1 row: 'x'", )"
      "\"the values are read in the order age, sex\"]}\n"));
  CHECK(answer_to(R"({"inputs": [{"age": 1, "sex": "f"}, {"aeg": 1, "sex": "f"}]})")
            .warnings.at(0)
            .starts_with("row 2 is the first without 'age'"));
  CHECK(
      error_of(R"({"inputs": [[30, 0, 1, 0], [30, 0, 2, 1]]})")
          .starts_with("inputs: row 2 is read as encoded inputs, but 'sex=f' is neither 0 nor 1"));
}

TEST_CASE("a row of missing values keeps its place, also with one column") {
  const auto model = to_trained_model(sample_regression()).value();
  const auto answer = answer_to(R"({"inputs": [{"x": 1}, {"x": null}, {"x": 2}]})", model);
  REQUIRE(answer.answers.size() == 3);
  CHECK(answer.answers[2] == doctest::Approx(170));  // float32 rounding of the target's scale
  CHECK(answer.warnings.at(0).starts_with("1 row has no input at all, row 2"));
}

TEST_CASE("the unit factors of a site apply to every form") {
  auto model = patient_model();
  model.units.sites = {{"north", {}}, {"south", {{"age", 0.5F}}}};
  for (const std::string row : {R"({"age": 30, "sex": "f"})", R"([30, "f"])", "[30, 0, 1, 0]"}) {
    CHECK(answer_to(R"({"site": "south", "inputs": [)" + row + "]}", model).answers.at(0) == 1'015);
    const auto unnamed = answer_to(R"({"inputs": [)" + row + "]}", model);
    CHECK(unnamed.answers.at(0) == 1'030);
    CHECK(unnamed.remarks.at(0).starts_with("no site is named"));
    CHECK(unnamed.remarks.at(0).find("--site") == std::string::npos);
  }
  CHECK(error_of(R"({"site": "east", "inputs": [[30, "f"]]})", model) ==
        "site: the model has no site 'east' (accepted: north, south)");
}

TEST_CASE("a row that fits no form, or another form than the others, is rejected") {
  const std::string forms =
      " does not fit: each row has 2 values (age, sex), or all have 4 numbers, the encoded inputs";
  CHECK(error_of(R"({"inputs": [[30, "f", "ill"]]})") == "inputs: row 1" + forms);
  CHECK(error_of(R"({"inputs": [[30, "f"], [30, 0, 1, 0]]})") == "inputs: row 2" + forms);
  CHECK(error_of(R"({"inputs": [[[30], "f"]]})") == "inputs: row 1" + forms);
  CHECK(error_of(R"({"inputs": [30, "f"]})") == "inputs: row 1" + forms);
  CHECK(error_of(R"({"inputs": [{"age": 1, "sex": "f"}, [30, "f"]]})") ==
        "inputs: row 2 must be an object with values");
  CHECK(error_of(R"({"inputs": [["f", 30]]})").find("'f'") != std::string::npos);
  CHECK(error_of(R"({"inputs": [{"age": 30}]})").find("named 'sex'") != std::string::npos);
  CHECK(error_of(R"({"inputs": [{"age": 1, "age": 2, "sex": "f"}]})") == "'age' is given twice");
  CHECK(error_of(R"({"columns": ["age", "age", "sex"], "inputs": [[1, 2, "f"]]})").find("twice") !=
        std::string::npos);
  CHECK(error_of(R"({"columns": ["age"], "inputs": [{"age": 1}]})") ==
        "columns: only for rows that are arrays");
  CHECK(error_of(R"({"inputs": [[1e99, 0, 0, 0]]})") == "inputs: 1e+99 is too large for a float32");
}

TEST_CASE("the keys of an object are never taken for positions") {
  const char* named = R"({"inputs": [{"d": 1, "c": 2, "b": 3, "a": 4}]})";
  CHECK(error_of(named, patient_model(nullptr)).starts_with("inputs: each row has 4 numbers"));
  auto numbered = patient_model(R"(["2","3","4","5"])");
  numbered.schema.label = "1";
  CHECK(error_of(named, numbered).starts_with("inputs: the column '2' is missing"));
  CHECK(answer_to(R"({"inputs": [{"5": 4, "4": 3, "3": 2, "2": 1}]})", numbered).answers ==
        std::vector<float>{43'201});
}

TEST_CASE("values without names are rejected where the inputs do not show the columns") {
  const auto model = patient_model(R"(["age","ward=a","sex=f","sex=m"])");
  CHECK(error_of(R"({"inputs": [[30, "a", "f"]]})", model).ends_with("'columns' or objects"));
  CHECK(answer_to(R"({"inputs": [{"age": 30, "ward": "a", "sex": "f"}]})", model).answers ==
        std::vector<float>{1'130});
}

TEST_CASE("a request of the wrong shape or size is rejected") {
  CHECK(error_of("[]") != "accepted");
  CHECK(error_of("{") == "the request is not valid JSON");
  CHECK(error_of("{}") == "inputs: one row or more");
  CHECK(error_of(R"({"inputs": []})") == "inputs: one row or more");
  CHECK(error_of(R"({"rows": 1})").starts_with("rows: unknown key"));
  CHECK(error_of(R"({"columns": [1]})") == "columns: must be an array of names");
  CHECK(error_of(R"({"inputs": )" + std::string(100, '[')) == "nested too deeply");
  std::string rows = "[1]";
  for (int i = 0; i < 64; ++i) rows += ",[1]";
  CHECK(error_of(R"({"columns": [")" + std::string(request_size_max / 64, 'x') +
                 R"("], "inputs": [)" + rows + "]}") == "inputs: too many; send fewer rows");
}
