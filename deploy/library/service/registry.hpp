#pragma once

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/prepared.hpp"
#include "actors/core/plan/run_settings.hpp"
#include "messages/types/hook.hpp"

namespace prometheus {
class Collectable;
}  // namespace prometheus

namespace starling::programs {
struct component_type;
struct operator_type;
}  // namespace starling::programs

namespace starling::deploy {

struct report_input;
struct run_wishes;

/// What the services of a run share.
struct run_state {
  const swarm_options& options;
  const run_wishes& wishes;
  actors::prepared& ready;
  report_input& report;
  std::shared_ptr<const actors::host_settings> host{};  ///< Null in one process.
  std::function<void(const std::shared_ptr<prometheus::Collectable>&)> show_metrics = [](auto&) {};
};

/// A module's part in one run. It is made while the run is prepared.
class run_service {
 public:
  virtual ~run_service() = default;
  /// To hear of closed rounds, it wraps `settings.on_round`.
  virtual void start(actors::run_settings& /*settings*/) {}
  virtual void checkpoint_tried(bool /*written*/) {}
  virtual void finish(run_result& /*result*/) {}
  /// Once the other hosts no longer wait for this one.
  virtual void after_run(const run_result& /*result*/) {}
  /// Why the user's code has not written all that it should after a run that has succeeded; or
  /// empty. It counts like a report that cannot be written.
  [[nodiscard]] virtual std::string output_failure() const { return {}; }
};

template <class Service>
std::unique_ptr<run_service> make_service(run_state& run) {
  return std::make_unique<Service>(run);
}

/// What modules add to a run with its files. Most entries are named after the function that fills
/// them, which documents them.
struct registry {
  using service = module_hook<std::unique_ptr<run_service>(run_state&)>;
  using path = std::filesystem::path;

  service open_metrics{"metrics"};
  service join_hosts{"network"};
  service attach_agents{"radio"};
  service forecast_privacy{"privacy"};
  service keep_secure_sums{"secure"};

  /// Makes the scripts the run's clients, and takes over `run_wishes::start_from`.
  module_hook<std::unique_ptr<run_service>(const swarm_options&, run_wishes&, actors::plug_ins&)>
      start_scripts{"scripts"};
  module_steps<const swarm_options&, const run_wishes&, actors::plug_ins&> before_preparing;
  /// Prepares these options; hosts that have their own data first agree on how to read them.
  module_hook<void(run_state&, swarm_options, actors::plug_ins)> prepare_host{"network"};
  /// Adds to the metadata of the model, and to the files beside it.
  module_steps<const swarm_options&, const actors::plug_ins&, const actors::prepared&,
               const std::string&, report_input&>
      record_model;

  module_hook<swarm_options(swarm_options, const std::optional<path>&)> with_start_model{
      "inference"};
  module_hook<void(const path&, const swarm_options&, actors::plug_ins&)> start_from_model{
      "inference"};
  module_hook<std::string(const swarm_options&, const actors::plug_ins&,
                          const std::optional<path>&)>
      start_fingerprint{"inference"};
  module_hook<std::vector<std::string>(const path&, const optimizers::data_split&)>
      warnings_on_start{"inference"};
  module_hook<std::map<std::string, std::string>(path)> notes_of_model{"inference"};

  module_hook<std::unique_ptr<run_service>(run_state&, actors::plug_ins&,
                                           const class checkpoint_store&)>
      prepare_split{"split"};
  module_hook<std::unique_ptr<run_service>(run_state&, actors::plug_ins&,
                                           const class checkpoint_store&)>
      prepare_search{"workloads"};

  module_hook<actors::plan(const swarm_options&, const actors::plug_ins&)> plan_program{"programs"};
  module_hook<void(run_state&, const actors::plug_ins&)> install_program{"programs"};
  module_hook<std::vector<std::string>(report_input&)> present_program{"programs"};
  /// Both return what registers a copy of the type.
  module_hook<std::function<void()>(const programs::component_type&)> add_component{"programs"};
  module_hook<std::function<void()>(const programs::operator_type&)> add_operator{"programs"};

  module_hook<reader_version(const path&, const swarm_options&, const path& own_table)>
      reader_of_start{"inference"};
};

void add_modules(registry& into);
inline const registry& modules() {
  return filled_registry<registry>();
}

}  // namespace starling::deploy
