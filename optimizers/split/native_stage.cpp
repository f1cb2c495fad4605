#include "optimizers/split/native_stage.hpp"

#include <algorithm>
#include <deque>

#include "messages/assertion.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/split/growing_text.hpp"
#include "optimizers/split/part_parameters.hpp"

namespace starling::optimizers {
namespace {

using messages::tensor;

bool is_trained(const parameter_block& block, const starling::strategy::local_work& work) {
  return work.trainable.empty() || std::ranges::any_of(work.trainable, [&](const auto& part) {
           return block.name.find(part) != std::string::npos;
         });
}

/// Lets an update rule step along a gradient that is known already.
class known_gradient final : public model {
 public:
  known_gradient(std::span<const float> values, float factor) : values_(values), factor_(factor) {}

  [[nodiscard]] std::size_t dimension() const override { return values_.size(); }
  [[nodiscard]] std::size_t features() const override { return 0; }
  void initialise(std::span<float> /*parameters*/,
                  messages::random_source& /*random*/) const override {}
  [[nodiscard]] evaluation evaluate(std::span<const float> /*parameters*/,
                                    const batch& /*examples*/) const override {
    return {};
  }
  double gradient(std::span<const float> /*parameters*/, const batch& /*examples*/,
                  std::span<float> into) const override {
    std::ranges::transform(values_, into.begin(),
                           [factor = factor_](float g) { return g * factor; });
    return 0;
  }

 private:
  std::span<const float> values_;
  float factor_;
};

class native_stage final : public stage_model {
 public:
  explicit native_stage(native_stage_options options)
      : o_(std::move(options)),
        model_(*o_.model),
        part_(model_, o_.part),
        values_(part_.load(o_)),
        recomputes_(model_.whole->layers().storage().recompute) {
    // Part of the checkpoint's format. The optimizer works on a piece while it is in the cache.
    constexpr std::size_t piece_size = 65'536;
    for (std::size_t i = 0; i < part_.tensors().size(); ++i) {
      const auto& block = part_.tensors()[i];
      if (!is_trained(block, work_of(o_.optimizer))) {
        frozen_.emplace_back(block.offset, values_.values().subspan(block.offset, block.size()));
        continue;
      }
      for (std::size_t at = 0; at < block.size(); at += piece_size) {
        pieces_.push_back({part_.unit_of(i), block.offset + at, trained_,
                           std::min(piece_size, block.size() - at), nullptr});
        trained_ += pieces_.back().size;
      }
    }
    first_ = take_trained();
  }

  tensor reset() override {
    for (auto& one : pieces_) one.rule = make_update_rule(o_.optimizer);
    if (!frozen_.empty()) return first_;
    return first_.empty() ? part_.load(o_) : std::exchange(first_, {});
  }

  void begin(messages::round_number round, bool evaluates, const tensor& parameters) override {
    STARLING_ASSERT(parameters.size() == trained_, "a stage begins with another part's parameters");
    adopted_ = parameters;
    evaluates_ = evaluates;
    held_.clear();
    if (frozen_.empty()) {
      values_ = parameters;
    } else {
      scatter(parameters, values_.mutate());
    }
    if (evaluates) return;
    gradient_ = tensor(part_.size());
    for (auto& one : pieces_) one.rule->begin(round);
  }

  tensor forward(const micro_batch& which, const tensor& inputs) override {
    const product_threads shared(o_.team);
    if (!o_.part.has_ends) return through_blocks(which, inputs);
    read_rows(which);
    auto out = activations_for(which);
    static_cast<void>(model_.embedding.forward(
        step_of(model_.embedding, which, tokens_.data(), out.mutate().data())));
    return out;
  }

  loss_and_gradient loss(const micro_batch& which, const tensor& inputs) override {
    const product_threads shared(o_.team);
    const auto hidden = through_blocks(which, inputs);
    const arena::scope until_return(scratch_);
    const auto s = step_of(model_.output, which, hidden.values().data(),
                           scratch_.take(which.examples * model_.output.kept()));
    float* const last = model_.output.forward(s);
    if (which.generates) return extend_text(last);
    const dense_shape shape{which.examples * model_.length, model_.width, model_.vocabulary};
    const auto size = shape.examples * model_.vocabulary;
    const std::span logits(model_.is_tied ? scratch_.take(size) : last, size);
    const float* const words = values_.values().data() + place_of(model_.embedding);
    if (model_.is_tied) {
      std::ranges::fill(logits, 0.0F);
      add_layer_outputs(shape, last, words, logits.data());
    }
    read_rows(which);
    const auto count = static_cast<double>(shape.examples);
    const auto sums = turn_into_deltas(loss_kind::cross_entropy, logits, targets_, {},
                                       static_cast<float>(count) / which.share);
    const evaluation figures{sums.loss / count, static_cast<double>(sums.correct) / count};
    if (evaluates_) return {figures, {}};

    float* const above = model_.is_tied ? scratch_.take(hidden.size()) : logits.data();
    if (model_.is_tied) {
      layer_input_deltas(shape, logits.data(), words, above);
      add_weight_gradient(shape, 1, logits.data(), last, 1, gradient_of(model_.embedding));
    }
    auto below = activations_for(which);
    model_.output.backward(s, {above, below.mutate().data(), gradient_of(model_.output)});
    return {figures, back_through_blocks(which, std::move(below))};
  }

  tensor backward(const micro_batch& which, const tensor& gradient) override {
    const product_threads shared(o_.team);
    if (!o_.part.has_ends) return back_through_blocks(which, gradient);
    read_rows(which);
    const arena::scope until_return(scratch_);
    model_.embedding.backward(
        step_of(model_.embedding, which, tokens_.data(), scratch_.take(gradient.size())),
        {gradient.values().data(), nullptr, gradient_of(model_.embedding)});
    return {};
  }

  double add_squares(double so_far) override {
    for (const auto& one : pieces_) {
      for (const double g : gradient_.values().subspan(one.in_part, one.size)) so_far += g * g;
    }
    return so_far;
  }

  void step(float factor) override {
    if (values_.values().data() == adopted_.values().data()) spare_.clear();  // room for their copy
    const auto values = values_.mutate();
    const auto gradients = gradient_.mutate();
    const auto threads = o_.team.threads;
    const auto step_share = [&](std::size_t share) {
      for (auto i = share * pieces_.size() / threads; i < (share + 1) * pieces_.size() / threads;
           ++i) {
        const auto& one = pieces_[i];
        const auto gradient = gradients.subspan(one.in_part, one.size);
        one.rule->step(known_gradient(gradient, factor), values.subspan(one.in_part, one.size),
                       adopted_.values().subspan(one.in_trained, one.size), {});
        std::ranges::fill(gradient, 0.0F);
      }
    };
    threads > 1 ? o_.team.each(threads, step_share) : step_share(0);
  }

  tensor end() override {
    adopted_ = gradient_ = {};
    held_.clear();
    spare_.clear();
    scratch_ = {};
    return take_trained();
  }

  void begin_text(const text_request& request) override {
    const auto& of = *o_.train.data;
    text_.emplace(request, of.tokenizer ? byte_pairs::of(of.tokenizer) : byte_pairs(of.token_pairs),
                  model_.length);
  }
  [[nodiscard]] bool needs_token() const override { return text_ && !text_->is_complete(); }
  std::string text() override { return text_ ? text_->text() : ""; }

  [[nodiscard]] std::vector<std::size_t> units() const override {
    std::vector<std::size_t> sizes(o_.part.blocks + (o_.part.has_ends ? 1 : 0));
    for (const auto& one : pieces_) sizes[one.unit] += one.size;
    return sizes;
  }

  void exchange(std::size_t unit, state& saved) override {
    for (auto& one : pieces_) {
      if (one.unit == unit) one.rule->exchange(saved, one.size);
    }
  }

  [[nodiscard]] std::vector<parameter_block> layout() const override { return part_.tensors(); }

  [[nodiscard]] tensor with_frozen(tensor trained) const override {
    if (frozen_.empty()) return trained;
    auto all = tensor::uninitialised(part_.size());
    for (const auto& [offset, values] : frozen_) std::ranges::copy(values, &all.mutate()[offset]);
    scatter(trained, all.mutate());
    return all;
  }

 private:
  struct piece {
    std::size_t unit, in_part, in_trained, size;
    std::unique_ptr<update_rule> rule;
  };
  /// What one block needs for its way back; `kept` is empty if it is computed again.
  struct block_record {
    tensor inputs, kept;
  };

  void scatter(const tensor& trained, std::span<float> into) const {
    for (const auto& one : pieces_)
      std::ranges::copy(trained.values().subspan(one.in_trained, one.size), &into[one.in_part]);
  }

  tensor take_trained() {
    if (frozen_.empty()) return std::exchange(values_, {});
    auto out = tensor::uninitialised(trained_);
    for (const auto& one : pieces_)
      std::ranges::copy(values_.values().subspan(one.in_part, one.size),
                        &out.mutate()[one.in_trained]);
    return out;
  }

  /// Layers without parameters have no place.
  [[nodiscard]] std::size_t place_of(const layer_run& run) const {
    return part_.find(run.offset()).value_or(0);
  }
  float* gradient_of(const layer_run& run) { return gradient_.mutate().data() + place_of(run); }
  [[nodiscard]] tensor activations_for(const micro_batch& which) const {
    return tensor::uninitialised(which.examples * model_.length * model_.width);
  }

  layer::step step_of(const layer_run& run, const micro_batch& which, const float* inputs,
                      float* kept) {
    return {.examples = which.examples,
            .parameters = values_.values().data() + place_of(run),
            .inputs = inputs,
            .kept = kept,
            .scratch = &scratch_,
            .seed = which.seed};
  }

  /// `last`: what the last layer has made of the text's row.
  loss_and_gradient extend_text(const float* last) {
    const auto at = text_.value().position();
    std::vector<float> logits(model_.vocabulary);
    if (model_.is_tied) {
      add_layer_outputs({1, model_.width, model_.vocabulary}, last + at * model_.width,
                        values_.values().data() + place_of(model_.embedding), logits.data());
    } else {
      std::copy_n(last + at * logits.size(), logits.size(), logits.begin());
    }
    text_.value().extend(logits);
    return {};
  }

  void read_rows(const micro_batch& which) {
    if (which.generates) {
      tokens_ = text_.value().row();
      return;
    }
    const dataset& from = evaluates_ ? *o_.held_out : *o_.train.data;
    tokens_.clear();
    targets_.clear();
    for (auto row : which.rows) {
      if (!evaluates_) row = o_.train.indices[row];
      const auto text = from.input(row);
      tokens_.insert(tokens_.end(), text.begin(), text.end());
      targets_.insert(targets_.end(), text.begin() + 1, text.end());
      targets_.push_back(from.targets[row]);
    }
  }

  const float* run_block(const layer_run& block, const micro_batch& which, block_record& record) {
    if (!spare_.empty()) {
      record.kept = std::move(spare_.back());
      spare_.pop_back();
    }
    if (const auto size = which.examples * block.kept(); record.kept.size() < size)
      record.kept = tensor::uninitialised(size);
    return block.forward(
        step_of(block, which, record.inputs.values().data(), record.kept.mutate().data()));
  }

  tensor through_blocks(const micro_batch& which, tensor values) {
    std::vector<block_record> records(o_.part.blocks);
    for (std::size_t i = 0; i < records.size(); ++i) {
      records[i].inputs = values;
      values = tensor(std::span(
          run_block(model_.blocks[o_.part.first_block + i], which, records[i]), values.size()));
      if (evaluates_ || recomputes_) spare_.push_back(std::exchange(records[i].kept, {}));
    }
    if (!evaluates_) held_.push_back(std::move(records));
    return values;
  }

  tensor back_through_blocks(const micro_batch& which, tensor above) {
    STARLING_ASSERT(!held_.empty(), "a micro-batch goes back before it has gone forward");
    for (auto i = o_.part.blocks; i-- > 0;) {
      const auto& block = model_.blocks[o_.part.first_block + i];
      auto& record = held_.front()[i];
      if (record.kept.empty()) run_block(block, which, record);
      auto below = activations_for(which);
      block.backward(
          step_of(block, which, record.inputs.values().data(), record.kept.mutate().data()),
          {above.values().data(), below.mutate().data(), gradient_of(block)});
      spare_.push_back(std::move(record.kept));
      above = std::move(below);
    }
    held_.pop_front();
    return above;
  }

  native_stage_options o_;
  const decoder_blocks& model_;
  part_parameters part_;
  /// With frozen parameters it is never shared. Without, it is empty between passes.
  tensor values_;
  bool recomputes_;
  std::vector<std::pair<std::size_t, std::span<const float>>> frozen_;  ///< Within `values_`.
  std::vector<piece> pieces_;
  std::size_t trained_ = 0;
  tensor first_, adopted_, gradient_;
  bool evaluates_ = false;
  std::deque<std::vector<block_record>> held_;
  std::vector<tensor> spare_;
  arena scratch_;
  std::vector<float> tokens_, targets_;
  std::optional<growing_text> text_;
};

}  // namespace

std::unique_ptr<stage_model> make_native_stage(native_stage_options options) {
  return std::make_unique<native_stage>(std::move(options));
}

model_profile profile_of(const decoder_blocks& model, const starling::strategy::local_work& work,
                         std::size_t examples) {
  const auto unit_of = [&](const model_part& part, std::size_t kept, double flops) {
    constexpr double forward_flops_per_nanosecond = 10;
    const part_parameters parameters(model, part);
    unit_profile unit{
        parameters.size(), 0, examples * kept,
        1 + examples * static_cast<std::uint64_t>(flops / forward_flops_per_nanosecond)};
    for (const auto& block : parameters.tensors())
      unit.trained += is_trained(block, work) ? block.size() : 0;
    return unit;
  };
  model_profile out{model.blocks.size(), model.length * model.width};
  const bool recomputes = model.whole->layers().storage().recompute;
  for (std::size_t i = 0; i < out.blocks; ++i) {
    const auto& block = model.blocks[i];
    const auto unit =
        unit_of({i, 1}, out.activations + (recomputes ? 0 : block.kept()), block.flops());
    if (unit.parameters + unit.trained > out.block.parameters + out.block.trained) out.block = unit;
  }
  const auto logits = model.is_tied ? model.length * model.vocabulary : 0;
  out.ends = unit_of({.has_ends = true}, model.output.kept() + logits,
                     model.output.flops() + 2.0 * static_cast<double>(logits * model.width));
  return out;
}

}  // namespace starling::optimizers
