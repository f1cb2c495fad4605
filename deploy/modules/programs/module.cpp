#include "actors/core/plan/registry.hpp"
#include "actors/program/components/registry.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/programs/program_swarm.hpp"

namespace starling::deploy {

void register_programs(registry& into) {
  into.plan_program = plan_program;
  into.present_program = present_program;
  into.install_program = [](run_state& state, const actors::plug_ins& own) {
    programs::process_context context;
    context.on_remark = [&wishes = state.wishes](const std::string& text, const attribution& why) {
      wishes.tell(run_news::kind::remark, text, why);
    };
    context.cipher = key_of_run(state.options.compliance);
    if (state.host) {
      context.self = actors::modules().identity_of(*state.host);
      context.key_file = state.wishes.host->key;
      context.table = state.wishes.host->data;
    }
    state.show_metrics(install_program(state.ready.run, own, std::move(context)));
  };
  into.add_component = [](const programs::component_type& type) -> std::function<void()> {
    return [type] { programs::register_component(type); };
  };
  into.add_operator = [](const programs::operator_type& type) -> std::function<void()> {
    return [type] { programs::register_operator(type); };
  };
}

}  // namespace starling::deploy
