
#include "deploy/python/module_driver.hpp"
#include "deploy/server/federation/client/researcher_driver.hpp"

namespace starling::python {

namespace {

using deploy::federation::json;

json act_as_researcher(const std::string& folder, const std::string& action, const json& given) {
  if (action == "verify") return deploy::federation::verify_fetched(folder, given.at("signer"));
  deploy::federation::researcher self(folder);
  if (action == "submit") return self.submit(given.get<deploy::federation::submission>());
  if (action == "sites" || action == "projects") return self.hub().ask("GET", action).at(action);
  if (action == "runs") {
    const auto filters =
        given.at("filters").get<std::vector<std::pair<std::string, std::string>>>();
    return self.runs({filters.begin(), filters.end()});
  }
  if (action == "differences") {
    std::vector<deploy::federation::known_run> runs;
    for (const auto& id : given.at("runs")) runs.push_back(self.inspect(id));
    return differences_of(runs);
  }
  if (action == "delete") return self.erase(given.at("run"), given.at("reason"));
  if (action != "fetch") return self.run(given.at("run"), action, given.value("body", json()));
  const auto run = self.fetch(given.at("run"), given.value("folder", ""));
  const auto& results = run.results;
  return {{"figures", results.figures}, {"evaluation", results.evaluation},
          {"details", run.details()},   {"warnings", results.warnings},
          {"sites", results.by_site},   {"sums", results.sums}};
}

object federation_call(const object& arguments) try {
  const auto folder = arguments[0].as_text();
  const auto action = arguments[1].as_text();
  auto text = arguments[2].as_text();
  {
    const gil_release released;
    text = deploy::as_text(act_as_researcher(folder, action, json::parse(text)));
  }
  return to_python(text);
} catch (const std::runtime_error& error) {
  if (!deploy::is_temporary(error)) throw;
  PyErr_SetString(PyExc_ConnectionError, error.what());
  throw python_error();
}

}  // namespace

PyMethodDef* federation_functions() {
  static PyMethodDef functions[] = {function_entry<federation_call>("federation_call"), {}};
  return functions;
}

}  // namespace starling::python
