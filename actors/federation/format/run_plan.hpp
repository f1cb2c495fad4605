#pragma once

#include <vector>

#include "actors/federation/format/roster.hpp"
#include "actors/federation/format/run_kind.hpp"

namespace starling::actors::federation {

using names = std::vector<std::string>;

/// Files by their relative path, each as the SHA-256 of its pieces.
using file_list = std::map<std::string, names>;

inline constexpr std::size_t piece_bytes = 4 << 20;
inline constexpr std::size_t plan_bytes_max = 128 << 10;
inline constexpr std::size_t active_runs_max = 1000;

/// Among the files of a training's plan: the model that it starts from.
inline constexpr const char* start_model_file = "starling-start/model.safetensors";

/// At most 1,024 pieces, and no path that leaves its folder.
void require_files(const file_list& files);

/// The fields that every plan has.
struct plan_fields {
  std::string federation;  ///< The authority's peer id.
  std::uint64_t roster_version = 0;
  std::string researcher;
  std::string nonce;  ///< The plans of a sweep share it.
  std::string label;
  run_kind kind = run_kind::training;
  std::string dataset;
  names sites;  ///< The first that takes part holds the root or the centre.
  std::map<std::string, std::string> peers;
  std::size_t minimum = 0;
  json settings = json::object();  ///< Keys of the swarm file, by their dotted path.
  json config = json::object();    ///< Numbers, booleans and texts for Python code.
  file_list files;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(plan_fields, federation, roster_version, researcher, nonce, label,
                                 kind, dataset, sites, peers, minimum, settings, config, files)
};

/// What a researcher signs. See docs/protocols/federation.md.
struct run_plan : plan_fields {
  // These two are written only if they are set, so that a plan without them keeps its text.
  std::string project;
  std::string started_from;  ///< The run of `start_model_file`, or "file".

  std::string id;  ///< This and the signer follow from the document.
  std::string signer;

  /// Checks the signature, the form and the limits; not the members or the settings.
  static run_plan read(const json& document);

  [[nodiscard]] bool has_code() const { return traits_of(kind).has_code; }
  /// Its `script.file` is then one of `files`.
  [[nodiscard]] bool has_script() const { return settings.contains("script.file"); }
  [[nodiscard]] bool runs_at_each_site() const {
    return traits_of(kind).origin == result_origin::each_site;
  }
  [[nodiscard]] bool trains_in_swarm() const {
    return traits_of(kind).origin == result_origin::swarm;
  }

  /// The researcher and these sites must be members, with the keys that the plan names.
  void require_members(const roster& current, const names& taking_part) const;
  /// Enough of the plan's sites, in its order.
  void require_selection(const names& taking_part) const;
  /// Returns the statement, which that site must have signed for this plan.
  [[nodiscard]] json signed_by_site(const char* type, const std::string& site,
                                    const json& document) const;
};

void to_json(json& text, const run_plan& plan);
void from_json(const json& text, run_plan& plan);

inline std::string short_id(const std::string& id) {
  return id.substr(0, 12);
}

}  // namespace starling::actors::federation
