#include "actors/network/host_data_driver.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/task/held_out_rule.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/core/task/pretrained_task.hpp"
#include "actors/core/task/rare_classes.hpp"
#include "actors/core/topology/edge_limit.hpp"
#include "actors/network/host/exchange_driver.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/wire/example_form.hpp"
#include "actors/network/membership/host_lists.hpp"
#include "actors/privacy/private_data.hpp"

#include "actors/network/host_profiles.hpp"
#include "aggregation/robust/claim_bounds.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/split.hpp"
#include "optimizers/core/data/table_reader.hpp"
#include "optimizers/datasets/columns/reader_comparison.hpp"
#include "optimizers/datasets/declared/declared_table.hpp"
#include "optimizers/datasets/schema/own_examples.hpp"
#include "optimizers/datasets/schema/own_table.hpp"
#include "optimizers/datasets/schema/schema_bytes.hpp"
#include "optimizers/datasets/schema/unit_check.hpp"
#include "optimizers/datasets/typed/site_tables.hpp"
#include "optimizers/datasets/typed/table_notice.hpp"

namespace starling::actors {

namespace {

using messages::failure;
using messages::result;

/// The hosts that the notices are of: the run may have begun under an earlier list.
std::vector<listed_host> authors_of(const messages::notices& said, const plan& run) {
  auto hosts = listed_hosts(run.options.hosts.list);
  const auto is_listed = [&](const messages::notice& one) {
    const auto key = std::bit_cast<messages::verification_key>(one.key);
    return one.host < hosts.size() &&
           messages::to_hex(messages::peer_id_of(key).value) == hosts[one.host].peer;
  };
  for (auto i = run.lists ? run.lists->all.size() : 0;
       i > 0 && !std::ranges::all_of(said.all, is_listed); --i)
    hosts = run.lists->all[i - 1].hosts;
  for (const auto& one : said.all) {  // a checkpoint may have outlived the lists
    if (one.host >= hosts.size())
      hosts.resize(one.host + 1, {.name = "of an earlier list", .peer = {}, .gateway = {}});
  }
  return hosts;
}

/// What each host has told, by its name.
result<std::vector<optimizers::member_schema>, std::string> read_notices(
    const messages::notices& said, const std::vector<listed_host>& hosts) {
  std::vector<optimizers::member_schema> out;
  for (const auto& one : said.all) {
    auto schema = optimizers::schema_from_msgpack(one.content);
    if (!schema) return failure{"host " + hosts[one.host].name + ": " + schema.error()};
    out.push_back({hosts[one.host].name, *std::move(schema)});
  }
  return out;
}

/// This host's own data: what it tells of them, and what they are once all have agreed.
struct own_data {
  optimizers::member_schema told;
  std::function<result<optimizers::data_split, optimizers::data_error>(optimizers::joint_schema)>
      fit;
  std::shared_ptr<optimizers::typed_site> typed{};  ///< Of a table that reader 3 may take.
};

result<own_data, optimizers::data_error> read_table(const host_options& here, dataset::csv options,
                                                    const std::filesystem::path& own,
                                                    const swarm_options& o,
                                                    const host_settings& settings) {
  options.smallest_cell = settings.smallest_cell;
  options.path = own.empty() ? data_of(here, options.path) : own;
  options.columns.insert(options.columns.end(), here.columns.begin(), here.columns.end());
  const auto seed = optimizers::split_seed(o.seed, options.path, o.split_by_file_name);
  auto table = optimizers::read_site(here.name, options, seed,
                                     {settings.shared_inputs, settings.shared_classes});
  if (!table) return failure{table.error()};
  own_data out;
  if (table->typed) out.typed = std::make_shared<optimizers::typed_site>(*std::move(table->typed));
  if (out.typed && settings.smallest_cell > 0)
    hide_excluded_columns(out.typed->told.table, options.group);
  if (!table->by_names) return out;
  out.told = table->by_names->told;
  out.fit = [held = std::make_shared<optimizers::own_table>(*std::move(table->by_names)),
             options](optimizers::joint_schema joint) {
    std::vector<optimizers::own_table> tables;
    tables.push_back(std::move(*held));
    auto examples = optimizers::fit_own_tables(std::move(tables), std::move(joint));
    if (examples) optimizers::complete_untyped(*examples, options);
    return examples;
  };
  return out;
}

result<own_data, optimizers::data_error> read_examples(const host_options& here,
                                                       const std::filesystem::path& own,
                                                       const swarm_options& o,
                                                       const host_settings& settings) {
  const auto path = own.empty() ? data_of(here, *optimizers::path_of(o.data)) : own;
  const auto seed = optimizers::split_seed(reading_seed(o), path, o.split_by_file_name);
  auto read = optimizers::read_own_examples(
      here.name, optimizers::at_path(data_options_of(o), path), seed, o.split_by_file_name,
      settings.smallest_cell, {settings.shared_inputs, settings.shared_classes});
  if (!read) return failure{read.error()};
  auto told = read->told;
  const auto held = std::make_shared<optimizers::own_examples>(*std::move(read));
  using fitted = result<optimizers::data_split, optimizers::data_error>;
  return own_data{std::move(told), [held](const optimizers::joint_schema& joint) -> fitted {
                    std::vector<optimizers::own_examples> all;
                    all.push_back(std::move(*held));
                    return optimizers::join_own_examples(std::move(all), joint);
                  }};
}

bool learns(const host_options& host) {
  return host.nodes > 0 && host.role != host_role::observer;
}

/// A host without nodes needs no table. If it has one, it evaluates on it.
bool lacks_table(const host_options& here, const std::filesystem::path& own,
                 const swarm_options& o) {
  const auto* table = std::get_if<dataset::csv>(&o.data);
  if (table == nullptr || here.nodes > 0 || !own.empty() || !here.data.empty()) return false;
  std::error_code unknown;
  return !std::filesystem::exists(data_of(here, table->path), unknown) && !unknown;
}

result<own_data, optimizers::data_error> no_table() {
  return own_data{{}, [](optimizers::joint_schema joint) {
                    return optimizers::fit_own_tables({}, std::move(joint));
                  }};
}

bool lies_of_columns(const plan& run) {
  for (std::uint32_t i = 0; i < run.options.nodes; ++i) {
    if (run.lives_here({i}) &&
        claims_falsely(run.options, {i}, false_claim::columns, run.options.adversaries.from_round))
      return true;
  }
  return false;
}

/// Changes only what the host of a simulated adversary says.
void falsify_columns(optimizers::table_schema& told) {
  for (float& mean : told.scaling.offset) mean *= falsely_claimed_value;
  if (told.summary && !told.summary->class_counts.empty())
    told.summary->class_counts.front() *= static_cast<std::uint64_t>(falsely_claimed_value);
}

/// What this host tells of its data. A guest goes by what the members have agreed on.
result<std::vector<std::uint8_t>, no_host_data> notice_of(own_data& mine, const plan& run) {
  const auto& here = run.options.hosts.list[run.home->here()];
  const bool counts = balances_classes(run.options), lies = lies_of_columns(run);
  if (auto& summary = mine.told.schema.summary; summary && !counts) summary->class_counts.clear();
  if (lies) falsify_columns(mine.told.schema);
  if (!learns(here) || here.is_seat()) return std::vector<std::uint8_t>();
  const auto* by_names = mine.fit ? &mine.told.schema : nullptr;
  if (!mine.typed) return optimizers::table_notice(by_names, nullptr);
  const auto profile = profile_to_tell(mine.typed->told.table, counts, lies);
  // The profile alone makes all hosts take reader 3.
  if (by_names != nullptr && names_identifiers(*by_names, profile)) by_names = nullptr;
  auto notice = optimizers::table_notice(by_names, &profile);
  if (notice.size() <= messages::notice_max) return notice;
  if (by_names != nullptr) return optimizers::table_notice(by_names, nullptr);
  return failure{
      no_host_data{"the profile of this table exceeds 1 MiB; leave columns out with data.columns"}};
}

/// With a defence, no site's class counts may outweigh the others'. Scales are medians anyway.
void bound_class_counts(std::vector<optimizers::member_schema>& members, const swarm_options& o) {
  const auto liars = doubted_claims(o);
  std::vector<std::vector<std::uint64_t>*> counts;
  std::vector<double> totals;
  for (auto& member : members) {
    auto& summary = member.schema.summary;
    if (!summary || summary->class_counts.empty()) return;
    counts.push_back(&summary->class_counts);
    totals.push_back(std::accumulate(
        counts.back()->begin(), counts.back()->end(), 0.0,
        [](double sum, std::uint64_t count) { return sum + static_cast<double>(count); }));
  }
  if (counts.empty()) return;
  const double limit = aggregation::weight_limit(totals, liars);
  for (std::size_t i = 0; i < counts.size(); ++i) {
    if (totals[i] <= limit) continue;
    for (auto& count : *counts[i])
      count = static_cast<std::uint64_t>(std::ceil(static_cast<double>(count) * limit / totals[i]));
  }
}

/// Whether the agreement has compared these very numbers with the others'. It has not for a guest,
/// or for a host that returns with other rows.
bool is_among_notices(const optimizers::member_schema& own,
                      const std::vector<optimizers::member_schema>& members) {
  const auto means = [](const optimizers::table_schema& schema) {
    return schema.summary ? schema.summary->means : schema.scaling.offset;
  };
  return std::ranges::any_of(members, [&](const auto& one) {
    return one.name == own.name && means(one.schema) == means(own.schema);
  });
}

/// Gives the other hosts their places, without examples, around this host's.
void add_other_hosts(optimizers::data_split& examples, const std::vector<host_options>& hosts,
                     const host_options& here) {
  if (examples.members.empty()) examples.members.push_back({here.name, 0, 0, 0});
  auto mine = std::exchange(examples.members, {}).front();
  for (const auto& host : hosts) {
    if (&host == &here) {
      mine.nodes = learns(host) ? host.nodes : 0;
      examples.members.push_back(mine);
    } else if (learns(host)) {
      examples.members.push_back({host.name, 0, 0, host.nodes});
    }
  }
}

/// No release reports a reader in a private run.
reader_version reader_of_host(const messages::notice& told) {
  if (const auto schema = optimizers::schema_from_msgpack(told.content);
      schema && schema->summary && schema->summary->reader != reader_version::unspecified)
    return schema->summary->reader;
  return reader_version::v2;
}

/// Rejects a table that another host would read differently. If this host's reader was chosen or
/// recorded, it adds a remark instead.
std::optional<no_host_data> compare_readers(const plan& run, const messages::notices& said,
                                            const std::filesystem::path& own,
                                            std::vector<std::string>& remarks) {
  const auto* common = std::get_if<dataset::csv>(&run.options.data);
  if (common == nullptr) return std::nullopt;
  const auto& hosts = run.options.hosts.list;
  const bool is_chosen = common->reader != reader_version::unspecified;
  if (authors_of(said, run) != listed_hosts(hosts)) return std::nullopt;
  for (const auto& told : said.all) {
    const auto theirs = reader_of_host(told);
    if (told.host == run.home->here() || theirs == or_latest(common->reader) ||
        (is_chosen && theirs == reader_version::unspecified))
      continue;
    auto table = *common;
    table.path = own.empty() ? data_of(hosts[run.home->here()], table.path) : own;
    const auto column = optimizers::reader_dependent_column(table);
    if (!column) break;
    auto text = optimizers::other_reader_error(hosts[told.host].name, theirs, *column);
    if (!is_chosen) return no_host_data{std::move(text), false, optimizers::unknown_reader_cause()};
    remarks.push_back(std::move(text));
    break;
  }
  return std::nullopt;
}

/// By readers 1 and 2, and for pictures and arrays.
result<optimizers::data_split, no_host_data> fit_by_names(const plan& run, own_data& mine,
                                                          bool has_data,
                                                          const messages::notices& said,
                                                          const std::filesystem::path& own) {
  auto members = read_notices(said, authors_of(said, run));
  if (!members) return failure{no_host_data{members.error()}};
  std::vector<std::string> remarks;
  if (auto wrong = compare_readers(run, said, own, remarks)) return failure{*wrong};
  bound_class_counts(*members, run.options);
  const auto* table = std::get_if<dataset::csv>(&run.options.data);
  auto joint =
      optimizers::agree(*members, table == nullptr ? dataset::scaling::none : table->scale);
  if (!joint) return failure{no_host_data{joint.error()}};
  joint->remarks.insert(joint->remarks.end(), remarks.begin(), remarks.end());
  if (has_data && !is_among_notices(mine.told, *members)) {
    for (auto& remark : optimizers::compare_units(mine.told, *members)) {
      joint->remarks.push_back(
          attributed(joint->causes, {run_cause::units_differ}, std::move(remark)));
    }
  }
  auto examples = mine.fit(*std::move(joint));
  if (!examples)
    return failure{no_host_data{to_string(examples.error()), false, examples.error().why}};
  return *std::move(examples);
}

/// In a private run there is nothing to negotiate: hosts only check that they declare the same.
result<host_data, no_host_data> compare_declared_data(const std::shared_ptr<const plan>& shared,
                                                      const host_settings& settings,
                                                      const std::filesystem::path& own,
                                                      const std::atomic<bool>& interrupt) {
  const auto& o = shared->options;
  const auto& hosts = o.hosts.list;
  const auto& here = hosts[shared->home->here()];
  const optimizers::member_table site{
      here.name, own.empty() ? data_of(here, *optimizers::path_of(o.data)) : own, 1, here.columns};
  auto examples = lacks_table(here, own, o)
                      ? optimizers::empty_declared_table(std::get<dataset::csv>(o.data),
                                                         {o.privacy.columns, o.privacy.classes})
                      : load_private_data(o, {&site, 1});
  if (!examples)
    return failure{no_host_data{to_string(examples.error()), false, examples.error().why}};
  const auto declared = public_schema_hash(*examples);
  auto said = exchange_notices(
      shared, settings, learns(here) && !here.is_seat() ? declared : std::vector<std::uint8_t>(),
      interrupt);
  if (!said) return failure{no_host_data{said.error(), true}};
  for (const auto& notice : (*said)->all) {
    if (notice.content.empty() || notice.content == declared) continue;
    return failure{no_host_data{"host " + authors_of(**said, *shared)[notice.host].name +
                                " has other inputs or classes, or does not train privately: all "
                                "need the same privacy.columns and privacy.classes"}};
  }
  add_other_hosts(*examples, hosts, here);
  return host_data{*std::move(examples), *std::move(said)};
}

}  // namespace

bool hosts_have_own_data(const swarm_options& o) {
  return !o.hosts.list.empty() && !tables_of_hosts(o).empty();
}

plan plan_without_data(const swarm_options& o) {
  plan out;
  out.options = o;
  auto graph = make_runnable_topology(o.topology, o.nodes, o.seed);
  if (!graph) throw invalid_swarm("topology", graph.error().why);
  out.graph = *std::move(graph);
  out.presence = std::make_shared<host_presence>(o.hosts.list.size());
  return out;
}

result<host_data, no_host_data> agree_on_data(std::shared_ptr<const plan> shared,
                                              const host_settings& settings,
                                              const std::filesystem::path& own,
                                              const std::atomic<bool>& interrupt) {
  const auto& o = shared->options;
  if (o.privacy.enabled()) return compare_declared_data(shared, settings, own, interrupt);
  const auto& hosts = o.hosts.list;
  const auto& here = hosts[shared->home->here()];
  const auto data = data_options_of(o);
  const auto* table = std::get_if<dataset::csv>(&data);
  const bool has_data = !lacks_table(here, own, o);
  auto mine_alone = !has_data          ? no_table()
                    : table == nullptr ? read_examples(here, own, o, settings)
                                       : read_table(here, *table, own, o, settings);
  if (!mine_alone)
    return failure{no_host_data{to_string(mine_alone.error()), false, mine_alone.error().why}};

  auto told = notice_of(*mine_alone, *shared);
  if (!told) return failure{told.error()};
  auto said = exchange_notices(shared, settings, *std::move(told), interrupt);
  if (!said) return failure{no_host_data{said.error(), true}};
  if (table != nullptr) {
    std::vector<std::string> authors;
    for (const auto& host : authors_of(**said, *shared)) authors.push_back(host.name);
    auto typed =
        typed_examples_of_host(**said, authors, mine_alone->typed.get(), has_data, *table, o.seed);
    if (!typed) return failure{no_host_data{typed.error().why, false, typed.error().cause}};
    if (*typed) {
      add_other_hosts(**typed, hosts, here);
      return host_data{**std::move(typed), *std::move(said)};
    }
  }
  auto examples = fit_by_names(*shared, *mine_alone, has_data, **said, own);
  if (!examples) return failure{examples.error()};
  add_other_hosts(*examples, hosts, here);
  return host_data{*std::move(examples), *std::move(said)};
}

result<host_data, no_host_data> agree_on_examples(const std::shared_ptr<const plan>& shared,
                                                  const host_settings& settings,
                                                  const optimizers::data_split& own,
                                                  const std::atomic<bool>& interrupt) {
  const auto& hosts = shared->options.hosts.list;
  const auto& here = hosts[shared->home->here()];
  const auto form = here.is_site() ? example_form(own, balances_classes(shared->options)) : "";
  auto said = exchange_notices(shared, settings, {form.begin(), form.end()}, interrupt);
  if (!said) return failure{no_host_data{said.error(), true}};
  const auto authors = authors_of(**said, *shared);
  std::vector<told_example_form> forms;
  for (const auto& one : (*said)->all)
    forms.push_back({authors[one.host].name, {one.content.begin(), one.content.end()}});
  auto examples = fit_to_forms(own, forms);
  if (!examples) return failure{no_host_data{examples.error()}};
  examples->members = {{here.name, own.train->size(), own.test ? own.test->size() : 0}};
  add_other_hosts(*examples, hosts, here);
  return host_data{*std::move(examples), *std::move(said)};
}

}  // namespace starling::actors
