// The state that a returning node fetches. docs/protocols/healing.md has its layout.

#include <algorithm>
#include <cmath>

#include "actors/core/jury/jury.hpp"

namespace starling::actors {
namespace {

using messages::tensor;

constexpr std::size_t numbers_per_fragment = 3;
constexpr std::size_t numbers_per_reputation = 4;

double number_at(const tensor& from, std::size_t index) {
  return from.precision() == messages::precision::float64 ? from.doubles()[index]
                                                          : from.values()[index];
}

void set_number(tensor& into, std::size_t index, double value) {
  if (into.precision() == messages::precision::float64) {
    into.mutate_doubles()[index] = value;
  } else {
    into.mutate()[index] = static_cast<float>(value);
  }
}

/// A count that a liar has sent may be any finite number.
std::uint64_t count_at(const tensor& from, std::size_t index) {
  constexpr double count_max = 1e15;
  return static_cast<std::uint64_t>(
      std::llround(std::clamp(number_at(from, index), 0.0, count_max)));
}

void copy_numbers(const tensor& from, std::size_t first, std::size_t count, tensor& into,
                  std::size_t at) {
  for (std::size_t i = 0; i < count; ++i) set_number(into, at + i, number_at(from, first + i));
}

tensor part_of(const tensor& whole, std::size_t first, std::size_t count) {
  auto part = tensor::uninitialised(count, whole.precision());
  copy_numbers(whole, first, count, part, 0);
  return part;
}

aggregation::reputation_book* book_of(const plan& run, messages::node_id member) {
  if (!run.books) return nullptr;
  const auto found = run.books->find(member);
  return found == run.books->end() ? nullptr : &found->second;
}

}  // namespace

tensor jury::shared_state(const tensor& model) const {
  const auto* book = book_of(*plan_, self_);
  if (model.empty() || (moments_.empty() && book == nullptr)) return model;
  const auto d = model.size();
  auto next = moments_.empty() ? d : 3 * d;
  const auto size = next + numbers_per_fragment * moments_.size() +
                    (book == nullptr ? 0 : numbers_per_reputation * plan_->graph->nodes());
  auto state = tensor::uninitialised(size, model.precision());
  copy_numbers(model, 0, d, state, 0);
  for (auto i = d; i < size; ++i) set_number(state, i, 0);
  const auto parts = plan_->fragments();
  for (messages::round_number r{1}; r.value <= moments_.size(); ++r.value) {
    const auto& one = moments_[parts.index(r)];
    copy_numbers(one.first, 0, one.first.size(), state, d + parts.begin(r));
    copy_numbers(one.second, 0, one.second.size(), state, 2 * d + parts.begin(r));
    set_number(state, next++, static_cast<double>(one.steps));
    set_number(state, next++, one.first.empty() ? 0 : 1);
    set_number(state, next++, one.second.empty() ? 0 : 1);
  }
  if (book == nullptr) return state;
  for (const auto& [peer, record] : book->records()) {
    if (peer.value >= plan_->graph->nodes()) continue;
    const auto at = next + numbers_per_reputation * peer.value;
    set_number(state, at, record.good);
    set_number(state, at + 1, record.bad);
    set_number(state, at + 2, static_cast<double>(record.is));
    set_number(state, at + 3, static_cast<double>(record.clean));
  }
  return state;
}

tensor jury::adopt_shared_state(const tensor& state) {
  auto* book = book_of(*plan_, self_);
  if (moments_.empty() && book == nullptr) return state;
  const auto nodes = plan_->graph->nodes();
  const auto tail = numbers_per_fragment * moments_.size() +
                    (book == nullptr ? 0 : numbers_per_reputation * nodes);
  const std::size_t copies = moments_.empty() ? 1 : 3;
  if (state.size() <= tail || (state.size() - tail) % copies != 0) return {};
  auto next = state.size() - tail;
  const auto d = next / copies;
  auto model = part_of(state, 0, d);
  const auto parts = plan_->fragments();
  for (messages::round_number r{1}; r.value <= moments_.size(); ++r.value) {
    const auto size = parts.of(model, r).size();
    auto& one =
        moments_[parts.index(r)] = {.first = {}, .second = {}, .steps = count_at(state, next++)};
    if (count_at(state, next++) > 0) one.first = part_of(state, d + parts.begin(r), size);
    if (count_at(state, next++) > 0) one.second = part_of(state, 2 * d + parts.begin(r), size);
  }
  for (messages::node_id peer{0}; book != nullptr && peer.value < nodes; ++peer.value) {
    const auto at = next + numbers_per_reputation * peer.value;
    aggregation::reputation_book::record record{std::max(0.0, number_at(state, at)),
                                                std::max(0.0, number_at(state, at + 1))};
    if (!suspicion_->judges(peer) || book->records().contains(peer) ||
        record.good + record.bad == 0)
      continue;
    constexpr auto last = static_cast<std::uint64_t>(aggregation::standing::on_parole);
    record.is = static_cast<aggregation::standing>(std::min(count_at(state, at + 2), last));
    record.clean = count_at(state, at + 3);
    book->restore(peer, record);
  }
  return model;
}

}  // namespace starling::actors
