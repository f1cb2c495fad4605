#include <algorithm>
#include <stdexcept>

#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/cli/programs/program_arguments.hpp"
#include "deploy/programs/table_findings.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"

namespace starling::deploy {

namespace {

/// Emits the mismatches that a site's policy lets leave: those of its header, and those that at
/// least its smallest cell of rows have.
void emit_findings(const std::vector<optimizers::mismatch>& found, std::size_t smallest_cell) {
  for (const auto& one : found) {
    if (one.rows == 0 || one.rows >= smallest_cell)
      emit_event({.what = run_event::kind::warning, .why = one.why, .text = one.text});
  }
}

}  // namespace

int check_tables(const program_arguments& a) {
  const auto variables = read_variables(a.program);
  if (!a.researcher.empty()) {
    if (a.data.size() != 1) throw std::invalid_argument("with --as, --data names one data set");
    return module_commands().check_sites({a.researcher, a.project, a.sites, a.tags}, a.data[0],
                                         optimizers::to_text(variables));
  }
  bool passes = true;
  for (const auto& site : sites_of_flags(a)) {
    const auto& table = *site.settings.table;
    const auto found = optimizers::check_table(table, variables, !a.header_only);
    if (!found) return refuse(optimizers::to_string(found.error()), found.error().why);
    emit_findings(*found, site.settings.policy.smallest_cell);
    const bool fits =
        std::ranges::all_of(*found, [](const auto& one) { return is_mere_note(one.why.cause); });
    auto text = messages::printable(site.name) + (fits ? ": fits\n" : ": DOES NOT FIT\n");
    for (const auto& one : *found) text += "  " + messages::printable(one.text) + '\n';
    for (const auto& remark : table.origin().remarks)
      text += "  " + messages::printable(remark) + '\n';
    const auto mapping = fits || a.header_only ? "" : proposed_mapping(table, variables, *found);
    if (!mapping.empty())
      text += "Check these entries, and add them to the mapping of this table:\n" + mapping;
    write_program_output("-", text);
    passes = passes && fits;
  }
  // For whoever reads the events, a mismatch is the result.
  emit_event({.what = run_event::kind::ended, .succeeded = true});
  return passes || emits_events() ? exit_success : exit_failed;
}

}  // namespace starling::deploy
