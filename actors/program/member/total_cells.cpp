#include "actors/program/member/total_cells.hpp"

#include <cmath>

#include "messages/assertion.hpp"
#include "messages/text/printable.hpp"

namespace starling::programs {

namespace {

/// Added to the number of an exchange, so that its counts and its sums have different masks.
constexpr std::uint64_t counts_mark = std::uint64_t{1} << 62U;

}  // namespace

masked_item total_cells::hold(part_message sum, const site_masks& masks,
                              messages::key_stream& entropy) {
  std::vector<double> rows;
  for (const auto& one : sum.cells) {
    for (const double count : one.numbers.doubles) rows.push_back(std::abs(count));
  }
  part_message counts{.exchange = sum.exchange + counts_mark, .iteration = sum.iteration};
  counts.values.push_back({"cells", make_tensor(element::float64, {std::ssize(rows)}, rows)});
  auto item = masked(counts, masks);
  STARLING_ASSERT(item.has_value(), "a count of rows cannot be masked");
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto bytes =
        std::span(item->numbers).subspan(i * masked_number_bytes, masked_number_bytes);
    if (rows[i] >= static_cast<double>(smallest_)) entropy.fill(std::as_writable_bytes(bytes));
  }
  held_[{counts.exchange, counts.iteration}] = std::move(sum);
  return *std::move(item);
}

messages::result<std::optional<part_message>, std::pair<std::string, bool>> total_cells::add(
    std::size_t site, masked_item counts) {
  const auto all = totals_.add(site, std::move(counts));
  if (!all) return messages::failure{std::pair{"another site has sent " + all.error(), false}};
  if (all->empty()) return std::optional<part_message>();
  // The total includes this site's own counts, so their sum is held.
  auto sum = std::move(held_.extract({all->front().exchange, all->front().iteration}).mapped());
  auto total = all->front().values.at(0).numbers.doubles.begin();
  for (const auto& one : std::exchange(sum.cells, {})) {
    for (const double own : one.numbers.doubles) {
      const double rows = *total++;
      if (std::signbit(own) || rows <= 0 || rows >= static_cast<double>(smallest_)) continue;
      return messages::failure{
          std::pair{"in the total of all sites, \"" + messages::printable(one.name) +
                        "\" depends on a cell of fewer than " + std::to_string(smallest_) + " rows",
                    true}};
    }
  }
  return std::optional(std::move(sum));
}

}  // namespace starling::programs
