// A module with a key, a round stage and a metric: it limits how far a parameter moves in a round.
#include <algorithm>
#include <atomic>

#include <starling/extensions.hpp>
#include <starling/starling.hpp>

using namespace starling;

namespace {

struct step_limit {
  float max = 0.01F;
};

using counter = std::atomic<std::uint64_t>;  // the nodes run on several threads

class limit_stage final : public actors::round_stage {
 public:
  limit_stage(float max, std::shared_ptr<counter> limited)
      : max_(max), limited_(std::move(limited)) {}

  void process(messages::round_number /*round*/, std::span<const float> start,
               std::span<float> update) override {
    std::uint64_t count = 0;
    for (std::size_t i = 0; i < update.size(); ++i) {
      const float allowed = std::clamp(update[i], start[i] - max_, start[i] + max_);
      if (allowed != update[i]) ++count;
      update[i] = allowed;
    }
    *limited_ += count;
  }

  void exchange(optimizers::state& /*saved*/) override {}  // no round depends on an earlier one

 private:
  float max_;
  std::shared_ptr<counter> limited_;
};

void attach(const step_limit& settings, const swarm_options& /*options*/, actors::plug_ins& run) {
  const auto limited = std::make_shared<counter>(0);
  run.stages.emplace_back(
      [=](messages::node_id) { return std::make_unique<limit_stage>(settings.max, limited); });
  run.metrics = [limited, others = run.metrics](const actors::judged_model& model) {
    auto all = others ? others(model) : std::map<std::string, double>();
    all["limited_values"] = static_cast<double>(limited->load());  // by this process, so far
    return all;
  };
}

}  // namespace

int main(int count, char** words) {
  extensions mine;
  mine.module<step_limit>("step_limit", "Limit the change of each parameter in a round.",
                          {setting::number("max", &step_limit::max, 0, 1e6, "The largest change.")},
                          attach);
  return program(count, words, mine);
}
