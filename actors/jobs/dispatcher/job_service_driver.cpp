#include "actors/jobs/dispatcher/job_service_driver.hpp"

#include <mutex>

#include <caf/send.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/jobs/dispatcher/dispatcher_actor.hpp"
#include "actors/jobs/dispatcher/job_views.hpp"
#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/store/worker_rows.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"

namespace starling::actors {

struct job_service::parts {
  explicit parts(const job_service_options& options);
  parts(const parts&) = delete;
  parts& operator=(const parts&) = delete;
  ~parts();

  void post(dispatcher_request request) const {
    caf::anon_send(dispatcher, to_dispatcher{std::move(request)});
  }
  /// Posts the request that `make` returns, or replies with the error that it throws.
  template <class T, class Make>
  void post_checked(const job_reply<T>& reply, Make make) const {
    try {
      post(make());
    } catch (const job_error& error) {
      reply(messages::failure{error});
    }
  }
  [[nodiscard]] dispatcher_figures figures() const {
    return wait_for<dispatcher_figures>([&](auto reply) { post(job_request::figures{reply}); });
  }
  void on_bans(const banned_peers& all);
  dispatcher_options options_for_dispatcher(const job_service_options& options);

  const std::shared_ptr<const messages::identity> identity;
  const std::string id;
  const std::shared_ptr<report_cache> reports = std::make_shared<report_cache>();

  mutable std::mutex mutex;  ///< Of the next two members, and of `dispatcher` while it is set.
  std::optional<job_error> problem;
  banned_peers bans;

  /// The dispatcher and its peer share one thread, so a message between them wakes nobody. All that
  /// was accepted is in the store. A process that went on without them would answer nobody, and
  /// keep other servers from taking over.
  actor_runtime actors{{.messages_per_turn = 256}, {"the job server", escalation::end_process}};
  dispatcher_handle dispatcher;
  peer_runtime runtime;
};

job_service::parts::parts(const job_service_options& options)
    : identity(
          std::make_shared<messages::identity>(options.seeds.signing, options.seeds.agreement)),
      id(messages::to_hex(identity->id().bytes())),
      runtime(actors.owner(), {.peer = dispatcher_peer_options(identity, {}),
                               .ban_file = options.directory / "bans",
                               .on_warning =
                                   [log = options.log](const std::string& text) {
                                     if (log) log("warning: " + text);
                                   },
                               .on_bans = [this](const banned_peers& all) { on_bans(all); }}) {
  auto spawned = spawn_dispatcher(actors.owner(), runtime.peer(), options_for_dispatcher(options));
  const std::scoped_lock lock(mutex);
  dispatcher = std::move(spawned);
  post(job_request::set_bans{bans});
}

job_service::parts::~parts() {
  // The dispatcher ends first: it must not take the closing of the links for the loss of workers.
  const auto ended = std::make_shared<std::promise<void>>();
  const auto has_ended = ended->get_future();
  dispatcher->attach_functor([ended] { ended->set_value(); });
  caf::anon_send_exit(dispatcher, caf::exit_reason::user_shutdown);
  has_ended.wait();
  runtime.stop();
}

dispatcher_options job_service::parts::options_for_dispatcher(const job_service_options& options) {
  return {.store = {.file = options.directory / "jobs.sqlite",
                    .content_bytes_max = options.store_bytes_max,
                    .keep = options.keep,
                    .unfetched_bytes_max = options.store_bytes_max / 2},
          .scheduler = {.expire_after = options.expire, .forget_after = options.keep},
          .entropy = fresh_entropy(),
          .log = options.log,
          .on_problem =
              [this](const std::optional<job_error>& latest) {
                const std::scoped_lock lock(mutex);
                problem = latest;
              },
          .reports = reports,
          .verifier_thread = true};
}

void job_service::parts::on_bans(const banned_peers& all) {
  const std::scoped_lock lock(mutex);
  bans = all;
  if (dispatcher) post(job_request::set_bans{all});
}

job_service::job_service(const job_service_options& options)
    : parts_(std::make_unique<parts>(options)) {}

job_service::~job_service() = default;

const std::string& job_service::id() const {
  return parts_->id;
}

void job_service::submit(job what, job_reply<std::string> reply) {
  parts_->post_checked(reply, [&] {
    complete(what);
    return job_request::submit{std::move(what), reply};
  });
}

void job_service::status(std::string id, messages::duration wait, job_reply<job_report> reply) {
  if (auto cached = parts_->reports->take(id)) return reply(*std::move(cached));
  parts_->post(job_request::status{std::move(id), wait, std::move(reply)});
}

void job_service::cancel(std::string id, job_reply<job_report> reply) {
  parts_->post(job_request::cancel{std::move(id), std::move(reply)});
}

void job_service::note_fetched(const job_report& report) {
  if (is_finished(report.status())) parts_->post(job_request::note_fetched{{report.job.number}});
}

std::string job_service::status_text(const job_report& report) const {
  return sealed_status_text(report, *parts_->identity);
}

json_value job_service::list(std::size_t count_max, const std::string& status) {
  const auto phase = job_phase_named(status);
  if (!phase && !status.empty()) {
    throw job_error(job_fault::invalid,
                    "status: one of awaiting_telemetry, partial, completed, failed and cancelled "
                    "is expected");
  }
  return jobs_json(wait_for<std::vector<job_summary>>([&](auto reply) {
    parts_->post(job_request::list{count_max, phase, reply});
  }));
}

void job_service::put_content(std::string bytes, job_reply<std::string> reply) {
  auto hash = sha256(bytes);
  parts_->post(job_request::put_content{std::move(hash), std::move(bytes), std::move(reply)});
}

void job_service::content(std::string hash, job_reply<std::string> reply) {
  parts_->post(job_request::read_content{std::move(hash), std::move(reply)});
}

void job_service::put_pointer(const json_value& document, job_reply<std::string> reply) {
  parts_->post_checked(reply, [&] {
    return job_request::put_pointer{verified_pointer(document), reply};
  });
}

void job_service::pointer(std::string name, job_reply<std::string> reply) {
  parts_->post(job_request::read_pointer{std::move(name), std::move(reply)});
}

json_value job_service::workers() {
  return workers_json(wait_for<std::vector<worker_view>>(
      [&](auto reply) { parts_->post(job_request::workers{reply}); }));
}

std::map<std::string, std::int64_t> job_service::counts() {
  auto figures = parts_->figures();
  figures.jobs["workers"] = static_cast<std::int64_t>(figures.scheduler.workers);
  figures.jobs["shards_open"] = static_cast<std::int64_t>(figures.scheduler.shards_open);
  return std::move(figures.jobs);
}

std::string job_service::metrics() {
  return metrics_text(parts_->figures());
}

std::optional<job_error> job_service::problem() const {
  const std::scoped_lock lock(parts_->mutex);
  return parts_->problem;
}

transports::channel_events job_service::accept(std::unique_ptr<transports::channel> channel,
                                               bool authorized) {
  link_terms terms;
  if (authorized) terms.role = job_worker_role;
  return parts_->runtime.accept(std::move(channel), std::move(terms));
}

caf::actor_system& job_service::system() {
  return parts_->actors.system();
}

peer_link_handle job_service::peer() const {
  return parts_->runtime.peer();
}

std::string job_service::worker_ticket(std::chrono::seconds valid_for) const {
  const auto now = std::chrono::ceil<std::chrono::seconds>(std::chrono::system_clock::now());
  const auto ticket = issue_ticket(
      *parts_->identity, {.role = job_worker_role, .expires = now + valid_for}, fresh_entropy());
  if (!ticket) throw job_error(job_fault::failed, ticket.error());
  return to_text(*ticket);
}

void job_service::ban(const std::string& peer_id, const std::string& reason) {
  parts_->runtime.ban(peer_id_from(peer_id), reason);
}

bool job_service::lift_ban(const std::string& peer_id) {
  const auto peer = peer_id_from(peer_id);
  try {
    return parts_->runtime.lift_ban(peer);
  } catch (const std::runtime_error&) {
    // Its message has the server's path.
    throw job_error(job_fault::failed, "the server cannot read or write its ban file");
  }
}

json_value job_service::bans() const {
  auto all = json_value::array();
  const std::scoped_lock lock(parts_->mutex);
  for (const auto& [peer, reason] : parts_->bans)
    all.push_back({{"id", messages::to_hex(peer.bytes())}, {"reason", reason}});
  return all;
}

}  // namespace starling::actors
