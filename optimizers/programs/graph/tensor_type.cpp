#include "optimizers/programs/graph/tensor_type.hpp"

#include <array>
#include <charconv>
#include <utility>

namespace starling::programs {
namespace {

constexpr std::array<std::pair<element, std::string_view>, 5> element_names{
    {{element::float32, "float32"},
     {element::float64, "float64"},
     {element::int64, "int64"},
     {element::boolean, "bool"},
     {element::uint8, "uint8"}}};

std::optional<std::int64_t> parse_axis_size(std::string_view text) {
  if (text == "rows") return rows_axis;
  if (text == "sites") return sites_axis;
  std::int64_t size = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), size);
  if (parsed.ec != std::errc{} || parsed.ptr != text.data() + text.size() || size < 0) return {};
  return size;
}

}  // namespace

double number_count(const tensor_type& type, axis_sizes axes) {
  double count = 1;
  for (auto size : type.shape) {
    if (size == rows_axis)
      size = axes.rows;
    else if (size == sites_axis)
      size = axes.sites;
    count *= static_cast<double>(size);
  }
  return count;
}

bool conforms(const tensor& numbers, const tensor_type& type, std::int64_t sites) {
  if (numbers.element() != type.elements || numbers.shape.size() != type.shape.size()) return false;
  double count = 1;
  for (std::size_t axis = 0; axis < type.shape.size(); ++axis) {
    const auto actual = numbers.shape[axis];
    const auto expected = type.shape[axis] == sites_axis ? sites : type.shape[axis];
    const bool fits = type.elements == element::uint8 ? actual <= expected : actual == expected;
    if (actual < 0 || (expected != rows_axis && !fits)) return false;
    count *= static_cast<double>(actual);
  }
  return count == static_cast<double>(numbers.size());
}

std::string to_string(const tensor_type& type) {
  std::string text;
  for (const auto& [elements, name] : element_names)
    if (elements == type.elements) text = name;
  text += '[';
  for (const auto size : type.shape) {
    if (text.back() != '[') text += ',';
    if (size < 0)
      text += size == rows_axis ? "rows" : "sites";
    else
      text += std::to_string(size);
  }
  return text + ']';
}

std::optional<tensor_type> parse_tensor_type(std::string_view text) {
  const auto bracket = text.find('[');
  if (bracket == std::string_view::npos || !text.ends_with(']') || text.ends_with(",]")) return {};
  std::optional<tensor_type> type;
  for (const auto& [elements, name] : element_names)
    if (name == text.substr(0, bracket)) type = tensor_type{elements};
  if (!type) return {};
  for (auto rest = text.substr(bracket + 1); !rest.empty() && rest != "]";) {
    const auto end = rest.find_first_of(",]");
    const auto size = parse_axis_size(rest.substr(0, end));
    if (!size || (rest[end] == ']' && end + 1 != rest.size())) return {};
    type->shape.push_back(*size);
    rest.remove_prefix(end + 1);
  }
  return type;
}

tensor make_tensor(element elements, sizes shape, const std::vector<double>& values) {
  tensor made{.shape = std::move(shape)};
  if (elements != element::float32 && elements != element::int64) made.exact = elements;
  if (elements == element::float64) {
    made.doubles = values;
  } else if (elements == element::float32) {
    for (const auto number : values) made.numbers.push_back(static_cast<float>(number));
  } else {
    made.whole = true;
    for (const auto number : values)
      made.wholes.push_back(elements == element::boolean ? std::int64_t{number != 0}
                                                         : static_cast<std::int64_t>(number));
  }
  return made;
}

std::vector<double> values_of(const tensor& numbers) {
  if (numbers.element() == element::float64) return numbers.doubles;
  std::vector<double> values(numbers.numbers.begin(), numbers.numbers.end());
  for (const auto number : numbers.wholes) values.push_back(static_cast<double>(number));
  return values;
}

}  // namespace starling::programs
