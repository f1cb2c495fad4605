#include "deploy/python/python_member_driver.hpp"

#include <cmath>
#include <limits>
#include <stdexcept>
#include <string>
#include <utility>

#include "deploy/python/arrays_driver.hpp"

namespace starling::python {

void trouble::keep() {
  const std::lock_guard lock(mutex_);
  if (!first_) first_ = std::current_exception();
  stop_ = true;
}

void trouble::rethrow() {
  const std::lock_guard lock(mutex_);
  if (first_) std::rethrow_exception(std::exchange(first_, nullptr));
}

python_member::python_member(object learner, messages::tensor start, std::shared_ptr<trouble> told)
    : learner_(share(std::move(learner))), adopted_(std::move(start)), told_(std::move(told)) {}

optimizers::proposal python_member::propose(messages::round_number round) {
  optimizers::proposal out{.parameters = adopted_, .base = adopted_, .samples = {}};
  const gil_acquire gil;
  try {
    const auto found = learner_->attribute("learn")(view_of(adopted_), round.value);
    out.parameters = tensor_of(found[0]);
    if (out.parameters.size() != adopted_.size()) {
      throw std::invalid_argument("a member was given " + std::to_string(adopted_.size()) +
                                  " parameters and gives back " +
                                  std::to_string(out.parameters.size()));
    }
    out.samples = messages::sample_count{found[1].as_count()};
    const double loss = found[2].is_none() ? 0 : found[2].as_double();
    out.score = std::isfinite(loss) ? loss : 0;
    worked_ += out.samples;
  } catch (...) {
    told_->keep();
    out.withheld = true;
  }
  return out;
}

void python_member::adopt(const messages::combination& heard, messages::round_number /*round*/) {
  adopted_ = heard.parameters;
}

optimizers::evaluation python_member::evaluate() const {
  constexpr double nothing = std::numeric_limits<double>::quiet_NaN();
  const gil_acquire gil;
  try {
    const auto said = learner_->attribute("judge")(view_of(adopted_));
    const auto number = [&](std::size_t i) {
      return said[i].is_none() ? nothing : said[i].as_double();
    };
    return {.loss = number(0), .accuracy = number(1)};
  } catch (...) {
    told_->keep();
    return {.loss = nothing, .accuracy = nothing};
  }
}

bool python_member::exchange(optimizers::state& s) {
  s.exchange(adopted_.mutate());
  s.exchange(worked_);
  return true;
}

}  // namespace starling::python
