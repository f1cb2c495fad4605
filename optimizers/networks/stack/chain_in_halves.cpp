// A chain in mixed precision: one part at a time has its arrays in float32, all others in 16 bits.

#include <algorithm>

#include "optimizers/networks/stack/chain.hpp"

namespace starling::optimizers {

bool chain::packs(std::size_t i) const {
  return i + 1 < parts_.size() && (storage_.recompute || parts_[i].what->keeps_numbers());
}

void chain::place_halves() {
  kept_ = 0;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    part& p = parts_[i];
    p.outputs = {kept_};
    if (i + 1 < parts_.size()) kept_ += kernels::packed_size(p.what->outputs().size());
    p.kept = {kept_};
    if (!packs(i)) {
      kept_ += p.what->kept();
    } else if (!storage_.recompute) {
      kept_ += kernels::packed_size(p.what->kept());
    }
  }
}

void chain::forward_in_halves(const step& s) const {
  const arena::scope until_return(*s.scratch);
  const auto format = *storage_.halves;
  float* const between[2] = {s.scratch->take(widest_ * s.examples),
                             s.scratch->take(widest_ * s.examples)};
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const arena::scope until_next(*s.scratch);
    const layer& what = *parts_[i].what;
    const bool last = i + 1 == parts_.size();
    const step stored = step_of(i, s, nullptr);
    step own = stored;
    if (i > 0) own.inputs = between[1 - i % 2];
    if (!last) own.outputs = between[i % 2];
    const std::size_t kept = what.kept() * s.examples;
    if (packs(i)) own.kept = s.scratch->take(kept);
    what.forward(own);
    if (last || s.seed == 0) continue;
    const std::span said(own.outputs, what.outputs().size() * s.examples);
    kernels::pack_halves(format, said, stored.outputs);
    kernels::unpack_halves(format, stored.outputs, said);  // both ways see the same
    if (packs(i) && !storage_.recompute)
      kernels::pack_halves(format, {own.kept, kept}, stored.kept);
  }
}

layer::step chain::unpacked(std::size_t i, const step& s) const {
  const auto widened = [&](const float* packed, std::size_t each) {
    const std::span to(s.scratch->take(each * s.examples), each * s.examples);
    kernels::unpack_halves(*storage_.halves, packed, to);
    return to.data();
  };
  const layer& what = *parts_[i].what;
  step own = step_of(i, s, nullptr);
  if (i > 0) own.inputs = widened(own.inputs, parts_[i - 1].what->outputs().size());
  if (i + 1 < parts_.size()) own.outputs = widened(own.outputs, what.outputs().size());
  if (!packs(i) || what.kept() == 0) return own;
  if (storage_.recompute) {
    own.kept = s.scratch->take(what.kept() * s.examples);
    what.forward(own);
  } else {
    own.kept = widened(own.kept, what.kept());
  }
  return own;
}

void chain::backward_in_halves(const step& s, const step_back& d) const {
  const arena::scope until_return(*s.scratch);
  float* const between[2] = {s.scratch->take(widest_ * s.examples),
                             s.scratch->take(widest_ * s.examples)};
  const float* above = d.output_deltas;
  for (std::size_t i = parts_.size(); i-- > 0;) {
    const arena::scope until_next(*s.scratch);
    float* const below = i == 0 ? d.input_deltas : between[i % 2];
    parts_[i].what->backward(unpacked(i, s), {above, below, d.gradient + parts_[i].parameters});
    if (i == 0) return;
    kernels::round_to_halves(*storage_.halves,
                             {below, parts_[i - 1].what->outputs().size() * s.examples});
    above = below;
  }
}

}  // namespace starling::optimizers
