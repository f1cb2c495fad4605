#pragma once

#include <any>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/config/key.hpp"

namespace starling::deploy {

/// A kind that the program has added to a section of the swarm file.
struct extension {
  /// One of its keys, whatever struct holds its value.
  struct own_key {
    part_description described;
    std::function<outcome(const node&, const std::filesystem::path& folder, std::any&)> read;
    std::function<std::string(const std::any&)> write;
  };

  std::string section;  ///< "model".
  std::string name;     ///< "my_net".
  std::string sentence;
  std::any usual;  ///< Its settings where the file says nothing.
  std::vector<own_key> keys;
  /// Puts what the settings describe into the place of the library's.
  /// Throws: invalid_swarm, where it does not go with the other options.
  std::function<void(const std::any& settings, const swarm_options&, actors::plug_ins&)> plug;
  /// Of a rule, instead: it goes into the catalogue, where it is there for later rounds as well.
  std::function<std::unique_ptr<aggregation::rule>(const std::any& settings)> make_rule{};
  bool own_section = false;  ///< A module: `section` is new, and its key `enabled` chooses this.
};
using extension_list = std::vector<std::shared_ptr<const extension>>;

/// The settings that the options hold for it; null where another kind is chosen.
std::any* settings_of(const extension& kind, swarm_options& options);
const std::any* settings_of(const extension& kind, const swarm_options& options);

/// Adds kinds and their keys to a table of keys. A key that a section has already belongs to both.
///
/// Throws: std::invalid_argument where a name is no word, or taken.
void add_to_table(std::vector<key>& all, const extension_list& kinds);

}  // namespace starling::deploy
