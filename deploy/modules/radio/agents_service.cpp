#include "actors/edge/gateway/stand_in.hpp"
#include "deploy/gateway/agent_lines_driver.hpp"
#include "deploy/library/run_wishes.hpp"
#include "deploy/library/service/registry.hpp"

namespace starling::deploy {

namespace {

class agents_service final : public run_service {
 public:
  explicit agents_service(run_state& state)
      : stand_ins_(state.ready.run.agents),
        gateway_(actors::gateway_of(state.ready.run)),
        deadline_(state.options.rounds.deadline),
        interrupt_(state.wishes.interrupt) {
    const auto tell = [&wishes = state.wishes](const std::string& text, bool problem) {
      wishes.tell(problem ? run_news::kind::problem : run_news::kind::remark, text);
    };
    state.show_metrics(agents_ = attach_agents(state.ready.run, tell));
  }
  void finish(run_result& result) override {
    const bool delivers = result.succeeded() && !result.model.empty();
    if (delivers) deliver_final_model(*gateway_, result.model, deadline_, interrupt_);
    for (const auto& channel : gateway_->channels()) {
      for (const auto& last : channel.reports())
        stand_ins_[last.board.value]->finish(last, delivers);
    }
    stand_ins_.clear();
    gateway_.reset();
    result.agents = agents_->by_agent();
  }

 private:
  std::vector<std::shared_ptr<actors::stand_in>> stand_ins_;
  std::shared_ptr<actors::gateway> gateway_;
  messages::duration deadline_;
  const std::atomic<bool>* interrupt_;
  std::shared_ptr<actors::agent_metrics> agents_;
};

}  // namespace

void register_radio(registry& into) {
  into.attach_agents = make_service<agents_service>;
}

}  // namespace starling::deploy
