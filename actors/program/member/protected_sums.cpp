#include "actors/program/member/protected_sums.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "optimizers/programs/graph/tensor_type.hpp"

namespace starling::programs {

namespace {

/// The numbers of a value; none if its type is not one that can be summed.
std::optional<std::size_t> masked_count(const masked_value& value) {
  constexpr std::int64_t count_max = std::int64_t{1} << 28U;
  const auto type = static_cast<element>(value.element);
  const bool known = type == element::float64 || type == element::float32 ||
                     type == element::int64 || type == element::boolean;
  std::int64_t count = 1;
  for (const auto size : value.shape) {
    if (size < 0 || size > count_max) return std::nullopt;
    count *= size;
    if (count > count_max) return std::nullopt;
  }
  return known ? std::optional(static_cast<std::size_t>(count)) : std::nullopt;
}

bool fits_its_numbers(const masked_item& item) {
  std::size_t count = 0;
  for (const auto& value : item.values) {
    const auto own = masked_count(value);
    if (!own) return false;
    count += *own;
  }
  return count * masked_number_bytes == item.numbers.size();
}

tensor summand_tensor(element type, const sizes& shape, std::vector<double> numbers) {
  if (type != element::float64 && type != element::float32) {
    for (auto& x : numbers) x = std::clamp(std::round(x), -0x1p62, 0x1p62);
  }
  return make_tensor(type, shape, numbers);
}

part_message sum_message(const masked_item& layout, std::span<const double> numbers) {
  part_message message{
      .kind = message_kind::sum, .exchange = layout.exchange, .iteration = layout.iteration};
  for (const auto& value : layout.values) {
    const auto own = numbers.first(masked_count(value).value_or(0));
    numbers = numbers.subspan(own.size());
    message.values.push_back({value.label, summand_tensor(static_cast<element>(value.element),
                                                          value.shape, {own.begin(), own.end()})});
  }
  return message;
}

}  // namespace

void add_noise(part_message& summands, double standard_deviation, messages::key_stream& entropy) {
  for (auto& value : summands.values) {
    auto numbers = values_of(value.numbers);
    add_sum_noise(standard_deviation, entropy, numbers);
    value.numbers =
        summand_tensor(value.numbers.element(), value.numbers.shape, std::move(numbers));
  }
}

std::optional<masked_item> masked(const part_message& summands, const site_masks& masks) {
  masked_item item{summands.exchange, summands.iteration};
  std::vector<double> numbers;
  for (const auto& value : summands.values) {
    item.values.push_back(
        {value.name, static_cast<std::uint8_t>(value.numbers.element()), value.numbers.shape});
    const auto own = values_of(value.numbers);
    numbers.insert(numbers.end(), own.begin(), own.end());
  }
  auto bytes = masks.mask(encode_item(item), numbers);
  if (!bytes) return std::nullopt;
  item.numbers = *std::move(bytes);
  return item;
}

messages::result<std::vector<part_message>, std::string> masked_totals::add(std::size_t site,
                                                                            masked_item item) {
  const auto rejected = [](const char* why) { return messages::failure{std::string(why)}; };
  if (!fits_its_numbers(item)) return rejected("a malformed masked sum");
  const auto numbers = std::exchange(item.numbers, {});
  const auto key = encode_item(item);
  const auto [entry, is_new] =
      open_.try_emplace(std::string(reinterpret_cast<const char*>(key.data()), key.size()));
  auto& sum = entry->second;
  if (is_new) {
    open_bytes_ += numbers.size();
    sum.total.resize(numbers.size());
  }
  if (open_.size() > open_sums_max || open_bytes_ > open_bytes_max) {
    return rejected("too many masked sums at once");
  }
  if (!sum.sites.insert(site).second) return rejected("a masked sum twice");
  add_masked(numbers, sum.total);
  if (sum.sites.size() < sites_) return std::vector<part_message>();
  const auto total = unmasked_numbers(sum.total);
  open_bytes_ -= numbers.size();
  open_.erase(entry);
  std::vector all(sites_, sum_message(item, std::vector<double>(total.size())));
  all.front() = sum_message(item, total);
  return all;
}

std::string log_entry(const std::map<std::string, std::string>& head, const part_message* message) {
  using json = nlohmann::ordered_json;
  json entry = head;
  if (message != nullptr) {
    if (!message->slot.empty()) entry["slot"] = message->slot;
    entry["exchange"] = message->exchange;
    entry["iteration"] = message->iteration;
    auto& values = entry["values"] = json::array();
    for (const auto& value : message->values) {
      json numbers = value.numbers.wholes;
      for (const double x :
           value.numbers.whole ? std::vector<double>() : values_of(value.numbers)) {
        numbers.push_back(std::isfinite(x) ? json(x) : json(std::to_string(x)));
      }
      values.push_back(
          {{"name", value.name}, {"shape", value.numbers.shape}, {"numbers", std::move(numbers)}});
    }
  }
  return entry.dump(-1, ' ', false, json::error_handler_t::replace);
}

}  // namespace starling::programs
