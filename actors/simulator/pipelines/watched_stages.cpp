#include "actors/simulator/pipelines/watched_stages.hpp"

#include <algorithm>
#include <cmath>

namespace starling::actors {
namespace {

using messages::tensor;
using optimizers::micro_batch;

class watched_stage final : public optimizers::stage_model {
 public:
  watched_stage(std::unique_ptr<stage_model> inner, messages::node_id id,
                std::shared_ptr<stage_watch> by)
      : inner_(std::move(inner)), id_(id), by_(std::move(by)) {}

  void begin(messages::round_number round, bool evaluates, const tensor& parameters) override {
    pass_ = 2 * round.value + (evaluates ? 1 : 0);
    step_ = 0;
    counts_ = {};
    inner_->begin(round, evaluates, parameters);
  }
  tensor forward(const micro_batch& which, const tensor& inputs) override {
    receive(which, counts_.forward, inputs);
    return send(which, inner_->forward(which, inputs));
  }
  loss_and_gradient loss(const micro_batch& which, const tensor& inputs) override {
    receive(which, counts_.losses, inputs);
    counts_.shares += which.share;
    auto out = inner_->loss(which, inputs);
    send(which, out.gradient);
    return out;
  }
  tensor backward(const micro_batch& which, const tensor& gradient) override {
    receive(which, counts_.backward, gradient);
    return send(which, inner_->backward(which, gradient));
  }
  void step(float factor) override {
    const bool is_first = id_.value % by_->parts == 0;
    check(invariant::micro_batch_counts_once,
          counts_.forward == counts_.backward &&
              (!is_first ||
               (counts_.losses == counts_.forward && std::abs(counts_.shares - 1) < 1e-5F)),
          "steps with a part of its batch");
    check(invariant::stages_agree_on_step,
          by_->step_sizes.try_emplace(at(0), counts_.forward).first->second == counts_.forward,
          "has another number of micro-batches");
    counts_ = {};
    ++step_;
    inner_->step(factor);
  }

  tensor reset() override { return inner_->reset(); }
  double add_squares(double so_far) override { return inner_->add_squares(so_far); }
  tensor end() override { return inner_->end(); }
  [[nodiscard]] std::vector<std::size_t> units() const override { return inner_->units(); }
  void exchange(std::size_t unit, optimizers::state& saved) override {
    inner_->exchange(unit, saved);
  }
  [[nodiscard]] std::vector<optimizers::parameter_block> layout() const override {
    return inner_->layout();
  }
  [[nodiscard]] tensor with_frozen(tensor trained) const override {
    return inner_->with_frozen(trained);
  }
  messages::duration take_simulated_time() override { return std::exchange(time_, {}); }

 private:
  [[nodiscard]] stage_watch::position at(std::uint64_t number) const {
    return {id_.value / by_->parts, pass_, step_, number};
  }
  [[nodiscard]] tensor::hash mark_of(const tensor& values) const {
    return by_->values_arrive_unchanged ? values.digest() : tensor::hash();
  }

  void check(invariant which, bool holds, const char* otherwise) {
    by_->checks->check(which, holds, [&] {
      return "in round " + std::to_string(pass_ / 2) + ", node " + std::to_string(id_.value) + ' ' +
             otherwise;
    });
  }
  void receive(const micro_batch& which, std::size_t& count, const tensor& values) {
    time_ += by_->work * (1 + id_.value % 3);
    check(invariant::micro_batch_counts_once, which.number == count++,
          "skips or repeats a micro-batch");
    if (!values.empty())
      check(invariant::stages_agree_on_step,
            by_->sent.contains({at(which.number), mark_of(values)}), "uses values of another step");
  }
  tensor send(const micro_batch& which, tensor values) {
    if (!values.empty()) by_->sent.emplace(at(which.number), mark_of(values));
    return values;
  }

  std::unique_ptr<stage_model> inner_;
  messages::node_id id_;
  std::shared_ptr<stage_watch> by_;
  std::uint64_t pass_ = 0, step_ = 0;
  struct {
    std::size_t forward, losses, backward;
    float shares;
  } counts_{};
  messages::duration time_{};
};

class watched_model final : public split_model {
 public:
  watched_model(std::shared_ptr<split_model> inner, std::shared_ptr<stage_watch> by)
      : inner_(std::move(inner)), by_(std::move(by)) {}

  host_offer offer(bool /*timed*/) override {
    auto out = inner_->offer(false);
    out.memory = std::uint64_t{1} << 30U;
    return out;
  }
  void agree(const host_offer& common, prepared& out) override { inner_->agree(common, out); }
  made_stage make_stage(messages::node_id node, const optimizers::model_part& part) override {
    auto made = inner_->make_stage(node, part);
    made.model = std::make_unique<watched_stage>(std::move(made.model), node, by_);
    return made;
  }

 private:
  std::shared_ptr<split_model> inner_;
  std::shared_ptr<stage_watch> by_;
};

class memory_stage_store final : public stage_store {
 public:
  [[nodiscard]] std::vector<messages::stage_checkpoint> list(
      std::size_t pipeline, const std::string& name) const override {
    std::vector<messages::stage_checkpoint> found;
    for (const auto& one : all_) {
      const auto& [of_pipeline, round, tag, its_name] = one.first;
      if (of_pipeline == pipeline && its_name == name) found.push_back({{round}, tag});
    }
    return found;
  }
  void write(const entry& which, const content& exchange) override {
    optimizers::state saved;
    exchange(saved);
    all_[key_of(which)] = saved.written();
  }
  void read(const entry& which, const content& exchange) const override {
    optimizers::state saved(all_.at(key_of(which)));
    exchange(saved);
    if (saved.broken()) throw std::logic_error("a stage cannot read what it has saved");
  }
  void remove(const entry& which) override { all_.erase(key_of(which)); }

 private:
  using key = std::tuple<std::size_t, std::uint64_t, std::uint64_t, std::string>;
  static key key_of(const entry& one) {
    return {one.pipeline, one.of.round.value, one.of.tag, one.name};
  }

  std::map<key, std::vector<std::byte>> all_;
};

}  // namespace

std::shared_ptr<split_model> watched(std::shared_ptr<split_model> model,
                                     std::shared_ptr<stage_watch> by) {
  return std::make_shared<watched_model>(std::move(model), std::move(by));
}

std::shared_ptr<stage_store> stage_store_in_memory() {
  return std::make_shared<memory_stage_store>();
}

}  // namespace starling::actors
