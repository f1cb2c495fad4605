#include "actors/privacy/default_ledger_driver.hpp"

#include <algorithm>
#include <bit>
#include <span>
#include <system_error>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/task/learning.hpp"
#include "actors/privacy/ledger/ledger_file_driver.hpp"
#include "actors/privacy/ledger/shared_ledger_driver.hpp"
#include "actors/privacy/run_series_driver.hpp"
#include "actors/system/user_state_driver.hpp"
#include "messages/types/content_hash.hpp"
#include "messages/types/octets.hpp"
#include "messages/types/text_bytes.hpp"
#include "optimizers/core/data/load.hpp"
#include "optimizers/core/data/member_paths.hpp"

namespace starling::actors {

namespace {

void append_numbers(std::span<const float> numbers, std::string& row) {
  row.append(reinterpret_cast<const char*>(numbers.data()), numbers.size_bytes());
}

/// `path` may be a folder of the sites' tables, or have a mark that stands for each site.
data_identity identity_of_path(const swarm_options& options, const std::filesystem::path& path) {
  std::error_code unknown;
  if (is_other(status(path, unknown))) return identity_of_swarm(options);  // a pipe
  data_identity data{.path = path};
  if (std::holds_alternative<dataset::csv>(options.data)) {
    for (const auto& table : optimizers::member_tables(path, options.nodes))
      data.files.push_back(table.path);
  }
  if (data.files.empty()) data.files = {path};
  return data;
}

std::optional<data_identity> identity_of_files(const swarm_options& options,
                                               const host_options* here) {
  const auto* path = optimizers::path_of(options.data);
  if (const auto* arrays = std::get_if<dataset::npy>(&options.data)) path = &arrays->inputs;
  if (path == nullptr || (path->empty() && options.hosts.list.empty())) return std::nullopt;
  if (here != nullptr) {
    const auto own = data_of(*here, *path);
    return own.empty() ? std::nullopt : std::optional(identity_of_path(options, own));
  }
  data_identity all{.path = *path};
  for (const auto& host : options.hosts.list) {
    const auto own = data_of(host, *path);
    if (host.nodes > 0 && own != *path) all.files.push_back(own);
  }
  if (all.files.empty())
    return path->empty() ? std::nullopt : std::optional(identity_of_path(options, *path));
  if (all.path.empty()) all.path = all.files.front();
  return all;
}

/// Starling does not see the rows that the user's code reads.
data_identity identity_for_code(const swarm_options& options, const host_options* here) {
  if (here != nullptr && !here->data.empty()) return identity_of_path(options, here->data);
  const auto& script = options.script;
  if (!script.data.empty()) {
    data_identity all{.files = script.data};
    for (auto& file : all.files) {
      if (here != nullptr) file = optimizers::table_of_host(file, here->name);
    }
    all.path = all.files.front();
    return all;
  }
  if (auto files = identity_of_files(options, here)) return *std::move(files);
  return script.file.empty() ? identity_of_swarm(options) : data_identity{.path = script.file};
}

/// Hashes what decides which rows a host gets. A row's node follows from its scaled values.
std::string division_of(const swarm_options& options) {
  messages::content_hash hash;
  const auto add_text = [&hash](const std::string& text) {
    hash.add(text.size());
    hash.add(messages::bytes_of(text));
  };
  const auto add_number = [&hash](double value) { hash.add(std::bit_cast<std::uint64_t>(value)); };
  hash.add(options.seed);
  hash.add(options.partition.index());
  if (const auto* skew = std::get_if<partition::dirichlet>(&options.partition))
    add_number(skew->alpha);
  if (const auto* skew = std::get_if<partition::quantity_skew>(&options.partition))
    add_number(skew->alpha);
  for (const auto& host : options.hosts.list) {
    add_text(host.name);
    hash.add(host.nodes);
    hash.add(static_cast<std::uint64_t>(host.role));
  }
  for (const auto& name : options.privacy.classes) add_text(name);
  for (const auto& column : options.privacy.columns) {
    add_text(column.name);
    for (const auto& word : column.words) add_text(word);
    for (const double value : {column.mean, column.deviation, column.fill.value_or(column.mean)})
      add_number(value);
  }
  return hash.hex();
}

/// A table that is not divided keeps its steps when another host of the swarm gets it.
std::optional<ledger_share> ledger_share_of(const swarm_options& options, const ledger_host& host,
                                            const std::filesystem::path& ledger) {
  if (host.name.empty()) return std::nullopt;
  ledger_share share{division_of(options),
                     {"host " + messages::to_hex(messages::bytes_of(host.name))}};
  const auto here = std::ranges::find(options.hosts.list, host.name, &host_options::name);
  const auto* named = optimizers::path_of(options.data);
  const auto common = named != nullptr ? *named : std::filesystem::path();
  if (!host.data.empty() || (here != options.hosts.list.end() && data_of(*here, common) != common))
    share.names.push_back("table " + ledger.filename().string());
  return share;
}

/// For a host without a key file, whose marks and notes cannot be those of the shared ledger.
std::filesystem::path ledger_of_host(std::string name, const std::filesystem::path& of_data) {
  std::ranges::replace(name, '/', '_');
  return of_data.parent_path() / ("host-" + name) / of_data.filename();
}

}  // namespace

data_identity identity_of_swarm(const swarm_options& options) {
  auto name = options.name;
  std::ranges::replace(name, '/', '_');
  return {.path = "swarm " + name};
}

void visit_examples(const optimizers::dataset& examples, const row_visitor& visit) {
  // Sizes have not been checked yet.
  if (examples.inputs.size() < examples.size() * examples.features) return;
  std::string row;
  for (std::size_t i = 0; i < examples.size(); ++i, row.clear()) {
    append_numbers(examples.input(i), row);
    append_numbers(std::span(examples.targets).subspan(i, 1), row);
    visit(row);
  }
}

std::optional<data_identity> identity_of_data(const swarm_options& options, const plug_ins& own,
                                              const ledger_host& host) {
  const auto listed = std::ranges::find(options.hosts.list, host.name, &host_options::name);
  const auto* here = listed == options.hosts.list.end() ? nullptr : &*listed;
  if (here != nullptr && here->nodes == 0) return std::nullopt;
  if (!host.data.empty()) return identity_of_path(options, host.data);
  if (own.strategies || options.script.enabled() ||
      std::holds_alternative<strategy::process>(options.strategy))
    return identity_for_code(options, here);
  if (own.data) {
    return data_identity{.visit_rows = [&split = *own.data](const row_visitor& visit) {
      for (const auto& part : {split.train, split.validation, split.test}) {
        if (part) visit_examples(*part, visit);
      }
    }};
  }
  return identity_of_files(options, here);
}

messages::result<found_ledger, std::string> find_user_ledger(const swarm_options& options,
                                                             const data_identity& data) {
  const auto state = user_state_folder();
  if (state.empty())
    return messages::failure{std::string("neither XDG_STATE_HOME nor HOME names a folder")};
  const auto folder = state / "ledgers";
  std::error_code reported_below;
  if (create_directories(folder, reported_below))
    permissions(folder, std::filesystem::perms::owner_all, reported_below);
  return find_data_ledger(folder, data,
                          options.privacy.protects_members() ? optimizers::ledger_unit::member
                                                             : optimizers::ledger_unit::example);
}

messages::result<opened_ledger, std::string> open_default_ledger(
    const swarm_options& options, const default_ledger_request& request) {
  auto own = request.own;
  if (!request.data || options.privacy.danger_seeded_noise)
    return opened_ledger{open_ledger_store(own)};
  auto found = find_user_ledger(options, *request.data);
  if (!found && own.empty()) {
    return messages::failure{"a private run needs a ledger, and the default cannot be written (" +
                             found.error() + "); name a file here, or set XDG_STATE_HOME"};
  }
  if (!found) {
    return opened_ledger{open_ledger_store(own),
                         "only " + own.string() + " records the privacy spent: " + found.error()};
  }
  std::error_code unknown;
  if (own.empty() || (!request.always_keeps_own && !exists(own, unknown))) {
    if (request.host.name.empty()) {
      return opened_ledger{open_series_store(found->path, series_folder_of_process()),
                           std::move(found->remark)};
    }
    own = ledger_of_host(request.host.name, found->path);
  }
  shared_ledger of_data(found->path, ledger_share_of(options, request.host, found->path));
  // A ledger that was lost is restored at once. The first charge reports any error.
  if (!exists(own, unknown)) {
    if (const auto known = of_data.read(); known && !known->entries.empty())
      std::ignore = ledger_file(own).take_over(*known);
  }
  return opened_ledger{open_mirrored_store(own, std::move(of_data)), std::move(found->remark)};
}

}  // namespace starling::actors
