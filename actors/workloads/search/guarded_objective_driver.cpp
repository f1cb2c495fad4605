#include "actors/workloads/search/guarded_objective_driver.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "messages/text/printable.hpp"
#include "messages/threads/thread_driver.hpp"
#include "messages/vocabulary/search_messages.hpp"

namespace starling::actors {

double guarded_objective::evaluate(std::span<const double> point) const try {
  const double value = what_->evaluate(point);
  note_value(point, value);
  return value;
} catch (...) {
  note_failure();
  return NAN;
}

/// After an exception, the first value that is still missing is that of the point that has failed.
void guarded_objective::evaluate_all(std::span<const double> points,
                                     std::span<double> values) const {
  constexpr std::uint64_t missing = 0x7ff8'0000'5a5a'5a5aU;  // a NaN that no arithmetic gives
  const auto d = dimension();
  const auto bits_of = [](double x) { return std::bit_cast<std::uint64_t>(x); };
  for (std::size_t next = 0; next < values.size();) {
    const auto rest = values.subspan(next);
    std::ranges::fill(rest, std::bit_cast<double>(missing));
    try {
      what_->evaluate_all(points.subspan(next * d), rest);
    } catch (...) {
      note_failure();
    }
    for (; next < values.size() && bits_of(values[next]) != missing; ++next)
      note_value(points.subspan(next * d, d), values[next]);
    if (next < values.size()) values[next++] = NAN;
  }
}

void guarded_objective::note_value(std::span<const double> point, double value) const {
  constexpr std::size_t records_max = 256;
  constexpr std::size_t numbers_max = std::size_t{1} << 20U;
  if (!has_succeeded_.load(std::memory_order_relaxed) && !std::isnan(value)) has_succeeded_ = true;
  if (!(value < least_.load(std::memory_order_relaxed))) return;
  const std::scoped_lock lock(mutex_);
  least_ = std::min(value, least_.load());
  records_.emplace_back(std::vector(point.begin(), point.end()), value);
  if (records_.size() > std::clamp<std::size_t>(numbers_max / point.size(), 1, records_max))
    records_.pop_front();
}

void guarded_objective::note_failure() const {
  const auto problem = std::current_exception();
  if (!problem) throw;  // the thread is being ended
  const std::scoped_lock lock(mutex_);
  if (failures_.failed++ > 0) return;
  failures_.first_error = messages::printable(
      std::string_view(messages::text_of(problem)).substr(0, messages::evaluation_error_max));
}

std::optional<double> guarded_objective::known_value(std::span<const double> point) const {
  const std::scoped_lock lock(mutex_);
  for (auto one = records_.rbegin(); one != records_.rend(); ++one) {
    if (std::ranges::equal(one->first, point)) return one->second;
  }
  return std::nullopt;
}

guarded_objective::tally guarded_objective::failures() const {
  const std::scoped_lock lock(mutex_);
  auto now = failures_;
  now.has_succeeded = has_succeeded_;
  return now;
}

}  // namespace starling::actors
