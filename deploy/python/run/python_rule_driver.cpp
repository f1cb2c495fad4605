#include "deploy/python/run/python_rule_driver.hpp"

#include <string>
#include <utility>
#include <vector>

#include "aggregation/gathering.hpp"
#include "deploy/python/arrays_driver.hpp"

namespace starling::python {

namespace {

class python_rule final : public aggregation::rule {
 public:
  python_rule(const object& function, std::shared_ptr<trouble> errors)
      : function_(share(function)),
        name_(function.attribute("name").as_text()),
        errors_(std::move(errors)) {}

  [[nodiscard]] std::string_view name() const override { return name_; }
  [[nodiscard]] std::size_t contributions_min(std::size_t byzantine) const override {
    return 2 * byzantine + 1;
  }
  [[nodiscard]] bool uses_weights() const override { return true; }

  messages::result<messages::combination, aggregation::rule_error> decide(
      aggregation::gathering& heard) override {
    const trouble::call running(*errors_);
    try {
      std::vector<object> rows;
      for (std::size_t i = 0; i < heard.size(); ++i) rows.push_back(view_of(heard.row(i)));
      return heard.combined(tensor_of(
          (*function_)(rows, view_of(heard.origin()), heard.weights(), heard.byzantine())));
    } catch (...) {
      errors_->keep();
      return messages::failure{aggregation::rule_error::dimensions_differ};
    }
  }

 private:
  shared_object function_;
  std::string name_;
  std::shared_ptr<trouble> errors_;
};

}  // namespace

std::function<std::unique_ptr<aggregation::rule>()> python_rules(
    const object& function, const std::shared_ptr<trouble>& errors) {
  return [rule = python_rule(function, errors)] { return std::make_unique<python_rule>(rule); };
}

}  // namespace starling::python
