#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// The name of the checkpoint's note with the rounds in which a layer has used a site.
[[nodiscard]] std::string usage_note(const std::string& host, std::size_t layer);

/// The rounds of the sites that a new list has removed during this run. The signed record has only
/// the listed hosts, but the model keeps what the others have taught it.
class removed_sites {
 public:
  explicit removed_sites(const plan& run);

  void load(const std::map<std::string, std::string>& notes);
  void save_into(std::map<std::string, std::string>& notes) const;
  void hear(std::span<const site_usage> claimed);
  [[nodiscard]] std::vector<site_usage> all() const;
  /// "dog (61 rounds), eel (3 rounds)"; empty if no such site has contributed.
  [[nodiscard]] std::string text() const;

 private:
  struct site {
    std::string name;
    round_set rounds{};
  };

  std::uint64_t rounds_max_;
  std::vector<site> sites_;  ///< All that only earlier lists have, in the order of those lists.
};

}  // namespace starling::actors
