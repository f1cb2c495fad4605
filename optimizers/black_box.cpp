#include "optimizers/black_box.hpp"

#include <algorithm>
#include <stdexcept>

namespace starling::optimizers {

namespace {

std::size_t index_of_variable(const trial& at, std::string_view name) {
  const auto found = std::ranges::find(at.variables, name, &starling::objective::variable::name);
  if (found == at.variables.end())
    throw std::invalid_argument("there is no variable '" + std::string(name) + "'");
  return static_cast<std::size_t>(found - at.variables.begin());
}

class function_box final : public black_box {
 public:
  explicit function_box(black_box_function function) : function_(std::move(function)) {}

  [[nodiscard]] std::string_view name() const override { return "function"; }
  [[nodiscard]] outputs call(const trial& at) const override { return function_(at); }

 private:
  black_box_function function_;
};

}  // namespace

double trial::operator[](std::string_view name) const {
  const auto i = index_of_variable(*this, name);
  const auto value = value_of(variables[i], point[i]);
  if (const auto* number = std::get_if<double>(&value)) return *number;
  if (const auto* whole = std::get_if<std::int64_t>(&value)) return static_cast<double>(*whole);
  throw std::invalid_argument("the variable '" + std::string(name) + "' is a text: use text()");
}

std::string trial::text(std::string_view name) const {
  const auto i = index_of_variable(*this, name);
  return text_of(variables[i], point[i]);
}

std::vector<outputs> black_box::call_all(std::span<const trial> batch) const {
  std::vector<outputs> all;
  for (const auto& one : batch) all.push_back(call(one));
  return all;
}

const search_space& black_box::space() const {
  static const search_space none;
  return none;
}

std::shared_ptr<const black_box> black_box_of(black_box_function function) {
  return std::make_shared<const function_box>(std::move(function));
}

}  // namespace starling::optimizers
