#include "optimizers/core/gradient/stepping_model.hpp"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <limits>
#include <utility>

#include "optimizers/core/machine/workspace.hpp"

namespace starling::optimizers {

namespace {

constexpr float followed = 0.1F;  // the usual momentum of batch normalisation

/// Parameters whose gradients stay in the first cache while they are added up and applied.
constexpr std::size_t summed_at_once = 2'048;
/// With fewer parameters than this for each thread, waking it takes longer than its share.
constexpr std::size_t summed_by_thread_min = 131'072;

/// sum = share × part, or sum += that. `sum` may be `part`.
void add_share(bool is_first, float share, const float* part, std::span<float> sum) {
  if (is_first) {
    for (std::size_t k = 0; k < sum.size(); ++k) sum[k] = share * part[k];
    return;
  }
  for (std::size_t k = 0; k < sum.size(); ++k) sum[k] += share * part[k];
}

/// More numbers than these are not spent on a whole gradient for each micro-batch.
constexpr std::size_t side_by_side_numbers_max = std::size_t{1} << 23U;

/// Adds each piece of a micro-batch's gradient to `sum` right after the same piece of the
/// micro-batch before it, so the additions keep their order. Returns the mean loss.
double accumulate_in_pieces(const model& learned, std::span<const float> parameters,
                            const batch& examples, std::size_t parts, const side_by_side& threads,
                            std::span<float> sum) {
  std::vector<std::atomic<std::uint32_t>> pieces_added(parts);
  std::vector<double> losses(parts);
  std::atomic<std::size_t> next = 0;  // so that a thread waits only for one that is running
  const auto begin = [&](std::size_t i) { return i * examples.size() / parts; };
  const auto share = [&](std::size_t i) {
    return static_cast<float>(begin(i + 1) - begin(i)) / static_cast<float>(examples.size());
  };
  const auto work = [&](std::size_t /*any*/) {
    const std::size_t i = next++;
    auto& added = pieces_added[i];
    const gradient_sink add = [&](float* place, std::span<const float> piece) {
      if (i > 0) pieces_added[i - 1].wait(added);
      add_share(i == 0, share(i), piece.data(), {place, piece.size()});
      ++added;
      added.notify_all();
    };
    try {
      const auto some = examples.slice(begin(i), begin(i + 1) - begin(i));
      auto loss = learned.gradient_in_pieces(parameters, some, sum, add);
      if (!loss) {
        const float_workspace<stepping_model> whole(sum.size());
        loss = learned.gradient(parameters, some, whole.values());
        add(sum.data(), whole.values());
      }
      losses[i] = *loss;
    } catch (...) {
      added = std::numeric_limits<std::uint32_t>::max();
      added.notify_all();
      throw;
    }
  };
  if (threads) threads(parts, work);
  while (next < parts) work(0);
  double loss = 0;
  for (std::size_t i = 0; i < parts; ++i) loss += static_cast<double>(share(i)) * losses[i];
  return loss;
}

}  // namespace

stepping_model::stepping_model(std::shared_ptr<const model> whole, options o)
    : whole_(std::move(whole)), o_(std::move(o)) {
  for (const auto& block : whole_->layout()) {
    if (block.observed) observed_.push_back({block.offset, block.size()});
  }
}

double stepping_model::accumulate(std::span<const float> parameters, const batch& examples,
                                  std::span<float> gradient, const range_action& then) const {
  const std::size_t n = examples.size();
  const std::size_t parts = std::min(o_.micro_batches, n);
  const std::size_t d = gradient.size();
  const std::size_t numbers = (o_.threads ? parts - 1 : 1) * d;
  if (parts <= 1 || numbers > side_by_side_numbers_max) {
    const double loss = parts <= 1 ? whole_->gradient(parameters, examples, gradient)
                                   : accumulate_in_pieces(*whole_, parameters, examples, parts,
                                                          o_.threads, gradient);
    then({0, d});
    return loss;
  }
  const float_workspace<stepping_model> others(numbers);
  std::vector<double> losses(parts);
  const auto begin = [&](std::size_t i) { return i * n / parts; };
  const auto work = [&](std::size_t i, std::span<float> to) {
    const std::size_t size = begin(i + 1) - begin(i);
    losses[i] = whole_->gradient(parameters,
                                 {examples.inputs.subspan(begin(i) * features(), size * features()),
                                  examples.targets.subspan(begin(i), size)},
                                 to);
  };
  const auto of = [&, mine = others.values()](std::size_t i) {
    return i == 0 ? gradient : mine.subspan(o_.threads ? (i - 1) * d : 0, d);
  };
  const auto share = [&](std::size_t i) {
    return static_cast<float>(begin(i + 1) - begin(i)) / static_cast<float>(n);
  };
  if (o_.threads) {
    o_.threads(parts, [&](std::size_t i) { work(i, of(i)); });
    const std::size_t slices = std::clamp<std::size_t>(d / summed_by_thread_min, 1, parts);
    o_.threads(slices, [&](std::size_t slice) {
      const std::size_t end = (slice + 1) * d / slices;
      for (std::size_t at = slice * d / slices; at < end; at += summed_at_once) {
        const auto sum = gradient.subspan(at, std::min(summed_at_once, end - at));
        for (std::size_t i = 0; i < parts; ++i) add_share(i == 0, share(i), &of(i)[at], sum);
        then({at, sum.size()});
      }
    });
  } else {
    for (std::size_t i = 0; i < parts; ++i) {
      work(i, of(i));
      add_share(i == 0, share(i), of(i).data(), gradient);
    }
    then({0, d});
  }
  double loss = 0;
  for (std::size_t i = 0; i < parts; ++i) loss += static_cast<double>(share(i)) * losses[i];
  return loss;
}

double stepping_model::gradient(std::span<const float> parameters, const batch& examples,
                                std::span<float> gradient) const {
  const double loss = accumulate(parameters, examples, gradient, [](range /*complete*/) {});
  seen_.clear();
  for (const range& r : observed_) {
    for (std::size_t i = r.first; i < r.first + r.count; ++i) {
      seen_.push_back(parameters[i] - followed * gradient[i]);
      gradient[i] = 0;
    }
  }
  if (o_.clip == 0) return loss;
  double squares = 0;
  for (const float g : gradient) squares += static_cast<double>(g) * static_cast<double>(g);
  const double length = std::sqrt(squares);
  if (length <= static_cast<double>(o_.clip)) return loss;
  const auto factor = static_cast<float>(static_cast<double>(o_.clip) / length);
  for (float& g : gradient) g *= factor;
  return loss;
}

double stepping_model::descend(std::span<float> parameters, const batch& examples,
                               float learning_rate) const {
  const bool needs_whole_gradient = o_.clip != 0 || !observed_.empty();
  if (needs_whole_gradient) return model::descend(parameters, examples, learning_rate);
  const gradient_workspace memory(parameters.size());
  const std::span<float> sum = memory.values();
  return accumulate(parameters, examples, sum, [=](range r) {
    const float rate = learning_rate;  // a store to a parameter cannot change a local
    for (std::size_t k = r.first; k < r.first + r.count; ++k) parameters[k] -= rate * sum[k];
  });
}

void stepping_model::follow(std::span<float> parameters) const {
  auto next = seen_.begin();
  for (const range& r : observed_) {
    for (std::size_t i = r.first; i < r.first + r.count && next != seen_.end(); ++i) {
      parameters[i] = *next++;
    }
  }
}

}  // namespace starling::optimizers
