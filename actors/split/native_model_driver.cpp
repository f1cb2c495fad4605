#include "actors/split/native_model_driver.hpp"

#include <algorithm>
#include <chrono>

#include "actors/core/jury/thread_workers_driver.hpp"
#include "actors/core/task/federated.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/core/task/pretrained_task.hpp"
#include "actors/split/split_plan.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/partition.hpp"
#include "optimizers/core/kernels/blas_threads_driver.hpp"
#include "optimizers/core/machine/memory.hpp"
#include "optimizers/datasets/text/bpe_tokenizer.hpp"
#include "optimizers/datasets/text/tokenizer_files.hpp"
#include "optimizers/split/native_stage.hpp"

namespace starling::actors {
namespace {

using messages::node_id;

std::string tokenizer_mark(const optimizers::dataset& text) {
  if (text.tokenizer) return text.tokenizer->fingerprint();
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(text.token_pairs)));
  return hash.hex();
}

class native_model final : public split_model {
 public:
  native_model(swarm_options options, plug_ins own, std::span<const node_id> nodes)
      : o_(std::move(options)),
        own_(std::move(own)),
        threads_each_(own_.split && !nodes.empty() ? own_.split->threads / nodes.size() : 1) {
    for (const auto node : nodes) {
      if (node.value % o_.split.parts == 0) load(node.value / o_.split.parts);
    }
    build(texts_.empty() ? blank_text(0) : texts_.begin()->second);
  }

  host_offer offer(bool timed) override {
    const auto work = work_of_stages(o_);
    host_offer out{optimizers::profile_of(*blocks_, work, micro_batch_size(work))};
    if (timed) time({0, 1, false}, out.model.block);
    if (texts_.empty()) return out;
    if (timed) time({0, 0, true}, out.model.ends);
    const auto& text = texts_.begin()->second;
    out.vocabulary = text.train->classes;
    out.held_out = text.test ? text.test->size() : 0;
    out.tokenizer = tokenizer_mark(*text.train);
    return out;
  }

  void agree(const host_offer& common, prepared& out) override {
    for (const auto& [path, text] : texts_) {
      if (tokenizer_mark(*text.train) != common.tokenizer)
        throw invalid_swarm("data.vocabulary",
                            "the pipelines' texts give different tokens (accepted: 256, or a "
                            "data.tokenizer for all)");
    }
    if (texts_.empty()) {
      build(
          blank_text(std::min<std::uint64_t>(common.vocabulary, optimizers::tokenizer_tokens_max)));
    } else {
      out.data = texts_.begin()->second;
    }
    out.learned = blocks_->whole;
  }

  made_stage make_stage(node_id node, const optimizers::model_part& part) override {
    optimizers::native_stage_options how{blocks_, part, gradient_strategy(o_).value(), o_.seed};
    how.team = new_team();
    if (const auto* pretrained = std::get_if<model::pretrained>(&o_.model))
      how.start = pretrained->folder;
    const bool has_own_start = own_.split && !own_.split->start.empty();
    if (has_own_start) how.start = own_.split->start;
    if (part.has_ends) {
      const auto pipeline = node.value / o_.split.parts;
      how.train = shares_.at(pipeline);
      how.held_out = texts_.at(path_of(pipeline)).test;
    }
    try {
      return {optimizers::make_native_stage(how), how.train.size(),
              how.held_out ? how.held_out->size() : 0};
    } catch (const std::runtime_error& why) {
      throw invalid_swarm(has_own_start ? "--start-from" : "model.folder", why.what());
    }
  }

 private:
  [[nodiscard]] optimizers::thread_team new_team() const {
    if (threads_each_ < 2) return {};
    return {threads_each_,
            [workers = std::make_shared<thread_workers>(threads_each_)](
                std::size_t count, const auto& part) { workers->each(count, part); }};
  }

  [[nodiscard]] std::filesystem::path path_of(std::size_t pipeline) const {
    if (own_.data) return {};
    const auto& common = *optimizers::path_of(o_.data);
    if (o_.hosts.list.empty()) return common;
    const auto host = residence(o_.hosts.list, 0, o_.nodes, 0)
                          .host_of({static_cast<std::uint32_t>(pipeline * o_.split.parts)});
    const bool is_named = own_.split && own_.split->host == host && !own_.split->data.empty();
    return is_named ? own_.split->data : data_of(o_.hosts.list[host], common);
  }

  /// Pipelines with the same file divide it, as nodes do.
  void load(std::size_t pipeline) {
    const auto path = path_of(pipeline);
    if (!texts_.contains(path)) {
      auto alone = o_;
      alone.hosts.list.clear();
      if (!own_.data) alone.data = optimizers::at_path(o_.data, path);
      texts_[path] = load_data(alone, own_);
    }
    std::size_t sharing = 0, before = 0;
    for (std::size_t i = 0; i < pipelines_of(o_); ++i) {
      if (i == pipeline) before = sharing;
      if (path_of(i) == path) ++sharing;
    }
    const auto& train = texts_[path].train;
    auto divided = optimizers::partition_indices(*train, o_.partition, sharing, o_.seed);
    if (!divided) throw invalid_swarm("data.partition", to_string(divided.error()));
    shares_[pipeline] = {train, std::move((*divided)[before])};
  }

  /// One example, for a host without the text. `vocabulary` 0: as the options suggest.
  [[nodiscard]] optimizers::data_split blank_text(std::size_t vocabulary) const {
    if (own_.data) return *own_.data;
    const auto text = std::get<dataset::text>(data_options_of(o_));
    auto blank = std::make_shared<optimizers::dataset>();
    if (!text.tokenizer.empty()) blank->tokenizer = *optimizers::require_tokenizer(text.tokenizer);
    blank->classes = vocabulary > 0     ? vocabulary
                     : blank->tokenizer ? blank->tokenizer->size()
                                        : text.vocabulary;
    blank->features = text.length;
    blank->shape = {1, text.length, 1};
    blank->inputs.resize(text.length);
    blank->targets.resize(1);
    return {blank, blank};
  }

  void build(optimizers::data_split like) {
    const auto learned = model_for(o_, own_, like);
    check_names(*learned, work_of_stages(o_).trainable, "strategy.trainable");
    try {
      blocks_ = std::make_shared<const optimizers::decoder_blocks>(learned);
    } catch (const std::invalid_argument& why) {
      throw invalid_swarm("split.parts", why.what());
    }
  }

  void time(const optimizers::model_part& part, optimizers::unit_profile& unit) const {
    // If not even this fits, the cut is rejected with the amounts.
    const auto bytes = (3 * unit.parameters + 2 * unit.kept) * sizeof(float);
    const auto limit = own_.split && own_.split->host ? o_.hosts.list[*own_.split->host].memory : 0;
    if (optimizers::check_memory(2 * bytes) || (limit > 0 && bytes > limit)) return;
    const auto timed = optimizers::make_native_stage(
        {.model = blocks_,
         .part = part,
         .for_timing = true,
         .train = part.has_ends ? shares_.begin()->second : optimizers::shard(),
         .team = new_team()});
    const auto took = time_stage(*timed, part.has_ends, micro_batch_size(work_of_stages(o_)),
                                 blocks_->length * blocks_->width, 3);
    unit.nanoseconds =
        static_cast<std::uint64_t>(std::chrono::nanoseconds(took.forward + took.backward).count());
  }

  swarm_options o_;
  plug_ins own_;
  std::size_t threads_each_;
  std::map<std::filesystem::path, optimizers::data_split> texts_;
  std::map<std::size_t, optimizers::shard> shares_;  ///< By pipeline.
  std::shared_ptr<const optimizers::decoder_blocks> blocks_;
};

}  // namespace

std::shared_ptr<split_model> native_split_model(const swarm_options& options, const plug_ins& own,
                                                std::span<const node_id> nodes) {
  return std::make_shared<native_model>(options, own, nodes);
}

stage_times time_stage(optimizers::stage_model& timed, bool has_ends, std::size_t examples,
                       std::size_t activations, std::size_t repetitions) {
  const optimizers::single_blas_thread limit(optimizers::single_blas_thread::span::run);
  const std::vector<std::uint32_t> rows(examples);
  const optimizers::micro_batch which{0, examples, 1, rows};
  messages::tensor inputs(examples * activations);
  messages::random_source random(1);
  for (float& x : inputs.mutate()) x = static_cast<float>(random.normal());

  const auto parameters = timed.reset();
  auto last = std::chrono::steady_clock::now();
  const auto lap = [&] {
    const auto before = std::exchange(last, std::chrono::steady_clock::now());
    return last - before;
  };
  timed.begin({1}, false, parameters);
  const auto beginning = lap();
  std::vector<stage_times> all(repetitions);
  for (auto& one : all) {
    timed.forward(which, has_ends ? messages::tensor() : inputs);
    one.forward = lap();
    if (has_ends) timed.loss(which, inputs);
    timed.backward(which, inputs);
    one.backward = lap();
    timed.step(1e-3F);
    one.step = lap();
  }
  timed.end();
  const auto once = beginning + all.front().step + lap();
  const auto median = [&](auto field) {
    std::ranges::sort(all, {}, field);
    return all[all.size() / 2].*field;
  };
  const auto step = median(&stage_times::step);
  return {median(&stage_times::forward), median(&stage_times::backward), step,
          std::max(once, step) - step};
}

}  // namespace starling::actors
