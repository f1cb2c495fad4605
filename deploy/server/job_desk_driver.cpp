#include "deploy/server/job_desk_driver.hpp"

#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

namespace {

constexpr auto long_poll_time = std::chrono::seconds(2);

messages::identity identity_in(const std::filesystem::path& folder) {
  if (create_directories(folder)) permissions(folder, std::filesystem::perms::owner_all);
  const auto file = folder / "gateway.key";
  // Another gateway may be quicker.
  const auto unwritten = exists(file) ? "" : write_key_files(file, fresh_seeds(), false);
  const auto seeds = read_key_file(file);
  if (!seeds) throw std::runtime_error(unwritten.empty() ? seeds.error() : unwritten);
  return {seeds->signing, seeds->agreement};
}

}  // namespace

template <class Work>
auto job_desk::from_queue(Work work) {
  std::invoke_result_t<Work, job_queue&> value{};
  with_queue([&](job_queue& queue) { value = std::invoke(work, queue); });
  return value;
}

job_desk::job_desk(const std::filesystem::path& folder, const queue_limits& limits)
    : self_(identity_in(folder)),
      limits_(limits),
      file_(folder / "jobs.sqlite"),
      flusher_(folder / "jobs.sqlite") {
  with_queue(&job_queue::forgive_silence);
}

void job_desk::with_queue(const std::function<void(job_queue&)>& work) {
  const std::scoped_lock lock(mutex_);
  job_queue queue(file_, limits_, milliseconds_since_1970());
  file_.transaction([&] { work(queue); });
}

void job_desk::wake_all(waiters& list) {
  for (const auto& waiter : std::exchange(list, {})) waiter.second();
}

/// Waiting requests are also woken for what another server of the same queue may have done.
std::map<std::string, std::int64_t> job_desk::tend() {
  std::map<std::string, std::int64_t> counts;
  with_queue([&](job_queue& queue) {
    queue.tend();
    counts = queue.counts();
    if (counts["shards_open"] > 0) wake_all(new_work_);
    wake_all(new_answers_);
  });
  flusher_.flush();
  return counts;
}

http_response job_desk::submit(const http_request& asked) {
  auto what = posted_job(asked);
  complete(what);
  const auto id = fresh_id();
  with_queue([&](job_queue& queue) {
    queue.submit(id, what);
    wake_all(new_work_);
  });
  auto answer = json_answer({{"id", id}}, 202);
  answer.fields = "Location: /api/v1/jobs/" + id + "\r\n";
  return answer;
}

http_response job_desk::sealed(web_json status) const {
  const int code = status["status"] == "awaiting_telemetry" ? 202
                   : status["status"] == "partial"          ? 206
                                                            : 200;
  if (code == 200)
    status["seal"] = signed_json("result", {{"hash", sha256(as_text(status))}}, self_);
  return json_answer(status, code);
}

http_response job_desk::job_status(const http_request& request, const std::string& id,
                                   messages::time_point deadline) {
  web_json status;
  with_queue([&](job_queue& queue) {
    new_answers_.erase(request.session);
    if (transports::now() >= deadline || queue.has_finished(id)) {
      status = queue.status(id);
    } else {
      new_answers_[request.session] = request.session->wake;
    }
  });
  if (!status.is_null()) return sealed(std::move(status));
  return {.deferred = [=, this, &request] { return job_status(request, id, deadline); },
          .deferred_for = deadline - transports::now()};
}

work_session job_desk::greet(const http_request& asked, const web_json& document) {
  auto& visit = *asked.session;
  const auto& statement = document.at("statement").get_ref<const std::string&>();
  constexpr std::size_t id_digits = 64;
  const bool known =
      visit.verified.size() == id_digits + statement.size() && visit.verified.ends_with(statement);
  const auto said = known ? parse_object(statement) : verified_json("telemetry", document);
  if (std::abs(said.at("time").get<double>() - static_cast<double>(milliseconds_since_1970())) >
      statement_milliseconds) {
    throw http_error(403, "expired",
                     "the clocks of worker and gateway differ by more than a minute");
  }
  work_session who{known ? visit.verified.substr(0, id_digits) : said.value("signer", ""),
                   said.at("session")};
  if (known) return who;
  with_queue([&](job_queue& queue) { queue.report(who, said); });
  visit.verified = who.member + statement;
  // A proxy's connection says nothing of the worker's life.
  if (asked.keep_alive && !asked.fields.contains("x-forwarded-for") &&
      !asked.fields.contains("forwarded")) {
    visit.on_close = [this, who] {
      with_queue([&](job_queue& queue) {
        queue.lose(who);
        wake_all(new_work_);
      });
    };
  }
  return who;
}

http_response job_desk::hear_worker(const http_request& asked) {
  const auto said = parse_object(asked.body);
  const auto who = greet(asked, said.at("telemetry"));
  if (said.contains("busy"))
    return json_answer({{"wanted", from_queue([&](job_queue& queue) {
                           return queue.is_wanted(who, said["busy"]);
                         })}});
  const auto receipt =
      said.contains("receipt") ? verified_json("receipt", said["receipt"]) : web_json();
  const auto output = from_base64(said.value("output_base64", ""));
  const auto take_answer = [&](job_queue& queue) {
    if (receipt.is_null()) return;
    const bool counts = queue.answer(receipt, said["receipt"], output);
    ++(counts ? answers_counted_ : answers_unused_);
    if (counts && queue.has_finished(receipt.at("job"))) wake_all(new_answers_);
  };
  return next_shard(asked, who, transports::now() + long_poll_time, take_answer);
}

http_response job_desk::next_shard(const http_request& request, const work_session& worker,
                                   messages::time_point deadline,
                                   const std::function<void(job_queue&)>& before_claim) {
  std::optional<std::pair<web_json, std::string>> next;
  const bool may_wait = transports::now() < deadline;
  with_queue([&](job_queue& queue) {
    new_work_.erase(request.session);
    if (before_claim) before_claim(queue);
    next = queue.claim(worker);
    if (!next && may_wait) new_work_[request.session] = request.session->wake;
  });
  if (!next && !may_wait) return json_answer(web_json::object());
  if (!next) {
    return {.deferred = [=, this, &request] { return next_shard(request, worker, deadline); },
            .deferred_for = deadline - transports::now()};
  }
  auto& [shard, input] = *next;
  shard["input_hash"] = sha256(input);
  shard["expires"] = milliseconds_since_1970() + statement_milliseconds;
  input_bytes_sent_ += input.size();
  return json_answer({{"shard", signed_json("shard", std::move(shard), self_)},
                      {"input_base64", to_base64(input)}});
}

std::vector<http_route> job_desk::routes() {
  using enum http_guard::access;
  using asked = const http_request&;
  using name = const std::string&;
  const auto status = [this](asked a, name id) {
    const auto wait = a.query.starts_with("wait") ? long_poll_time : messages::duration{};
    return job_status(a, id, transports::now() + wait);
  };
  const auto cancel = [this](asked, name id) {
    return sealed(from_queue([&](job_queue& queue) { return queue.cancel(id); }));
  };
  const auto list = [this](asked, name) {
    return json_answer(
        {{"jobs", from_queue([](job_queue& queue) { return queue.latest_jobs(1000); })}});
  };
  const auto put = [this](asked a, name) {
    const auto hash = sha256(a.body);
    with_queue([&](job_queue& queue) { queue.store.put(hash, a.body, true, limits_.store_bytes); });
    return json_answer({{"hash", hash}}, 201);
  };
  const auto content = [this](asked, name hash) {
    return http_response{200, from_queue([&](job_queue& queue) { return queue.store.read(hash); }),
                         "application/octet-stream"};
  };
  const auto point = [this](asked a, name) {
    return json_answer({{"name", from_queue([&](job_queue& queue) {
                           return queue.store.point(parse_object(a.body));
                         })}},
                       201);
  };
  const auto pointer = [this](asked, name which) {
    return http_response{200,
                         from_queue([&](job_queue& queue) { return queue.store.pointer(which); })};
  };
  std::vector<http_route> all{
      {"POST", "/api/v1/jobs", [this](asked a, name) { return submit(a); }, token,
       http_body_bytes_max},
      {"GET", "/api/v1/jobs", list},
      {"GET", "/api/v1/jobs/*", status},
      {"DELETE", "/api/v1/jobs/*", cancel},
      {"POST", "/api/v1/content", put, worker, http_body_bytes_max},
      {"GET", "/api/v1/content/*", content, worker},
      {"POST", "/api/v1/pointers", point},
      {"GET", "/api/v1/pointers/*", pointer},
      {"POST", "/api/v1/work", [this](asked a, name) { return hear_worker(a); }, worker, 6 << 20}};
  for (auto& route : all) route.pool = {"queue", 4};
  return all;
}

web_json job_desk::overview() {
  return from_queue([](job_queue& queue) {
    return web_json{
        {"workers", queue.members()}, {"jobs", queue.latest_jobs(12)}, {"counts", queue.counts()}};
  });
}

std::string job_desk::metrics() {
  std::string text;
  const auto one = [&](const std::string& name, const char* help, std::uint64_t value) {
    text += "# HELP " + name + ' ' + help + "\n# TYPE " + name +
            (name.ends_with("_total") ? " counter\n" : " gauge\n") + name + ' ' +
            std::to_string(value) + '\n';
  };
  auto counts = from_queue(&job_queue::counts);
  one("starling_workers", "Connected workers that are trusted.",
      counts.extract("workers").mapped());
  one("starling_shards_open", "Shards that are queued or running, plus jobs waiting for workers.",
      counts.extract("shards_open").mapped());
  one("starling_shard_input_bytes_total", "Input bytes sent to workers.", input_bytes_sent_);
  one("starling_shard_answers_total", "Shard results accepted.", answers_counted_);
  one("starling_shard_answers_unused_total", "Shard results that were late or duplicate.",
      answers_unused_);
  text += "# HELP starling_jobs Stored jobs, by status.\n# TYPE starling_jobs gauge\n";
  for (const auto& [status, count] : counts)
    text += "starling_jobs{status=\"" + status + "\"} " + std::to_string(count) + '\n';
  return text;
}

}  // namespace starling::deploy
