#include "deploy/gateway/agent_lines_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"

namespace starling::deploy {

namespace {

class agents_service final : public run_service {
 public:
  explicit agents_service(run_state& state) {
    const auto tell = [&wishes = state.wishes](const std::string& text, bool problem) {
      wishes.tell(problem ? run_news::kind::problem : run_news::kind::remark, text);
    };
    state.show_metrics(agents_ = attach_agents(state.ready.run, tell));
  }
  void finish(run_result& result) override { result.agents = agents_->by_agent(); }

 private:
  std::shared_ptr<actors::agent_metrics> agents_;
};

}  // namespace

void register_radio(registry& into) {
  into.attach_agents = make_service<agents_service>;
}

}  // namespace starling::deploy
