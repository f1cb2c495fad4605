#include "optimizers/core/data/split.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <numeric>
#include <utility>

#include "messages/types/blake3.hpp"
#include "messages/types/random.hpp"
#include "optimizers/core/data/table_summary.hpp"

namespace starling::optimizers {

std::shared_ptr<const dataset> rows_of(const dataset& whole, std::vector<std::uint32_t> rows) {
  auto part = std::make_shared<dataset>();
  part->name = whole.name;
  part->features = whole.features;
  part->classes = whole.classes;
  part->class_names = whole.class_names;
  part->feature_names = whole.feature_names;
  part->target_name = whole.target_name;
  part->shape = whole.shape;
  part->token_pairs = whole.token_pairs;
  part->tokenizer = whole.tokenizer;
  part->stored_as_bytes = whole.stored_as_bytes;
  part->reader = whole.reader;
  std::vector<std::uint32_t> positions(rows.size());
  std::iota(positions.begin(), positions.end(), 0U);
  // The shard only borrows `whole` for the call.
  const shard all{std::shared_ptr<const dataset>(std::shared_ptr<void>(), &whole), std::move(rows)};
  gather(all, positions, part->inputs, part->targets);
  return part;
}

messages::result<split_order, data_error> draw_split(std::size_t count, double test_fraction,
                                                     std::uint64_t seed) {
  if (!(test_fraction >= 0 && test_fraction < 1)) {
    return messages::failure{data_error{.expected = "a test fraction of at least 0 and below 1",
                                        .found = std::to_string(test_fraction)}};
  }
  if (count > std::numeric_limits<std::uint32_t>::max()) {
    return messages::failure{
        data_error{.expected = "at most 4294967295 examples", .found = std::to_string(count)}};
  }
  const auto held_out =
      static_cast<std::size_t>(std::llround(static_cast<double>(count) * test_fraction));
  if (held_out >= count) {
    return messages::failure{data_error{
        .expected = "at least one example to learn from",
        .found = std::to_string(count) + " examples, " + std::to_string(held_out) + " held out"}};
  }
  split_order out;
  out.train.resize(count);
  std::iota(out.train.begin(), out.train.end(), 0U);
  messages::random_source random(messages::substream(seed, "train test split"));
  random.shuffle(std::span(out.train));
  out.test.assign(out.train.end() - static_cast<std::ptrdiff_t>(held_out), out.train.end());
  out.train.resize(count - held_out);
  return out;
}

std::uint64_t split_seed(std::uint64_t seed, const std::filesystem::path& data, bool by_file_name) {
  return by_file_name ? messages::substream(seed, data.filename().string()) : seed;
}

messages::result<data_split, data_error> split(const dataset& whole, double test_fraction,
                                               std::uint64_t seed) {
  auto order = draw_split(whole.size(), test_fraction, seed);
  if (!order) return messages::failure{order.error()};
  return data_split{rows_of(whole, std::move(order->train)),
                    rows_of(whole, std::move(order->test))};
}

std::uint64_t content_draws::word_of(std::span<const std::byte> content) {
  std::uint64_t word = 0;
  std::memcpy(&word, messages::blake3(content).data(), sizeof word);
  return word;
}

double content_draws::next(std::uint64_t word) {
  const auto bits = messages::substream(seed_, "held out", word, copies_[word]++);
  return static_cast<double>(bits >> 11U) * 0x1.0p-53;
}

messages::result<data_split, data_error> split_by_hash(const dataset& whole, double test_fraction,
                                                       std::uint64_t seed) {
  const auto sizes = draw_split(whole.size(), test_fraction, seed);
  if (!sizes) return messages::failure{sizes.error()};
  content_draws source(seed);
  std::vector<double> draws(whole.size());
  for (std::size_t row = 0; row < draws.size(); ++row)
    draws[row] = source.next(content_draws::word_of(std::as_bytes(whole.input(row))));
  std::vector<std::uint32_t> order(whole.size());
  std::ranges::iota(order, 0U);
  std::ranges::stable_sort(order, {}, [&](std::uint32_t row) { return draws[row]; });
  const auto below = std::ranges::count_if(draws, [&](double x) { return x < test_fraction; });
  const auto end = order.begin() + std::clamp<std::ptrdiff_t>(below, sizes->test.empty() ? 0 : 1,
                                                              std::ssize(order) - 1);
  return data_split{.train = rows_of(whole, {end, order.end()}),
                    .test = rows_of(whole, {order.begin(), end}),
                    .is_split_by_hash = true};
}

std::vector<std::size_t> validation_sizes(const data_split& data) {
  if (!data.validation) return {};
  if (data.table && data.table->validation > 0) return data.table->validation_by_site;
  if (data.members.empty()) return {data.validation->size()};
  std::vector<std::size_t> sizes;
  for (const auto& site : data.members) {
    if (site.train + site.test > 0) sizes.push_back(site.validation);
  }
  return sizes;
}

}  // namespace starling::optimizers
