#include "actors/core/device/locked_model_driver.hpp"

#include <exception>
#include <stdexcept>
#include <utility>

namespace starling::actors {

locked_model::locked_model(std::shared_ptr<optimizers::compute_device> device,
                           std::unique_ptr<optimizers::device_model> loaded)
    : device_(std::move(device)), loaded_(std::move(loaded)) {}

template <class Call>
auto locked_model::guarded(const Call& call) {
  const std::scoped_lock lock(mutex_);
  failure_.rethrow_if_any();
  try {
    return call();
  } catch (const std::runtime_error& error) {
    const std::runtime_error named(device_->name() + ": " + error.what());
    failure_.record(std::make_exception_ptr(named));
    throw std::runtime_error(named);
  }
}

std::vector<optimizers::training_answer> locked_model::train(
    std::vector<optimizers::training_request> requests) {
  return guarded([&] {
    // The leaves of a tree share their start, which is uploaded once for all of them.
    messages::tensor given;
    messages::tensor uploaded;
    for (auto& one : requests) {
      if (!one.start.same_storage(given)) {
        given = one.start;
        uploaded = device_->uploaded(given);
      }
      one.start = uploaded;
    }
    return loaded_->train(requests);
  });
}

std::vector<optimizers::evaluation> locked_model::evaluate(
    const std::vector<optimizers::evaluation_request>& requests) {
  std::vector<optimizers::evaluation_request> distinct;
  std::vector<std::size_t> places;
  for (const auto& one : requests) {
    const bool repeats = !distinct.empty() && one.data == distinct.back().data &&
                         one.examples == distinct.back().examples &&
                         one.parameters.same_storage(distinct.back().parameters);
    if (!repeats) distinct.push_back(one);
    places.push_back(distinct.size() - 1);
  }
  const auto figures = guarded([&] { return loaded_->evaluate(distinct); });
  std::vector<optimizers::evaluation> all;
  all.reserve(places.size());
  for (const auto place : places) all.push_back(figures.at(place));
  return all;
}

void locked_model::throw_if_failed() {
  guarded([this] { device_->finish(); });
}

}  // namespace starling::actors
