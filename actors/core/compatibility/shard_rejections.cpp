#include "actors/core/compatibility/shard_rejections.hpp"

#include "actors/core/compatibility/features.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"

namespace starling::actors::features {

void reject_shards(std::vector<incompatibility>& rows) {
  rows.push_back({{"exchange.shards: on in a star",
                   [](facts f) { return f.tree && f.options.exchange.shards == shard_mode::on; }},
                  {"rounds.mode: asynchronous, or exchange.compression",
                   [](facts f) { return f.asynchronous || compression.holds(f); }},
                  "the root then needs each update as a whole",
                  "remove exchange.shards"});
  constexpr feature forced{"exchange.shards: on",
                           [](facts f) { return f.options.exchange.shards == shard_mode::on; }};
  rows.push_back({forced,
                  {"topology.kind other than mesh and star",
                   [](facts f) { return hierarchy.holds(f) || sparse_peers.holds(f); }},
                  "its nodes do not all aggregate the same updates",
                  "use a mesh or a star, or exchange.shards: auto"});
  rows.push_back(
      {forced, searching, "the points of an objective are compared whole", "remove either"});
  rows.push_back(
      {forced,
       {"the other settings", [](facts) { return true; }},
       "it needs common rounds without a vote, a rule that works by coordinate (mean, median, "
       "trimmed_mean, meamed or phocas), 2f + 1 hosts in a mesh, and no aggregation.before, "
       "detect, reputation, by_loss or hosts.compression",
       "use exchange.shards: auto",
       [](facts f, conflict& found) {
         auto why = f.tree ? needs_whole_updates(f.run) : prevents_shards(f.run);
         if (why) found.reason = *why;
         return why.has_value();
       }});
}

}  // namespace starling::actors::features
