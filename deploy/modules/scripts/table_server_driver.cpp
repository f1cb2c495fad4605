#include "deploy/modules/scripts/table_server_driver.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/reports/run_result.hpp"
#include "actors/core/task/learning.hpp"
#include "deploy/config/swarm_file.hpp"
#include "messages/threads/thread_driver.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::deploy {

namespace {

/// A site keeps these settings out of the swarm file, which all hosts compare.
table_source source_at_site(const std::filesystem::path& file) {
  const auto text = optimizers::read_whole(file);
  if (!text) throw invalid_swarm("data", text.error());
  const auto given = nlohmann::json::parse(*text);
  const auto read =
      read_swarm_text(given.at("settings").dump(), file.string(), "/", {}, default_set::stored);
  if (!read) throw invalid_swarm(read.error().key, to_string(read.error()));
  return {std::get<dataset::csv>(read->options.data), given.at("columns")};
}

/// Its path is empty unless the settings name a table.
table_source source_of_process(const swarm_options& options, const run_wishes& wishes) {
  table_source source;
  if (options.defaults.set == default_set::current) source.options.reader = reader_version::v3;
  if (const auto* table = std::get_if<dataset::csv>(&options.data)) source.options = *table;
  if (!wishes.host) return source;
  for (const auto& host : options.hosts.list) {
    if (host.name != wishes.host->name) continue;
    auto& columns = source.options.columns;
    columns.insert(columns.end(), host.columns.begin(), host.columns.end());
    source.options.path = actors::data_of(host, source.options.path);
  }
  if (const char* file = std::getenv("_STARLING_TABLE")) source = source_at_site(file);
  source.options.smallest_cell = wishes.host->smallest_cell;
  return source;
}

/// A path is absolute, because a script may have changed its directory when it asks.
std::string listen_for_tables(actors::descriptor& listener) {
  const std::filesystem::path address = actors::listen_for_script(listener);
  return address.has_parent_path() ? canonical(address) : address;
}

bool is_own_user(const actors::descriptor& socket) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return ::getsockopt(socket.number(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
         peer.uid == ::geteuid();
}

}  // namespace

table_server::table_server(const swarm_options& options, const run_wishes& wishes,
                           std::vector<nlohmann::json>& places,
                           std::shared_ptr<actors::script_group> group)
    : wishes_(wishes), group_(std::move(group)) {
  const auto common = source_of_process(options, wishes);
  std::string address;
  for (auto& place : places) {
    auto source = common;
    if (place.at("data_path").is_string())
      source.options.path = place.at("data_path").get<std::string>();
    if (!source.allowed.empty()) place["data_path"] = nullptr;  // the sandbox hides the file
    if (source.options.path.empty() || place.at("has_node") != true) continue;
    if (sources_.empty()) address = listen_for_tables(listener_);
    if (sources_.empty() || sources_.back().options.path != source.options.path)
      sources_.push_back(std::move(source));
    place.update({{"table_socket", address}, {"table", sources_.size() - 1}});
  }
  if (sources_.empty()) return;
  const auto on_failure = [this](const std::exception_ptr& problem) {
    group_->fail({{run_cause::bad_data}, messages::text_of(problem)});
    return messages::after_failure::end;
  };
  thread_ = messages::start_thread(on_failure, [this] { serve(); });
}

table_server::~table_server() {
  is_stopping_ = true;
  if (listener_.open()) ::shutdown(listener_.number(), SHUT_RDWR);  // ends the wait at once
}

auto table_server::ignored_settings() const -> std::vector<ignored_setting> {
  const std::scoped_lock lock(mutex_);
  std::vector<ignored_setting> found;
  for (std::size_t i = 0; i < sources_.size(); ++i) {
    if (read_.contains(i)) continue;
    const auto& options = sources_[i].options;
    const auto add = [&](const char* key, const std::string& what) {
      found.push_back({.key = key,
                       .text = "the script has not called `table()` of its node, so it has read " +
                               options.path.string() + " without " + what});
    };
    if (is_mapped(options)) add("data.mapping", "its mapping and unit factors");
    if (!options.where.empty()) add("data.where", "data.where");
    if (!options.variables.empty()) add("data.variables", "data.variables");
    if (!options.derive.empty()) add("data.derive", "data.derive");
    if (std::ranges::any_of(options.columns, [](const auto& one) { return one.factor == 1; }))
      add("data.columns", "data.columns");
  }
  return found;
}

void table_server::serve() {
  while (await(listener_, POLLIN)) {
    const actors::descriptor script(
        ::accept4(listener_.number(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!script.open() || !is_own_user(script)) continue;
    try {
      answer(script);
    } catch (const std::exception& error) {  // before the script sees its connection end
      group_->fail({attribution_of(error, run_cause::bad_data), error.what()});
    }
  }
}

void table_server::answer(const actors::descriptor& script) {
  std::uint32_t table = 0;
  if (!await(script, POLLIN) || ::recv(script.number(), &table, sizeof table, 0) != sizeof table ||
      table >= sources_.size())
    return;
  for (std::string_view rest = bytes_of(table); !rest.empty() && await(script, POLLOUT);) {
    const auto sent = ::send(script.number(), rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN && errno != EINTR) return;
    if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
  }
}

bool table_server::await(const actors::descriptor& socket, short event) const {
  constexpr int pause_ms = 100;
  pollfd watched{socket.number(), event, 0};
  while (!is_stopping_ && ::poll(&watched, 1, pause_ms) <= 0) continue;
  return !is_stopping_ && (watched.revents & event) != 0;
}

const std::string& table_server::bytes_of(std::size_t table) {
  // Only this thread changes `read_`, so it looks without the lock.
  if (const auto known = read_.find(table); known != read_.end()) return known->second;
  auto read = read_script_table(sources_[table]);
  for (const auto& text : read.remarks) {
    wishes_.tell(run_news::kind::remark,
                 sources_[table].options.path.filename().string() + ": " + text,
                 attribution_in(read.causes, text));
  }
  const std::scoped_lock lock(mutex_);
  return read_[table] = std::move(read.bytes);
}

}  // namespace starling::deploy
