#include "actors/exchange/ranges/range_source.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "actors/exchange/ranges/range_layout.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"

namespace starling::actors {

namespace {

bool ranges_pay(const plan& run, messages::node_id parent, const range_layout& layout) {
  if (run.options.exchange.shards == shard_mode::on) return true;
  if (run.options.exchange.overlap) return false;  // a leaf answers no request while it trains
  return !run.lives_here(parent) && layout.count() > ranges_sent_whole_max;
}

}  // namespace

bool combines_by_ranges(const plan& run, messages::round_number round) {
  const auto& options = run.options;
  return options.exchange.shards != shard_mode::off &&
         std::holds_alternative<starling::topology::star>(options.topology) &&
         options.rounds.mode != round_mode::asynchronous && !run.codec &&
         !needs_whole_updates(run) && run.live.rules->at(round)->make()->works_by_coordinate();
}

messages::content announce_update(const plan& run, messages::node_id parent,
                                  const messages::model_update& update) {
  const auto& whole = update.parameters;
  const range_layout layout{whole.size()};
  const bool announces = ranges_pay(run, parent, layout) && !whole.empty() &&
                         whole.precision() == messages::precision::float32 &&
                         combines_by_ranges(run, update.round) && whole.all_finite();
  if (!announces) return update;
  messages::range_list list{update.round, update.base,  update.samples,
                            update.score, whole.size(), {}};
  for (std::size_t index = 0; index < layout.count(); ++index) {
    list.ranges.push_back({layout.of(whole, index).digest()});
  }
  return list;
}

std::vector<messages::content> answer_ranges(const messages::model_update& update,
                                             const messages::range_request& request) {
  if (request.round != update.round || update.parameters.empty()) return {};
  if (request.count == 0) return {update};
  const range_layout layout{update.parameters.size()};
  const auto count = std::min<std::size_t>(request.count, ranges_per_request_max);
  const auto end = std::min(request.first + count, layout.count());
  std::vector<messages::content> ranges;
  for (auto index = request.first; index < end; ++index) {
    ranges.emplace_back(
        messages::update_range{update.round, index, layout.of(update.parameters, index)});
  }
  return ranges;
}

}  // namespace starling::actors
