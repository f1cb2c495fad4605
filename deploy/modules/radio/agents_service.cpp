#include "deploy/gateway/agent_lines_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"

namespace starling::deploy {

namespace {

class agents_service final : public run_service {
 public:
  explicit agents_service(run_state& state)
      : stand_ins_(state.ready.run.agents),
        deadline_(state.options.rounds.deadline),
        interrupt_(state.wishes.interrupt) {
    const auto tell = [&wishes = state.wishes](const std::string& text, bool problem) {
      wishes.tell(problem ? run_news::kind::problem : run_news::kind::remark, text);
    };
    state.show_metrics(agents_ = attach_agents(state.ready.run, tell));
  }
  void finish(run_result& result) override {
    if (result.succeeded() && !result.model.empty())
      deliver_final_model(std::move(stand_ins_), result.model, deadline_, interrupt_);
    stand_ins_.clear();
    result.agents = agents_->by_agent();
  }

 private:
  std::vector<std::shared_ptr<actors::stand_in>> stand_ins_;
  messages::duration deadline_;
  const std::atomic<bool>* interrupt_;
  std::shared_ptr<actors::agent_metrics> agents_;
};

}  // namespace

void register_radio(registry& into) {
  into.attach_agents = make_service<agents_service>;
}

}  // namespace starling::deploy
