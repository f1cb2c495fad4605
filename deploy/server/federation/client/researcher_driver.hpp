#pragma once

#include "deploy/config/overrides.hpp"
#include "deploy/server/federation/client/fetched_run_driver.hpp"

namespace starling::deploy::federation {

/// What a researcher asks for.
struct submission {
  /// A swarm file, a program (.onnx), a model (.safetensors, its folder or its run), or a Flower
  /// app.
  std::string file;
  std::string code;          ///< With a swarm file: a folder with client.py or a Flower app.
  names sets;                ///< KEY=VALUE.
  names over;                ///< KEY=A,B,C: a run for each combination.
  names config;              ///< KEY=VALUE, for the code.
  names sites;               ///< Empty: all that offer the data set.
  std::size_t minimum = 0;   ///< 0: all of them.
  std::string variables{};   ///< Instead of `file`: a dictionary, to check the sites' tables.
  std::string script{};      ///< With a swarm file: a script, in `code` or by itself.
  std::string start_from{};  ///< A model, its folder or its run.
  std::string project{};
  names tags{};
  std::string repeats{};        ///< Instead of `file`: a run, whose plan the rest overrides.
  std::size_t more_rounds = 0;  ///< With `repeats`: starts from its model, for so many rounds.
  std::string module{};         ///< Instead of `script`: its name for `python -m`.
  /// The command line's variables. They override a swarm file, and no other kind of `file`.
  std::vector<override_value> environment{};

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(submission, file, code, sets, over, config, sites,
                                              minimum, script, start_from, project, tags, repeats,
                                              more_rounds, module)
};

/// A researcher's side of a federation, for one thread. A run is named by the start of its id.
class researcher {
 public:
  explicit researcher(const fs::path& folder)
      : self_(member::open(folder, {"researcher"})), hub_(self_) {}

  /// Uploads the files, and returns the body for POST runs. Posting it twice is harmless.
  json sign(const submission& what);
  /// Returns the runs' ids once the hub has stored them.
  names submit(const submission& what);
  /// With its log. `action` is empty, "stop", "resume" or "tags".
  json run(const std::string& id, const std::string& action = {}, const json& body = nullptr);
  /// Takes the parameters of `GET runs`.
  json runs(const std::multimap<std::string, std::string>& filters);
  /// At the hub, and at each site when it is next connected. It may be repeated. Waits up to five
  /// seconds for the connected sites, and returns whether each site has signed that it has deleted
  /// it.
  std::map<std::string, bool> erase(const std::string& id, const std::string& reason);
  /// Verifies the plan, and the result if the run has finished.
  known_run inspect(const std::string& id);
  /// Verifies the result. With a folder, which must be new or of this run, also writes it there.
  known_run fetch(const std::string& id, const fs::path& folder = {});
  /// The roster, merged with the hub's.
  roster members() { return hub_.merge_rosters(hub_.ask("GET", "sites")); }

  hub_client& hub() { return hub_; }

 private:
  run_plan trusted_plan(const std::string& id, const json& state);
  /// Adds to `local` the files that must be uploaded, by their absolute paths.
  run_plan first_plan(const submission& what, file_list& local);
  void add_start_model(const std::string& model, run_plan& plan, file_list& local);

  member self_;
  hub_client hub_;
};

}  // namespace starling::deploy::federation
