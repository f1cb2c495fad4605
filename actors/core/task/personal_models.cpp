#include "actors/core/task/personal_models.hpp"

#include <algorithm>
#include <numeric>

#include "optimizers/core/federated/wrapping_strategy.hpp"

namespace starling::actors {

namespace {

using example_list = std::vector<std::uint32_t>;

/// Those of the member to whom a training example belongs.
example_list held_out_by(const optimizers::data_split& data, std::size_t example,
                         std::string& name) {
  std::size_t train = 0, test = 0;
  for (const auto& member : data.members) {
    train += member.train;
    test += member.test;
    if (example >= train) continue;
    name = member.name;
    example_list own(member.test);
    std::iota(own.begin(), own.end(), static_cast<std::uint32_t>(test - member.test));
    return own;
  }
  return {};
}

example_list held_out_like(const optimizers::data_split& data, const example_list& own) {
  const auto class_of = [](const optimizers::dataset& set, std::size_t i) {
    return set.classes == 0 ? 0 : static_cast<std::size_t>(set.targets[i]);
  };
  const auto classes = std::max({std::size_t{1}, data.train->classes, data.test->classes});
  std::vector<double> wanted(classes), there(classes);
  for (const auto i : own) ++wanted[class_of(*data.train, i)];
  for (std::size_t i = 0; i < data.test->size(); ++i) ++there[class_of(*data.test, i)];
  auto times = static_cast<double>(data.test->size());
  for (std::size_t c = 0; c < classes; ++c) {
    if (wanted[c] > 0 && there[c] > 0) times = std::min(times, there[c] / wanted[c]);
  }
  for (double& count : wanted) count *= times;
  example_list like;
  for (std::uint32_t i = 0; i < data.test->size(); ++i) {
    if (wanted[class_of(*data.test, i)]-- >= 0.5) like.push_back(i);
  }
  return like;
}

example_list evenly_thinned(const example_list& all, std::size_t count) {
  if (all.size() <= count) return all;
  example_list some(count);
  for (std::size_t i = 0; i < count; ++i) some[i] = all[i * all.size() / count];
  return some;
}

class recorded_personal_model final : public optimizers::wrapping_strategy<> {
 public:
  recorded_personal_model(std::unique_ptr<optimizers::strategy> inner,
                          std::function<void(std::uint64_t round)> record)
      : wrapping_strategy(std::move(inner)), record_(std::move(record)) {}

  optimizers::proposal propose(messages::round_number round) override {
    auto proposed = inner_->propose(round);
    record_(round.value);
    return proposed;
  }
  bool exchange(optimizers::state& s) override {
    const bool can = inner_->exchange(s);
    if (s.reading()) record_(0);
    return can;
  }

 private:
  std::function<void(std::uint64_t)> record_;
};

}  // namespace

std::unique_ptr<optimizers::strategy> with_personal_history(
    std::shared_ptr<personal_history> history, messages::node_id node,
    const std::function<std::unique_ptr<optimizers::strategy>(optimizers::personal_sink)>& make) {
  if (!history) return make([](const messages::tensor&) {});
  const auto latest = std::make_shared<messages::tensor>();
  return std::make_unique<recorded_personal_model>(
      make([latest](const messages::tensor& model) { *latest = model; }),
      [history = std::move(history), node, latest](std::uint64_t round) {
        history->add(node, round, *latest);
      });
}

std::vector<personal_result> personal_models::beside(const messages::tensor& joint,
                                                     const std::vector<messages::tensor>& by_node,
                                                     bool briefly) const {
  constexpr std::size_t brief_examples_min = 64;
  std::vector<personal_result> all;
  const auto joint_model = shared ? shared->whole_of(joint) : joint;
  std::vector<float> inputs, targets;
  for (std::uint32_t node = 0; node < std::min(models.size(), by_node.size()); ++node) {
    const auto& own = (*shares)[node];
    if (by_node[node].empty() || own.empty()) continue;
    std::string name = "node " + std::to_string(node);
    if (data.test) {
      const auto most = briefly ? std::max(brief_examples_min, data.test->size() / models.size())
                                : data.test->size();
      const optimizers::shard tried{data.test, data.members.empty()
                                                   ? evenly_thinned(held_out_like(data, own), most)
                                                   : held_out_by(data, own.front(), name)};
      example_list each(tried.size());
      std::iota(each.begin(), each.end(), 0U);
      optimizers::gather(tried, each, inputs, targets);
    }
    const auto model = shared ? shared->with_part(by_node[node], joint) : by_node[node];
    const auto mine = whole->evaluate(model.values(), {inputs, targets});
    const auto ours = briefly ? mine : whole->evaluate(joint_model.values(), {inputs, targets});
    all.push_back(
        {name, node, targets.size(), mine.loss, mine.accuracy, ours.loss, ours.accuracy, model});
  }
  return all;
}

}  // namespace starling::actors
