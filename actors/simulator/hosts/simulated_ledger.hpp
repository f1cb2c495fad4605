#pragma once

#include <string>
#include <utility>
#include <vector>

#include "actors/privacy/ledger_store_driver.hpp"

namespace starling::actors {

/// A host's privacy ledger, which outlives its processes, and counts the steps that they take.
class simulated_ledger final : public ledger_store {
 public:
  [[nodiscard]] outcome read() const override { return disk_.read(); }
  outcome charge(const optimizers::ledger_charge& charge) override {
    auto charged = disk_.charge(charge);
    if (charged && !charge.is_past) taken_ = optimizers::composed_steps(taken_, {charge.steps});
    return charged;
  }
  [[nodiscard]] std::string location() const override { return {}; }
  [[nodiscard]] bool is_unfinished(const std::string& run) const override {
    return disk_.is_unfinished(run);
  }
  void set_unfinished(const std::string& run, bool unfinished) override {
    disk_.set_unfinished(run, unfinished);
  }
  [[nodiscard]] std::string note(const std::string& name) const override {
    return disk_.note(name);
  }
  bool keep_note(const std::string& name, const std::string& text) override {
    return disk_.keep_note(name, text);
  }

  /// Without those that it has taken back from other hosts.
  [[nodiscard]] const std::vector<optimizers::gaussian_steps>& taken() const { return taken_; }

 private:
  memory_ledger disk_;
  std::vector<optimizers::gaussian_steps> taken_;
};

}  // namespace starling::actors
