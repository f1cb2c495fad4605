#include "actors/program/part/install.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/program/components/registry.hpp"
#include "actors/program/part/install_checks.hpp"
#include "actors/program/roles/data_source.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "messages/types/attributed_error.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/random.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/datasets/columns/reader_comparison.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/setting_note.hpp"

namespace starling::programs {

namespace {

install_fault install_fault_of(fault kind) {
  static const std::map<fault, install_fault> faults{
      {fault::unknown_operator, install_fault::unknown_operator},
      {fault::leak, install_fault::leak},
      {fault::not_compiled, install_fault::not_compiled},
      {fault::wrong_version, install_fault::wrong_version},
      {fault::bad_bindings, install_fault::bad_bindings},
      {fault::wrong_role, install_fault::bad_bindings},
      {fault::unknown_target, install_fault::unknown_target}};
  return faults.contains(kind) ? faults.at(kind) : install_fault::malformed;
}

/// `note`: the reader of the model whose coefficients a program holds.
optimizers::column_table table_for_model(const optimizers::column_table& table,
                                         const std::string& note) {
  const auto reader = optimizers::parse_reader(note);
  if (!reader) reject_install(install_fault::malformed, reader.error());
  const auto failed = [](std::string why) {
    return install_error{install_fault::failed_construction, std::move(why),
                         "its table cannot be read as the model's was; see data.reader",
                         optimizers::unknown_reader_cause()};
  };
  if (*reader != reader_version::unspecified) {
    auto rows = table.with_reader(*reader);
    if (!rows) throw failed(optimizers::to_string(rows.error()));
    return *std::move(rows);
  }
  if (table.reader() != reader_version::unspecified) return table;
  if (const auto column =
          optimizers::reader_dependent_column(table, optimizers::table_use::statistics))
    throw failed(optimizers::unknown_reader_error("the model", *column));
  return table;
}

/// Builds the state of a part, or throws install_error or program_error.
class part_installer {
 public:
  part_installer(messages::node_id me, const roster& peers, const install_settings& settings)
      : settings_(std::make_unique<install_settings>(settings)),
        state_(std::make_unique<part_state>()) {
    state_->policy = settings.policy;
    state_->directory = {peers, me, std::vector<std::uint8_t>(peers.sites.size(), 1)};
    state_->scope.sites = state_->sites();
    state_->scope.alive = &state_->directory.alive;
  }

  /// `targets` null: all that the roster gives to this peer.
  part run(std::string_view bytes, const std::vector<std::string>* targets) && {
    const auto hash = program_file_hash(bytes);
    if (settings_->approved && !settings_->approved->contains(hash)) {
      reject_install(install_fault::not_approved, "the program " + hash + " is not approved");
    }
    identify(hash);
    file_ = read_program(bytes);
    read_bindings();
    state_->parts = derive_parts(file_, chosen_places(targets));
    check_roster();
    for (const auto& each : state_->parts) check_permissions(*state_, bindings_, each);
    if (settings_->table && file_.notes.contains(optimizers::reader_key))
      settings_->table = table_for_model(*settings_->table, file_.notes.at(optimizers::reader_key));
    state_->notes = file_.notes;
    state_->read_analyses();
    state_->may_withdraw = state_->policy.withhold && !settings_->is_masked;
    state_->total_cell = settings_->total_cell;
    for (auto& each : state_->parts) apply_policy(state_->policy, each, state_->total_cell > 0);
    const auto smallest = std::max(settings_->policy.smallest_cell, state_->total_cell);
    const bool counts = smallest > 1 && !state_->guarded_sums.empty();
    state_->plan = plan_parts(state_->parts, counts ? smallest : 0, part::poll_nodes_max);
    check_cost(*state_);  // without rows, before components take memory
    if (settings_->table) check_variables(*state_, *settings_->table);
    make_components();
    check_cost(*state_);
    check_amounts(*state_);
    check_columns(*state_);
    check_cohorts(*state_, *settings_);
    prepare_steps();
    state_->identity = identity_.hex();
    return part(std::move(state_));
  }

 private:
  void identify(std::string_view text) {
    identity_.add(text.size());
    identity_.add(std::as_bytes(std::span(text)));
  }

  [[nodiscard]] bool runs_here(const std::string& place) const {
    return std::ranges::count(state_->peers_at(place), state_->directory.me) > 0;
  }

  void read_bindings() {
    for (const auto& each : read_passport(file_).bindings) {
      const auto& first = bindings_.try_emplace(each.slot, each).first->second;
      if (first == each) continue;
      reject_install(install_fault::conflicting_bindings,
                     "the slot " + each.slot + " is bound to both " + first.component + " and " +
                         each.component);
    }
    const auto require_slot = [this](const std::string& slot) {
      if (bindings_.contains(slot)) return;
      reject_install(install_fault::mistyped_setting,
                     "the settings name the slot " + slot + ", which the program does not have");
    };
    for (const auto& entry : settings_->components) require_slot(entry.first);
    for (const auto& entry : settings_->tables) require_slot(entry.first);
  }

  std::vector<std::string> chosen_places(const std::vector<std::string>* targets) const {
    const auto known = places_of(file_);
    if (known.empty() || (targets != nullptr && targets->empty())) {
      reject_install(install_fault::no_target, known.empty()
                                                   ? "the program has no parts"
                                                   : "name a part: " + messages::listed(known));
    }
    std::vector<std::string> places;
    for (const auto& place : targets != nullptr ? *targets : known) {
      const bool is_wanted = targets != nullptr || runs_here(place);
      if (is_wanted && std::ranges::count(places, place) == 0) places.push_back(place);
    }
    return places;
  }

  void check_roster() {
    const auto& peers = state_->directory.peers;
    std::set<std::string> names;
    std::set<messages::node_id> addresses;
    for (const auto& site : peers.sites) {
      if (!names.insert(site.name).second) {
        reject_install(install_fault::bad_roster, "two sites are named " + site.name);
      }
      addresses.insert(site.peer);
      identify(site.name);
    }
    const auto require_place = [&](const std::string& place) {
      if (state_->peers_at(place).empty()) {
        reject_install(
            install_fault::bad_roster,
            "the program needs " + (place == all_sites ? "a site" : "the site " + place) +
                "; the run has " +
                (names.empty() ? "none" : messages::listed({names.begin(), names.end()})));
      }
      if (place == all_sites && addresses.size() < names.size()) {
        reject_install(install_fault::bad_roster, "each site needs a peer of its own");
      }
    };
    for (const auto& place : places_of(file_)) require_place(place);
    for (const auto& each : state_->parts) {
      if (!runs_here(each.place)) {
        reject_install(install_fault::bad_roster, "another peer runs the part " + each.place);
      }
      identify(each.place);
      for_each_node(each.nodes, [&](const node& inner) {
        if (is_starling(inner, "Transmit")) require_place(text_of(inner, "to"));
        if (is_starling(inner, "Receive")) require_place(text_of(inner, "from"));
        if (is_starling(inner, "Stop") && each.place != centre) {
          reject_install(install_fault::malformed, describe(inner) + ": only the centre can stop");
        }
      });
    }
    identity_.add(peers.site_of(state_->directory.me).value_or(SIZE_MAX));
    identity_.add(settings_->seed);
    identity_.add(settings_->policy.smallest_cell);
    if (!settings_->policy.pairs) identify("no pairs");
  }

  [[nodiscard]] component_type type_of_slot(const std::string& slot, role kind) const {
    const auto bound = bindings_.find(slot);
    if (bound == bindings_.end() || bound->second.kind != kind) {
      reject_install(install_fault::bad_bindings,
                     "the slot " + slot + " is not bound in its role, " + to_string(kind));
    }
    if (auto type = find_component(kind, bound->second.component)) return std::move(*type);
    std::vector<std::string> known;
    for (const auto& type : component_types()) {
      if (type.kind == kind) known.push_back(type.name);
    }
    reject_install(install_fault::unknown_component, "the slot " + slot + " needs the component " +
                                                         bound->second.component +
                                                         "; for the role " + to_string(kind) +
                                                         " there are " + messages::listed(known));
  }

  void read_settings(const component_type& type, component_context& context) {
    const auto where = "the slot " + context.slot + ": ";
    const auto prefix = setting_note_prefix + context.slot + ' ';
    for (auto note = file_.notes.lower_bound(prefix);
         note != file_.notes.end() && note->first.starts_with(prefix); ++note) {
      context.settings[note->first.substr(prefix.size())] = note->second;
    }
    for (const auto& setting : type.settings) {
      if (setting.from_program || !context.settings.contains(setting.name)) continue;
      reject_install(install_fault::mistyped_setting,
                     where + "only a site may set " + setting.name);
    }
    if (const auto own = settings_->components.find(context.slot);
        own != settings_->components.end()) {
      for (const auto& entry : own->second) context.settings[entry.first] = entry.second;
    }
    std::vector<std::string> missing;
    try {
      missing = complete_settings(type, context);
    } catch (const std::invalid_argument& error) {
      reject_install(install_fault::mistyped_setting, where + error.what(),
                     where + "a setting is wrong");
    }
    if (!missing.empty()) {
      reject_install(install_fault::missing_setting,
                     where + type.name + " needs the setting " + messages::listed(missing));
    }
    for (const auto& entry : context.settings) identify(entry.first + '=' + entry.second);
  }

  void make_components() {
    std::map<std::string, component_type> slots;
    std::map<std::string, std::vector<const node*>> calls;
    for (const auto& each : state_->parts) {
      for (const auto& [slot, kind] : each.slots) slots[slot] = type_of_slot(slot, kind);
      for_each_node(each.nodes, [&](const node& inner) {
        if (!role_of(inner)) return;
        check_call(each, inner, slots.at(text_of(inner, "slot")));
        calls[text_of(inner, "slot")].push_back(&inner);
      });
    }
    for (const auto& [slot, type] : slots) {
      component_context context{.slot = slot,
                                .directory = &state_->directory,
                                .calls = calls[slot],
                                .seed = settings_->seed,
                                .memory_bytes_max = settings_->policy.memory_bytes_max /
                                                    static_cast<double>(slots.size())};
      read_settings(type, context);
      if (type.kind == role::data) {
        context.smallest_cell = settings_->policy.smallest_cell;
        context.resumes = settings_->resumes;
        if (settings_->table) context.table = &*settings_->table;
        if (settings_->tables.contains(slot)) context.table = &settings_->tables.at(slot);
        context.examples = settings_->examples.get();
      }
      construct(type, context);
    }
  }

  void construct(const component_type& type, const component_context& context) {
    try {
      auto made = type.make(context);
      if (!made || made->component_role() != type.kind) {
        throw std::runtime_error("its factory gave no component of the role " +
                                 to_string(type.kind));
      }
      if (auto* source = dynamic_cast<data_source*>(made.get())) {
        source->load(context);
        const auto& loaded = source->loaded();
        auto& read = state_->tables[context.slot] = {loaded.rows,
                                                     source->dropped(),
                                                     loaded.remarks,
                                                     source->excluded_lines(),
                                                     source->incomplete_lines(),
                                                     loaded.causes,
                                                     source->is_private()};
        for (const auto& [text, why] : state_->mismatches)
          read.remarks.push_back(attributed(read.causes, why, text));
        state_->rows = std::max(state_->rows, static_cast<std::int64_t>(loaded.rows));
      }
      if (auto* protocol = dynamic_cast<protocol_component*>(made.get())) {
        state_->protocols[context.slot] = protocol;
      }
      state_->components[context.slot] = std::move(made);
    } catch (const std::exception& error) {
      const auto what = type.kind == role::data
                            ? std::string("the table cannot be read")
                            : "the slot " + context.slot + ": " + type.name + " cannot start";
      reject_install(install_fault::failed_construction, what + ": " + error.what(), what,
                     attribution_of(error, type.kind == role::data ? run_cause::bad_data
                                                                   : run_cause::program_rejected));
    }
  }

  void prepare_steps() {
    auto& state = *state_;
    for (const auto& entry : state.plan.entries) {
      // The plan's constants outlive this pointer, which owns nothing.
      state.held.emplace_back(part_state::shared_tensor(), entry.constant);
    }
    state.unread.resize(state.held.size());
    const auto site = state.directory.peers.site_of(state.directory.me).value_or(SIZE_MAX);
    for (const auto& step : state.plan.steps) {
      const auto& source = *step.source;
      if (step.kind == part_plan::action::receive) {
        state.receivers.emplace(integer_of(source, "exchange"), state.steps.size());
      }
      const auto position = text_of(source, "place") == centre ? SIZE_MAX : site;
      const auto name = source.outputs.empty() ? std::string() : source.outputs[0];
      const auto seed = messages::substream(settings_->seed, name, position);
      state.steps.push_back({.control = control_node::of(source, seed)});
    }
    for (const auto root : state.plan.roots) state.open_block(root);
  }

  std::unique_ptr<install_settings> settings_;
  std::unique_ptr<part_state> state_;
  program_file file_;
  slot_bindings bindings_;
  messages::content_hash identity_;
};

messages::result<part, install_error> install_places(messages::node_id me, const roster& peers,
                                                     std::string_view file,
                                                     const std::vector<std::string>* targets,
                                                     const install_settings& settings) {
  try {
    return part_installer(me, peers, settings).run(file, targets);
  } catch (const install_error& error) {
    return messages::failure{error};
  } catch (const program_error& error) {
    return messages::failure{
        install_error{install_fault_of(error.kind()), error.what(), error.what()}};
  } catch (const std::runtime_error& error) {  // from the evaluator's plan
    const auto text = messages::printable(error.what());
    return messages::failure{install_error{install_fault::malformed, text, text}};
  }
}

}  // namespace

std::string_view to_string(install_fault kind) {
  constexpr std::array names{"malformed",
                             "not_compiled",
                             "wrong_version",
                             "no_target",
                             "unknown_target",
                             "bad_roster",
                             "bad_bindings",
                             "conflicting_bindings",
                             "unknown_component",
                             "unknown_operator",
                             "missing_setting",
                             "mistyped_setting",
                             "failed_construction",
                             "not_approved",
                             "leak",
                             "policy",
                             "too_large"};
  return names.at(static_cast<std::size_t>(kind));
}

std::string program_file_hash(std::string_view file) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(file)));
  return hash.hex();
}

messages::result<part, install_error> install(messages::node_id me, const roster& peers,
                                              std::string_view file,
                                              const std::vector<std::string>& targets,
                                              const install_settings& settings) {
  return install_places(me, peers, file, &targets, settings);
}

messages::result<part, install_error> install(messages::node_id me, const roster& peers,
                                              std::string_view file,
                                              const install_settings& settings) {
  return install_places(me, peers, file, nullptr, settings);
}

}  // namespace starling::programs
