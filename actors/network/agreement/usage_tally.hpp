#pragma once

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// For each site, the rounds in which others have used a trained update of it, as far as this host
/// knows. Hosts share what they know, so the counts outlast any one of them.
/// In a hierarchy a round counts if every layer has used the same branch of the site. So each layer
/// has an entry for each group: a site's nodes below one aggregator. A site's first group, and its
/// entry in the first layer, have the site's own number.
class usage_tally {
 public:
  explicit usage_tally(std::shared_ptr<const plan> shared);

  /// This host has seen it itself, or in its checkpoint.
  void add(std::size_t entry, const round_set& rounds);
  /// The parent of the aggregator `branch` has used its update.
  void add_branch(messages::node_id branch, std::uint64_t round);
  /// The site has taken part in a round that is repeated here. That backs its claim of the round.
  void confirm(std::size_t site, std::uint64_t round);
  /// `is_whole`: it replaces the earlier claims of `host`.
  void hear(std::size_t host, std::span<const site_usage> claimed, bool is_whole);

  [[nodiscard]] std::size_t layers() const { return layers_; }
  [[nodiscard]] std::size_t group_of(messages::node_id node) const;
  /// In the order of their nodes; at least one.
  [[nodiscard]] std::vector<std::size_t> groups_of(std::size_t site) const;
  [[nodiscard]] std::size_t entry_of(std::size_t group, std::size_t layer) const {
    return layer * groups_.size() + group;
  }
  [[nodiscard]] const round_set& of(std::size_t entry) const { return known_[entry]; }
  /// The rounds that count for a site, by what this host knows.
  [[nodiscard]] round_set rounds_of(std::size_t site) const;
  [[nodiscard]] std::vector<site_usage> all() const;
  [[nodiscard]] bool has_news() const { return !news_.empty(); }
  /// What is new since the last call, by entry.
  [[nodiscard]] std::map<std::size_t, round_set> take_news() { return std::exchange(news_, {}); }

  struct claim {
    std::size_t weight = 0;
    std::span<const site_usage> used;
  };
  /// Of the peers' reports alone, so that all who have the same reports count alike.
  [[nodiscard]] std::uint64_t count(std::size_t site, std::span<const claim> reports,
                                    std::uint64_t last_round) const;

 private:
  struct node_group {
    std::size_t site = 0;
    messages::node_id first;  ///< Means nothing for a site without nodes.
  };

  [[nodiscard]] static std::vector<node_group> groups_in(const plan& run);
  /// The rounds that `known` gives for every layer of one of the site's groups.
  [[nodiscard]] round_set whole_paths(std::size_t site,
                                      const std::function<round_set(std::size_t)>& known) const;
  /// Whether the word of `host` alone is enough for `entry`.
  [[nodiscard]] bool is_trusted(std::size_t host, std::size_t entry) const;
  [[nodiscard]] std::size_t doubted() const;

  std::shared_ptr<const plan> plan_;
  std::size_t layers_;
  std::vector<node_group> groups_;  ///< The first of each site, and then the others in order.
  std::vector<round_set> known_;
  std::map<std::size_t, round_set> news_;
  /// By entry and host: the claims that need the backing of others.
  std::vector<std::map<std::size_t, round_set>> claims_;
};

}  // namespace starling::actors
