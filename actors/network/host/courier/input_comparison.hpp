#pragma once

#include <map>
#include <string>
#include <string_view>

#include "actors/network/host/settings/host_settings.hpp"
#include "actors/network/host/wire/private_equality.hpp"

namespace starling::actors {

/// The topic of the posting that answers the offers among another host's settings.
inline constexpr std::string_view answers_topic = "starling/answers/1";

/// Finds out whether one other host has the same data and script as this one. See
/// docs/protocols/agreement.md.
class input_comparison {
 public:
  enum class finding : unsigned char {
    compatible,  ///< It is the same, or there is nothing to compare.
    unknown,     ///< The other host does not compare it.
    awaited,
    different,
    conflicting,  ///< The data differ, and one of the two hosts cannot change how it uses its own.
  };
  struct findings {
    finding data = finding::compatible;
    finding script = finding::compatible;

    [[nodiscard]] bool is_complete() const {
      return data != finding::awaited && script != finding::awaited;
    }
    friend bool operator==(const findings&, const findings&) = default;
  };

  /// `peer`: the other host's id, for which this host has a scalar of its own.
  input_comparison(const host_settings& own, std::string_view peer);

  /// The lines that follow the announced settings; empty where nothing is compared.
  [[nodiscard]] std::string offers() const;
  /// Begins anew with the other host's announced settings. Any text is accepted.
  findings hear_offers(std::string_view lines);
  /// What to send after `hear_offers`; empty: nothing.
  [[nodiscard]] std::string answers() const;
  /// Any text is accepted.
  findings hear_answers(std::string_view lines);

 private:
  finding answer_offer(const std::string& name, const setting_map& theirs);
  [[nodiscard]] findings current() const;

  data_sharing sharing_;
  bool is_one_copy_ = false;                       ///< For either host.
  std::map<std::string, private_equality> tests_;  ///< By the key of their lines.
  setting_map answers_;
  findings found_;
};

}  // namespace starling::actors
