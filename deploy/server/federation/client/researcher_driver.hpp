#pragma once

#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/federation_names.hpp"

namespace starling::deploy::federation {

/// What a researcher asks for.
struct submission {
  /// A swarm file, a program (.onnx), a model (.safetensors or its folder), or a Flower app.
  std::string file;
  std::string code;          ///< With a swarm file: a folder with client.py or a Flower app.
  names sets;                ///< KEY=VALUE.
  names over;                ///< KEY=A,B,C: a run for each combination.
  names config;              ///< KEY=VALUE, for the code.
  names sites;               ///< Empty: all that offer the data set.
  std::size_t minimum = 0;   ///< 0: all of them.
  std::string variables{};   ///< Instead of `file`: a dictionary, to check the sites' tables.
  std::string script{};      ///< With a swarm file: a script, in `code` or by itself.
  std::string start_from{};  ///< For a script: a model, or its folder.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(submission, file, code, sets, over, config, sites, minimum, script,
                                 start_from)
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
  /// With its log. `action` is empty, "stop" or "resume".
  json run(const std::string& id, const std::string& action = {});
  /// Verifies the result. With a folder, which must be new or of this run, also writes it there.
  checked_results fetch(const std::string& id, const fs::path& folder = {});

  hub_client& hub() { return hub_; }

 private:
  member self_;
  hub_client hub_;
};

inline constexpr const char* fetched_index = "federation.json";

/// Checks a folder from `fetch` offline. `signer`: the researcher or a site; empty: anyone.
json verify_fetched(const fs::path& folder, const std::string& signer);

/// See `cosigner_check`.
names cosigners_of(const run_plan& plan, const json& record);

}  // namespace starling::deploy::federation
