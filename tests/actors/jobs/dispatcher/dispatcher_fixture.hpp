#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/jobs/dispatcher/dispatcher.hpp"
#include "actors/jobs/dispatcher/job_views.hpp"
#include "actors/jobs/format/signed_document.hpp"
#include "tests/actors/jobs/store/store_fixture.hpp"

namespace starling::dispatcher_testing {

using namespace starling::actors;
using namespace starling::store_testing;

/// Workers have numbers from 1, which are also those of their sessions. The server has 0.
inline std::shared_ptr<const messages::identity> key_of(std::uint64_t number) {
  return identity_from(entropy_from_seed(number));
}

inline messages::shared_bytes shared(const std::string& text) {
  return messages::shared_bytes(std::as_bytes(std::span(text)));
}

inline messages::content_id id_of(const std::string& text) {
  return content_id_of(std::as_bytes(std::span(text)));
}

inline std::string sum_output(char sum) {
  return {sum, 0, 0, 0};
}

/// A job whose input is one item, and whose output may be anything.
inline job bytes_job(job what = {}) {
  what.wasm = "module";
  complete(what);
  return what;
}

inline json_value receipt_for(const messages::shard_assignment& shard, const std::string& output,
                              std::uint64_t signer,
                              const json_value& changes = json_value::object()) {
  json_value statement{
      {"job", shard.id.job},     {"shard", shard.id.shard},         {"first", shard.id.first},
      {"items", shard.id.items}, {"task_hash", sha256(shard.task)}, {"output_hash", sha256(output)},
      {"status", "ok"}};
  statement.update(changes);
  return signed_json("receipt", statement, *key_of(signer));
}

inline messages::job_shard_result result_for(const messages::shard_assignment& shard,
                                             const std::string& output, std::uint64_t signer,
                                             const json_value& changes = json_value::object()) {
  const auto receipt = receipt_for(shard, output, signer, changes);
  const bool is_inline = output.size() <= messages::job_inline_bytes_max;
  return {shard.id,
          receipt["statement"],
          key_of(signer)->signing().public_key(),
          *messages::octets_from_hex<messages::signature>(receipt["signature"].get<std::string>()),
          {output.size(), shared(is_inline ? output : ""), is_inline ? "" : sha256(output)}};
}

/// Holds a reply once it has come.
template <class T = std::monostate>
struct reply_slot {
  [[nodiscard]] job_reply<T> reply() const {
    return [into = result](job_result<T> given) {
      if (*into) throw std::logic_error("a second reply");
      into->emplace(std::move(given));
    };
  }
  /// "waiting", "ok" or the reason of the error.
  [[nodiscard]] std::string outcome() const {
    if (!*result) return "waiting";
    return **result ? "ok" : std::string(to_string((*result)->error().fault));
  }
  [[nodiscard]] const T& value() const { return result->value().value(); }

  std::shared_ptr<std::optional<job_result<T>>> result =
      std::make_shared<std::optional<job_result<T>>>();
};

/// A dispatcher with its scheduler and a file, on virtual time. The test plays the peer.
struct dispatcher_on_virtual_time {
  explicit dispatcher_on_virtual_time(dispatcher_options given = {}) : options(std::move(given)) {
    options.store.file = file;
    options.batch_interval = {};
    options.wall_clock = [](messages::time_point at) {
      return messages::wall_time(
          std::chrono::floor<std::chrono::microseconds>(at.time_since_epoch()));
    };
    options.on_problem = [this](const std::optional<job_error>& latest) { problem = latest; };
    restart();
  }

  /// As after a crash.
  void restart() {
    core.reset();
    commands.clear();
    problem.reset();
    core.emplace(options, now);
    flush();
  }
  void flush() {
    for (auto& command : core->flush(now)) commands.push_back(std::move(command));
  }
  void pass(messages::duration time) {
    for (const auto end = now + time; now < end; flush())
      now = std::clamp(core->next_deadline(), now + std::chrono::milliseconds(1), end);
  }
  void request(dispatcher_request one) {
    core->handle(std::move(one), now);
    flush();
  }
  /// Sends a request whose last member is its reply.
  template <class Request, class T = std::monostate, class... Members>
  reply_slot<T> ask(Members... members) {
    reply_slot<T> slot;
    request(Request{std::move(members)..., slot.reply()});
    return slot;
  }
  void event(const peer_event& one) {
    core->handle(one, now);
    flush();
  }

  std::string submit(const job& what = sum_job()) {
    return ask<job_request::submit, std::string>(what).value();
  }
  json_value status(const std::string& id) {
    const auto text =
        job_status_text(ask<job_request::status, job_report>(id, messages::duration{}).value());
    auto parsed = parse_object(text);
    if (as_text(parsed) != text) throw std::logic_error("the status is not canonical: " + text);
    return parsed;
  }
  dispatcher_figures figures() { return ask<job_request::figures, dispatcher_figures>().value(); }

  void receive(std::uint64_t worker, messages::worker_message message) {
    for (auto& payload : encode_job_message(std::move(message)))
      event(message_received{{worker}, key_of(worker)->id(), std::move(payload)});
  }
  void report(std::uint64_t worker, std::vector<messages::held_shard> held = {}) {
    receive(worker, messages::worker_status{"process", 0, 4, telemetry, std::move(held)});
  }
  void answer(std::uint64_t worker, messages::job_shard_result result) {
    receive(worker, messages::shard_results{{std::move(result)}});
  }

  /// Removes the commands of this kind that pass the filter, and returns them.
  template <class Command>
  std::vector<Command> take(const std::function<bool(const Command&)>& filter = {}) {
    std::vector<Command> taken;
    std::erase_if(commands, [&](const peer_command& command) {
      const auto* one = std::get_if<Command>(&command);
      if (one == nullptr || (filter && !filter(*one))) return false;
      taken.push_back(*one);
      return true;
    });
    return taken;
  }
  /// All that a worker has been sent since the last call, as one message.
  messages::dispatcher_message inbox(std::uint64_t worker) {
    messages::dispatcher_message all;
    for (const auto& sent :
         take<send_message>([&](const send_message& m) { return m.session.value == worker; })) {
      const auto one = *messages::decode_dispatcher_message(sent.payload);
      std::ranges::copy(one.assignments, std::back_inserter(all.assignments));
      std::ranges::copy(one.released, std::back_inserter(all.released));
      std::ranges::copy(one.results_wanted, std::back_inserter(all.results_wanted));
    }
    return all;
  }
  messages::shard_assignment shard_of(std::uint64_t worker) {
    return inbox(worker).assignments.at(0);
  }

  passing_folder folder;
  std::filesystem::path file = folder.path() / "jobs.sqlite";
  dispatcher_options options;
  messages::worker_telemetry telemetry{"worker", 0.0, 100.0, 0.0, {"trainings"}};
  messages::time_point now{std::chrono::hours(1)};
  std::optional<dispatcher> core;
  std::vector<peer_command> commands;
  std::optional<job_error> problem;
};

}  // namespace starling::dispatcher_testing
