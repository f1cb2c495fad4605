#include "deploy/server/job_desk_driver.hpp"

#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/server/api/stamps_driver.hpp"

namespace starling::deploy {

namespace {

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
  with_queue([&](job_queue& queue) { return value = std::invoke(work, queue), true; });
  return value;
}

job_desk::job_desk(const std::filesystem::path& folder, const queue_limits& limits)
    : self_(identity_in(folder)),
      limits_(limits),
      file_(folder / "jobs.sqlite"),
      flusher_(folder / "jobs.sqlite") {
  with_queue([](job_queue& queue) { return queue.forgive_silence(), true; });
}

void job_desk::with_queue(const std::function<bool(job_queue&)>& work,
                          std::condition_variable* bell) {
  const auto done = [&] {
    bool enough = false;
    job_queue queue(file_, limits_, milliseconds_since_1970());
    file_.transaction([&] { enough = work(queue); });
    return enough || closed_;
  };
  std::unique_lock lock(mutex_);
  bell != nullptr ? bell->wait_for(lock, std::chrono::seconds(2), done) : done();
}

/// The bells also ring for what another gateway has done.
std::map<std::string, std::int64_t> job_desk::tend() {
  auto counts = from_queue([](job_queue& queue) { return queue.tend(), queue.counts(); });
  if (counts["shards_open"] > 0) new_work_.notify_all();
  new_answers_.notify_all();
  flusher_.flush();
  return counts;
}

void job_desk::close() {
  const std::scoped_lock lock(mutex_);
  closed_ = true;
  new_work_.notify_all();
  new_answers_.notify_all();
}

web_answer job_desk::submit(const web_request& asked) {
  auto what = job_from(asked);
  complete(what);
  const auto id = fresh_id();
  with_queue([&](job_queue& queue) { return queue.submit(id, what), true; });
  new_work_.notify_all();
  auto answer = json_answer({{"id", id}}, 202);
  answer.fields = "Location: /api/v1/jobs/" + id + "\r\n";
  return answer;
}

web_answer job_desk::sealed(web_json status) const {
  const int code = status["status"] == "awaiting_telemetry" ? 202
                   : status["status"] == "partial"          ? 206
                                                            : 200;
  if (code == 200)
    status["seal"] = signed_json("result", {{"hash", sha256(as_text(status))}}, self_);
  return json_answer(status, code);
}

work_session job_desk::greet(const web_request& asked, const web_json& document) {
  auto& visit = *asked.visit;
  const auto& statement = document.at("statement").get_ref<const std::string&>();
  constexpr std::size_t id_digits = 64;
  const bool known =
      visit.verified.size() == id_digits + statement.size() && visit.verified.ends_with(statement);
  const auto said = known ? parse_object(statement) : verified_json("telemetry", document);
  if (std::abs(said.at("time").get<double>() - static_cast<double>(milliseconds_since_1970())) >
      statement_milliseconds) {
    throw web_refusal(403, "expired",
                      "the clocks of worker and gateway differ by more than a minute");
  }
  work_session who{known ? visit.verified.substr(0, id_digits) : said.value("signer", ""),
                   said.at("session")};
  if (known) return who;
  with_queue([&](job_queue& queue) { return queue.report(who, said), true; });
  visit.verified = who.member + statement;
  // A proxy's connection says nothing of the worker's life.
  if (asked.field("connection") == "keep-alive" && !asked.fields.contains("x-forwarded-for") &&
      !asked.fields.contains("forwarded")) {
    visit.on_gone = [this, who] {
      with_queue([&](job_queue& queue) { return queue.lose(who), true; });
      new_work_.notify_all();
    };
  }
  return who;
}

web_answer job_desk::hear_worker(const web_request& asked) {
  const auto said = parse_object(asked.body);
  const auto who = greet(asked, said.at("telemetry"));
  if (said.contains("busy"))
    return json_answer({{"wanted", from_queue([&](job_queue& queue) {
                           return queue.is_wanted(who, said["busy"]);
                         })}});
  auto receipt = said.contains("receipt") ? verified_json("receipt", said["receipt"]) : web_json();
  const auto output = from_base64(said.value("output_base64", ""));
  std::optional<std::pair<web_json, std::string>> next;
  with_queue(
      [&](job_queue& queue) {
        if (!receipt.is_null()) {
          const bool counts = queue.answer(receipt, said["receipt"], output);
          ++(counts ? answers_counted_ : answers_unused_);
          if (counts && queue.has_finished(receipt["job"])) new_answers_.notify_all();
          receipt = nullptr;
        }
        next = queue.claim(who);
        return next.has_value();
      },
      &new_work_);
  if (!next) return json_answer(web_json::object());
  auto& [shard, input] = *next;
  shard["input_hash"] = sha256(input);
  shard["expires"] = milliseconds_since_1970() + statement_milliseconds;
  input_bytes_sent_ += input.size();
  return json_answer({{"shard", signed_json("shard", std::move(shard), self_)},
                      {"input_base64", to_base64(input)}});
}

std::vector<web_route> job_desk::routes() {
  using enum web_guard::access;
  using asked = const web_request&;
  using name = const std::string&;
  const auto status = [this](asked a, name id) {
    web_json found;
    if (a.query.starts_with("wait")) {
      const auto finished = [&](job_queue& queue) {
        if (queue.has_finished(id)) found = queue.status(id);
        return !found.is_null();
      };
      with_queue(finished, &new_answers_);
    }
    if (found.is_null()) found = from_queue([&](job_queue& queue) { return queue.status(id); });
    return sealed(std::move(found));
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
    with_queue([&](job_queue& queue) {
      return queue.store.put(hash, a.body, true, limits_.store_bytes), true;
    });
    return json_answer({{"hash", hash}}, 201);
  };
  const auto content = [this](asked, name hash) {
    return web_answer{200, from_queue([&](job_queue& queue) { return queue.store.read(hash); }),
                      "application/octet-stream"};
  };
  const auto point = [this](asked a, name) {
    return json_answer({{"name", from_queue([&](job_queue& queue) {
                           return queue.store.point(parse_object(a.body));
                         })}},
                       201);
  };
  const auto pointer = [this](asked, name which) {
    return web_answer{200,
                      from_queue([&](job_queue& queue) { return queue.store.pointer(which); })};
  };
  return {
      {"POST", "/api/v1/jobs", [this](asked a, name) { return submit(a); }, token,
       web_body_bytes_max},
      {"GET", "/api/v1/jobs", list},
      {"GET", "/api/v1/jobs/*", status},
      {"DELETE", "/api/v1/jobs/*", cancel},
      {"POST", "/api/v1/content", put, worker, web_body_bytes_max},
      {"GET", "/api/v1/content/*", content, worker},
      {"POST", "/api/v1/pointers", point},
      {"GET", "/api/v1/pointers/*", pointer},
      {"POST", "/api/v1/work", [this](asked a, name) { return hear_worker(a); }, worker, 6 << 20}};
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
  one("starling_workers", "Workers that are there and believed.",
      counts.extract("workers").mapped());
  one("starling_shards_open", "Shards that wait or run, and jobs that lack workers.",
      counts.extract("shards_open").mapped());
  one("starling_shard_input_bytes_total", "Of inputs sent to workers.", input_bytes_sent_);
  one("starling_shard_answers_total", "Answers that were taken.", answers_counted_);
  one("starling_shard_answers_unused_total", "Answers that were late or repeated.",
      answers_unused_);
  text += "# HELP starling_jobs Jobs that are not swept yet.\n# TYPE starling_jobs gauge\n";
  for (const auto& [status, count] : counts)
    text += "starling_jobs{status=\"" + status + "\"} " + std::to_string(count) + '\n';
  return text;
}

}  // namespace starling::deploy
