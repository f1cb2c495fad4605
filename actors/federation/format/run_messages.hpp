#pragma once

#include <array>
#include <optional>
#include <variant>

#include "actors/federation/format/run_plan.hpp"

namespace starling::actors::federation {

// What hub and sites tell each other. A reader takes the default for a field that an older release
// does not send. See docs/protocols/federation.md.

/// Since release 0.5.0. A peer with an earlier one is rejected; one that names none counts as 1.
inline constexpr int protocol_version = 3;
/// Follows the name of such a peer.
inline constexpr const char* outdated_peer_text =
    "runs a release before 0.5.0; upgrade it to 0.5.0 or later";

/// Milliseconds since 1970.
using wall_time = std::int64_t;

enum class run_state : unsigned char { waiting, running, finished, failed, denied, stopped };
/// A run at one site. `unknown` and `stopped` are never sent.
enum class site_state : unsigned char {
  unknown,
  pending,
  denied,
  ready,
  running,
  failed,
  finished,
  stopped
};

std::string to_string(run_state state);
std::string to_string(site_state state);
void to_json(json& text, run_state state);
void to_json(json& text, site_state state);
void from_json(const json& text, run_state& state);
void from_json(const json& text, site_state& state);

/// Round, loss and accuracy. The accuracy is negative where there is none.
using curve_points = std::vector<std::array<double, 3>>;
inline constexpr std::size_t curve_points_max = 200;

/// What the hub tells the sites of a run, whenever it changes.
struct run_order {
  std::string id;
  json plan;
  run_state state = run_state::waiting;
  std::uint64_t attempt = 1;
  names sites;  ///< Those that take part. Chosen when it first runs; later it can only shrink.
  std::map<std::string, json> approvals;
  std::int64_t resumes = -1;  ///< How often somebody has resumed it; -1: stored without a count.
  json stop;                  ///< The hub's signed statement of the latest stop.
  std::map<std::string, json> denials;  ///< The latest that each site's steward has signed.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(run_order, id, plan, state, attempt, sites, approvals,
                                              resumes, stop, denials)

  [[nodiscard]] bool is_active() const {
    return state == run_state::waiting || state == run_state::running;
  }
};

/// What a site tells the hub of a run, whenever it changes.
struct run_status {
  std::string id;
  std::uint64_t attempt = 0;
  site_state state = site_state::unknown;
  std::string reason;
  json approval;
  json result;
  std::uint64_t round = 0;
  curve_points curve;
  std::map<std::string, double> phases;  ///< Mean seconds of a round.
  std::string slowest;
  std::string cause;  ///< Of a failure: the name of a `run_cause`.
  names notes;        ///< Its warnings so far.
  json stop;          ///< The hub's own statement of a stop that the order does not know.
  json denial;
  bool is_obstructed = false;  ///< It is pending for another reason than a missing approval.
  /// Not sent: the sites whose signatures of the hosts' result record the receiver has verified.
  names cosigners;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(run_status, id, attempt, state, reason, approval,
                                              result, round, curve, phases, slowest, cause, notes,
                                              stop, denial, is_obstructed)
};

struct dataset_offer {
  double budget = 0;  ///< Epsilon; 0: no limit.
  double spent = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(dataset_offer, budget, spent)
  bool operator==(const dataset_offer&) const = default;
};

struct catalogue_variable {
  std::string name;
  std::string kind;  ///< Empty where the site must not tell it from the rows.
  std::string unit;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(catalogue_variable, name, kind, unit)
  bool operator==(const catalogue_variable&) const = default;
};

/// What a site chooses to publish of a data set.
struct catalogue_entry {
  std::string version;
  std::vector<catalogue_variable> variables;
  std::size_t unlisted = 0;  ///< Variables for which the offer has no room.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(catalogue_entry, version, variables, unlisted)
  bool operator==(const catalogue_entry&) const = default;
};

struct project_offer {
  names datasets;
  names allow;
  double budget = 0;  ///< Its share of epsilon; 0: it has none.
  double spent = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(project_offer, datasets, allow, budget, spent)
  bool operator==(const project_offer&) const = default;
};

inline constexpr std::size_t offer_bytes_max = 512 << 10;

/// What a site tells the hub of itself.
struct site_offer {
  std::map<std::string, dataset_offer> datasets;
  std::size_t parallel_runs = 0;
  int protocol = 1;
  std::string version{};                               ///< Of its program.
  std::map<std::string, catalogue_entry> catalogue{};  ///< By data set.
  std::map<std::string, project_offer> projects{};
  json record_head{};  ///< A `record_claim`. Null: the hub keeps the one that it has.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(site_offer, datasets, parallel_runs, protocol,
                                              version, catalogue, projects, record_head)
  bool operator==(const site_offer&) const = default;
  [[nodiscard]] bool is_outdated() const { return protocol < protocol_version; }
};

// The messages of a session. Each is a JSON object, which its keys identify.

/// Both ways: signed rosters, the newest last.
struct roster_message {
  std::vector<json> documents;
};
/// Both ways: signed statements of spent privacy.
struct spending_message {
  std::vector<json> documents;
};

/// The hub's greeting, after its roster and the spending that it knows.
struct welcome_message {
  names active;
  std::string worker;  ///< An invitation for jobs, in base64.
  int protocol = 1;
  json record_head{};  ///< The latest of this site's offers.
};
struct link_message {
  std::string run;
  std::string link;
};
/// The runs whose result the hub lacks.
struct wanted_message {
  names runs;
  names receipts{};  ///< The runs that the site has deleted, and the hub does not know of that.
};
/// A researcher's signed request to delete a run.
struct deletion_message {
  json document;
};
using hub_message = std::variant<roster_message, spending_message, welcome_message, run_order,
                                 link_message, wanted_message, deletion_message>;

/// The runs of which a site has a signed result.
struct finished_message {
  names runs;
  names others{};   ///< The other runs that it has not deleted.
  names deleted{};  ///< At a researcher's request.
};
/// A result that the hub has wanted.
struct recovered_message {
  json plan;
  run_status status;
};
/// The site has no files of a run any more.
struct receipt_message {
  json receipt;
  json request;  ///< The researcher's, which a restored hub lacks.
};
using site_message = std::variant<roster_message, spending_message, site_offer, run_status,
                                  finished_message, recovered_message, receipt_message>;

inline constexpr std::size_t offered_results_max = 20'000;

json on_the_wire(const hub_message& message);
json on_the_wire(const site_message& message);
/// None for a message of a later release. Throws for one that is malformed.
std::optional<hub_message> hub_message_in(const json& message);
std::optional<site_message> site_message_in(const json& message);

}  // namespace starling::actors::federation
