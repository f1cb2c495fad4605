#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/compatibility/swarm_facts.hpp"

namespace starling::actors {

/// A setting, or a property of a swarm that follows from its settings.
struct feature {
  std::string_view text;  ///< Begins with its key where it has one: "rounds.mode: asynchronous".
  /// Null: `text` lists keys or "section.*", separated by ", ", and one of them must be set.
  bool (*holds)(const swarm_facts&) = nullptr;
};

struct incompatibility;

/// A row of the table that applies to one swarm.
struct conflict {
  std::string key;  ///< To which the message is attached.
  std::string setting;
  std::string other;
  std::string reason;
  std::string remedy;                 ///< Empty in warnings.
  bool reason_names_setting = false;  ///< The message then begins with the reason.
  const incompatibility* row = nullptr;
};

/// A swarm that a row of the table rejects.
class incompatible_settings : public invalid_swarm {
 public:
  explicit incompatible_settings(const conflict& found);

  [[nodiscard]] const conflict& found() const { return found_; }

 private:
  conflict found_;
};

/// A row of the table: it applies where both features hold.
struct incompatibility {
  feature setting;
  feature other;
  std::string_view reason;
  std::string_view remedy{};
  /// For rows that depend on numbers: fills them in, or returns false where the row does not apply.
  bool (*refine)(const swarm_facts&, conflict&) = nullptr;
};

/// The combinations that cannot work, or in which a protection cannot apply. The first that applies
/// is reported.
std::span<const incompatibility> rejected_combinations();
/// The combinations in which the setting is harmless and has no effect.
std::span<const incompatibility> ineffective_combinations();

/// Those of `rows` that apply, in their order.
std::vector<conflict> find_conflicts(std::span<const incompatibility> rows,
                                     const swarm_facts& facts);

/// Throws: incompatible_settings, which names both and a remedy.
void check_compatibility(const swarm_facts& facts);

/// One sentence for each setting that has no effect.
std::vector<std::string> compatibility_warnings(const swarm_facts& facts);
std::vector<std::string> compatibility_warnings(const swarm_facts& facts, attributions& causes);

}  // namespace starling::actors
