#include "optimizers/networks/stack/chain.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

namespace starling::optimizers {

chain::chain(std::vector<std::unique_ptr<const layer>> parts, activation_storage storage)
    : storage_(storage) {
  const bool recompute = storage.recompute;
  const std::size_t all = parts.size();
  const auto size =
      recompute ? static_cast<std::size_t>(std::ceil(std::sqrt(static_cast<double>(all)))) : all;
  std::size_t most = 0;
  const auto is_block = [&](std::size_t i) {
    return recompute && parts[i]->kept() > parts[i]->outputs().size();
  };
  for (std::size_t first = 0, last = 0; first < all; first = last) {
    last = first + 1;
    while (last < std::min(all, first + size) && !is_block(last - 1)) ++last;
    passing_ = 0;
    for (std::size_t i = first; i < last; ++i) {
      add(std::move(parts[i]), last < all, recompute && i == first, i + 1 == last);
    }
    most = std::max(most, passing_);
    sections_.push_back({first, last});
  }
  passing_ = most;
  if (storage_.halves) place_halves();
}

void chain::add(std::unique_ptr<const layer> what, bool passes, bool begins, bool ends) {
  part next{.what = std::move(what)};
  if (!parts_.empty()) next.parameters = parts_.back().parameters + parts_.back().dimension;
  next.dimension = next.what->dimension();
  const bool last = ends && !passes;
  const std::size_t size = next.what->outputs().size();
  const auto take = [this](std::size_t count, bool until_done) {
    return place{
        std::exchange(until_done ? passing_ : kept_, (until_done ? passing_ : kept_) + count),
        until_done};
  };
  // Neither the last one's outputs nor those at a section's end are here to be worked on in place.
  next.in_place = !last && !ends && !begins && !parts_.empty() && next.what->in_place() &&
                  !parts_.back().what->wants_outputs();
  if (next.in_place) {
    next.outputs = parts_.back().outputs;
  } else if (!last) {
    next.outputs = take(size, passes && !ends);
  }
  next.kept = take(next.what->kept(), passes);
  if (!last) widest_ = std::max(widest_, size);
  parts_.push_back(std::move(next));
}

std::vector<parameter_block> chain::layout() const {
  std::vector<parameter_block> all;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    for (auto& block : parts_[i].what->layout()) {
      block.name = std::to_string(i) + "." + block.name;
      block.offset += parts_[i].parameters;
      all.push_back(std::move(block));
    }
  }
  return all;
}

bool chain::keeps_numbers() const {
  return !storage_.halves &&
         std::ranges::all_of(parts_, [](const part& p) { return p.what->keeps_numbers(); });
}

bool chain::records_examples() const {
  return !storage_.halves &&
         std::ranges::all_of(parts_, [](const part& p) { return p.what->records_examples(); });
}

double chain::flops() const {
  double all = 0;
  for (const part& p : parts_) all += p.what->flops();
  return all;
}

void chain::initialise(std::span<float> parameters, messages::random_source& random) const {
  for (const part& p : parts_) {
    p.what->initialise(parameters.subspan(p.parameters, p.dimension), random);
  }
}

layer::step chain::step_of(std::size_t i, const step& s, float* passing) const {
  const part& p = parts_[i];
  const auto at = [&](const place& where) {
    return (where.passes ? passing : s.kept) + where.offset * s.examples;
  };
  return {.examples = s.examples,
          .parameters = s.parameters + p.parameters,
          .inputs = i == 0 ? s.inputs : at(parts_[i - 1].outputs),
          .outputs = i + 1 == parts_.size() ? s.outputs : at(p.outputs),
          .kept = at(p.kept),
          .scratch = s.scratch,
          .seed = s.seed == 0 ? 0 : messages::mix(s.seed + i),
          .products = s.products,
          .example_seeds = s.example_seeds};
}

float* chain::pass(const section& through, const step& s) const {
  float* const passing = s.scratch->take(passing_ * s.examples);
  for (std::size_t i = through.first; i < through.last; ++i) {
    parts_[i].what->forward(step_of(i, s, passing));
  }
  return passing;
}

void chain::forward(const step& s) const {
  if (storage_.halves) return forward_in_halves(s);
  for (const section& one : sections_) {
    const arena::scope until_next(*s.scratch);
    pass(one, s);
  }
}

void chain::backward(const step& s, const step_back& d) const {
  if (storage_.halves) return backward_in_halves(s, d);
  const arena::scope until_return(*s.scratch);
  float* const deltas[2] = {s.scratch->take(widest_ * s.examples),
                            s.scratch->take(widest_ * s.examples)};
  const float* above = d.output_deltas;
  std::size_t turn = 0;
  for (std::size_t k = sections_.size(); k-- > 0;) {
    const arena::scope until_next(*s.scratch);
    float* const passing = k + 1 == sections_.size() ? nullptr : pass(sections_[k], s);
    for (std::size_t i = sections_[k].last; i-- > sections_[k].first;) {
      const part& p = parts_[i];
      float* below = i == 0 ? d.input_deltas : deltas[turn];
      const bool same = p.in_place && above == deltas[1 - turn];
      if (same) below = deltas[1 - turn];
      float* const target = d.gradient + p.parameters;
      if (d.sink == nullptr || p.what->feeds_sink()) {
        p.what->backward(step_of(i, s, passing), {above, below, target, d.per_example, d.sink});
      } else {
        const arena::scope until_taken(*s.scratch);
        const std::span piece(s.scratch->take(p.dimension), p.dimension);
        std::ranges::fill(piece, 0.0F);
        p.what->backward(step_of(i, s, passing), {above, below, piece.data()});
        (*d.sink)(target, piece);
      }
      if (!same) turn = 1 - turn;
      above = below;
    }
  }
}

}  // namespace starling::optimizers
