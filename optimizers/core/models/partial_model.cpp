#include "optimizers/core/models/partial_model.hpp"

#include <algorithm>
#include <utility>

#include "optimizers/core/machine/workspace.hpp"
#include "optimizers/core/models/clipped_sum.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers {

namespace {

bool has_any(const std::string& name, const std::vector<std::string>& parts) {
  return std::ranges::any_of(
      parts, [&](const std::string& one) { return name.find(one) != std::string::npos; });
}

}  // namespace

partial_model::partial_model(std::shared_ptr<const model> whole,
                             const std::vector<std::string>& trainable, messages::tensor start,
                             selection which)
    : whole_(std::move(whole)),
      answers_(dynamic_cast<const predictor*>(whole_.get())),
      start_(std::move(start)) {
  for (const auto& block : whole_->layout()) {
    if (has_any(block.name, trainable) != (which == selection::named)) continue;
    pieces_.push_back({block.offset, dimension_, block.size()});
    dimension_ += pieces_.back().size;
  }
}

std::optional<std::string> partial_model::unknown(const model& whole,
                                                  const std::vector<std::string>& trainable) {
  const auto blocks = whole.layout();
  for (const auto& one : trainable) {
    const auto named = [&](const auto& block) { return has_any(block.name, {one}); };
    if (std::ranges::none_of(blocks, named)) return one;
  }
  return std::nullopt;
}

void partial_model::gather(std::span<const float> whole, std::span<float> part) const {
  for (const piece& p : pieces_) {
    std::ranges::copy(whole.subspan(p.in_whole, p.size), part.subspan(p.in_part).begin());
  }
}

messages::tensor partial_model::part_of(const messages::tensor& whole) const {
  auto out = messages::tensor::uninitialised(dimension_);
  gather(whole.values(), out.mutate());
  return out;
}

messages::tensor partial_model::with_part(messages::tensor whole,
                                          const messages::tensor& part) const {
  for (const piece& p : pieces_) {
    std::ranges::copy(part.values().subspan(p.in_part, p.size),
                      whole.mutate().subspan(p.in_whole).begin());
  }
  return whole;
}

/// The parameters of the whole model, with `part` in its places.
class partial_model::completed {
 public:
  completed(const partial_model& model, std::span<const float> part)
      : buffer_(model.start_.size()) {
    // If the buffer's last user had the same start, only the pieces differ.
    const auto start = model.start_.values();
    auto& held = buffer_->start;
    if (held.size() != start.size() || held.values().data() != start.data() ||
        !std::ranges::equal(buffer_->pieces, model.pieces_, same_place)) {
      held = model.start_;
      buffer_->pieces = model.pieces_;
      buffer_->all.assign(start.begin(), start.end());
    }
    for (const piece& p : model.pieces_) {
      std::ranges::copy(part.subspan(p.in_part, p.size), buffer_->all.data() + p.in_whole);
    }
  }

  [[nodiscard]] std::span<const float> values() const { return buffer_->all; }

 private:
  struct contents {
    messages::tensor start;
    std::vector<piece> pieces;
    std::vector<float> all;
  };

  static bool same_place(const piece& a, const piece& b) {
    return a.in_whole == b.in_whole && a.size == b.size;
  }

  workspace<contents> buffer_;
};

void partial_model::initialise(std::span<float> parameters,
                               messages::random_source& /*random*/) const {
  gather(start_.values(), parameters);
}

double partial_model::gradient(std::span<const float> parameters, const batch& examples,
                               std::span<float> gradient) const {
  const float_workspace<partial_model> memory(whole_->dimension());
  const std::span<float> all = memory.values();
  const double loss = whole_->gradient(completed(*this, parameters).values(), examples, all);
  gather(all, gradient);
  return loss;
}

bool partial_model::add_clipped(std::span<const float> parameters, const batch& examples,
                                const clipping& how, std::span<float> sum) const {
  if (!how.trainable.empty() || pieces_.empty()) return false;
  const float_workspace<partial_model> memory(whole_->dimension());
  const std::span<float> all = memory.values();
  std::vector<parameter_range> trainable;
  for (const piece& p : pieces_) {
    trainable.push_back({p.in_whole, p.size});
    std::ranges::copy(sum.subspan(p.in_part, p.size), all.subspan(p.in_whole).begin());
  }
  add_clipped_sum(*whole_, completed(*this, parameters).values(), examples,
                  {how.norm, how.seeds, trainable}, all);
  gather(all, sum);
  return true;
}

evaluation partial_model::evaluate(std::span<const float> parameters, const batch& examples) const {
  return whole_->evaluate(completed(*this, parameters).values(), examples);
}

std::vector<parameter_block> partial_model::layout() const {
  std::vector<parameter_block> out;
  for (auto& block : whole_->layout()) {
    const auto found = std::ranges::find(pieces_, block.offset, &piece::in_whole);
    if (found == pieces_.end()) continue;
    block.offset = found->in_part;
    out.push_back(std::move(block));
  }
  return out;
}

std::vector<float> partial_model::predict(std::span<const float> parameters,
                                          const batch& examples) const {
  if (answers_ == nullptr) return {};
  return answers_->predict(completed(*this, parameters).values(), examples);
}

std::vector<float> partial_model::predict_all_targets(std::span<const float> parameters,
                                                      const batch& examples) const {
  if (answers_ == nullptr) return {};
  return answers_->predict_all_targets(completed(*this, parameters).values(), examples);
}

std::vector<float> partial_model::probabilities(std::span<const float> parameters,
                                                const batch& examples) const {
  if (answers_ == nullptr) return {};
  return answers_->probabilities(completed(*this, parameters).values(), examples);
}

std::optional<model_description> partial_model::describe() const {
  auto all = whole_->describe();
  if (!all) return all;
  const bool is_nested = !all->fixed.empty();
  if (!is_nested) all->fixed = start_;
  std::size_t in_whole = 0;
  for (auto& block : all->blocks) {
    if (block.is_fixed) continue;
    const std::size_t size = block.parameters.size();
    block.is_fixed = std::ranges::find(pieces_, in_whole, &piece::in_whole) == pieces_.end();
    if (block.is_fixed && is_nested) {
      std::ranges::copy(start_.values().subspan(in_whole, size),
                        all->fixed.mutate().subspan(block.parameters.offset).begin());
    }
    in_whole += size;
  }
  if (all->seed_of) {
    all->seed_of = [this, of_whole = all->seed_of](std::span<const float> part, const batch& some) {
      return of_whole(completed(*this, part).values(), some);
    };
  }
  return all;
}

}  // namespace starling::optimizers
