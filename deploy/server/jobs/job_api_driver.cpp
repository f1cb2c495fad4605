#include "deploy/server/jobs/job_api_driver.hpp"

#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "deploy/server/jobs/standby_driver.hpp"
#include "transports/channel/now_driver.hpp"
#include "transports/http/channel/routes_driver.hpp"

namespace starling::deploy {

namespace {

constexpr std::size_t jobs_on_page = 12;
constexpr transports::http_pool io_thread{.threads = 0};

messages::identity_seeds server_key_in(const std::filesystem::path& directory) {
  if (create_directories(directory)) permissions(directory, std::filesystem::perms::owner_all);
  const auto file = directory / "gateway.key";
  // Writing fails if another server has been quicker; then its key is read.
  const auto write_error = exists(file) ? "" : write_key_files(file, fresh_seeds(), false);
  auto seeds = read_key_file(file);
  if (!seeds) throw std::runtime_error(write_error.empty() ? seeds.error() : write_error);
  return *std::move(seeds);
}

std::string peer_id_text(const messages::identity_seeds& seeds) {
  return messages::to_hex(messages::identity(seeds.signing, seeds.agreement).id().bytes());
}

/// Whether one of the newest unfinished jobs waits for a worker with another key.
bool needs_another_worker(actors::job_service& service) {
  constexpr std::size_t jobs_examined = 100;
  using enum actors::job_wait_kind;
  for (const char* status : {"awaiting_telemetry", "partial"}) {
    for (const auto& one : service.list(jobs_examined, status)) {
      const auto code = one.value("reason_code", "");
      for (const auto kind : {too_few_workers, disagreement, shard_lost}) {
        if (code == to_string(kind)) return true;
      }
    }
  }
  return false;
}

}  // namespace

job_api::job_api(std::filesystem::path directory, service_factory start_service)
    : directory_(std::move(directory)),
      start_service_(std::move(start_service)),
      id_(peer_id_text(server_key_in(directory_))),
      lock_(directory_) {
  try_to_lead();
  // A leader opens its port only after it has noticed a standby.
  const auto deadline = transports::now() + takeover_time_max;
  while (service() == nullptr && !lock_.leader() && transports::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    try_to_lead();
  }
}

std::shared_ptr<const messages::identity> job_api::identity() const {
  const auto seeds = server_key_in(directory_);
  return std::make_shared<const messages::identity>(seeds.signing, seeds.agreement);
}

void job_api::try_to_lead() {
  if (!lock_.try_acquire()) return;
  try {
    service_ = start_service_(server_key_in(directory_));
  } catch (const std::exception&) {
    lock_.release();
    throw;
  }
  leading_ = service_.get();
}

void job_api::update() {
  if (service() == nullptr) try_to_lead();
  if (service() != nullptr && !leader_port_ && lock_.has_standby()) open_leader_port();
}

void job_api::open_leader_port() {
  const auto token = fresh_id();
  // Each standby limits the rate of its own clients.
  auto server = std::make_unique<web_server>(
      web_options{.address = "127.0.0.1:0", .token = token, .requests_per_second = 1'000'000});
  lock_.publish({server->url().substr(std::string_view("http://").size()), token});
  auto all = routes();
  const auto add = [&](const char* path, const std::function<std::string()>& text) {
    const auto respond = [this, text](const http_request& request, const std::string&) {
      return background_.run(request, [text] { return http_response{200, text(), "text/plain"}; });
    };
    all.push_back({.method = "GET", .path = path, .handler = respond, .pool = io_thread});
  };
  add("/overview", [this] { return as_text(overview()); });
  add("/counts", [this] { return as_text(counts()); });
  add("/metrics", [this] { return metrics(); });
  add("/readyz", [this] {
    check_ready();
    return "ok\n";
  });
  all.push_back({"GET", "/healthz", [](const auto&...) { return http_response{}; },
                 http_guard::access::anybody, 0, io_thread});
  server->serve(std::move(all));
  leader_port_ = std::move(server);
}

void job_api::stop() {
  background_.stop();
  leader_port_.reset();
}

std::vector<http_route> job_api::routes() {
  const auto accept = [this](std::unique_ptr<transports::channel> channel,
                             const transports::channel_origin& origin) {
    return service()->accept(std::move(channel),
                             origin.credential != transports::http_credential::none);
  };
  // A worker without a token is admitted or rejected by its ticket, in the handshake.
  auto all = transports::channel_routes(accept, {.access = http_guard::access::anybody});
  auto plain = client_routes();
  std::ranges::copy(admission_routes(), std::back_inserter(plain));
  for (const auto& route : plain) {
    const auto local = [this, route](const http_request& request, const std::string& rest) {
      return route.handler({request, rest, *service(), background_});
    };
    all.push_back({route.method, route.path, local, route.access, route.body_bytes_max, io_thread});
  }
  for (auto& route : all) route.handler = on_leader(std::move(route.handler));
  return all;
}

job_api::handler job_api::on_leader(handler local) {
  return [this, local = std::move(local)](const http_request& request, const std::string& rest) {
    if (service() != nullptr) return local(request, rest);
    return dispatch(local, request, rest, std::nullopt);
  };
}

/// `deadline` is set by the first attempt that fails.
http_response job_api::dispatch(const handler& local, const http_request& request,
                                const std::string& rest,
                                std::optional<messages::time_point> deadline) {
  if (service() != nullptr) return local(request, rest);
  if (deadline && transports::now() > *deadline) throw no_leader_error();
  return forward_to_leader(lock_, request, [this, &local, &request, rest, deadline] {
    return dispatch(local, request, rest, deadline.value_or(transports::now() + takeover_time_max));
  });
}

web_json job_api::overview() {
  if (service() == nullptr) return parse_object(fetch_from_leader(lock_, "/overview"));
  return {{"workers", service()->workers()},
          {"jobs", service()->list(jobs_on_page)},
          {"counts", service()->counts()}};
}

web_json job_api::counts() {
  if (service() == nullptr) return parse_object(fetch_from_leader(lock_, "/counts"));
  web_json all = service()->counts();
  all["needs_another_worker"] = needs_another_worker(*service());
  return all;
}

std::string job_api::metrics() {
  return service() == nullptr ? fetch_from_leader(lock_, "/metrics") : service()->metrics();
}

void job_api::check_ready() {
  if (service() == nullptr) {
    fetch_from_leader(lock_, "/readyz");
  } else if (const auto problem = service()->problem()) {
    throw http_error(503, std::string(to_string(problem->fault)), problem->what());
  }
}

}  // namespace starling::deploy
