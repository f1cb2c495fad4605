// The job client for starling/jobs.py. Requests are made without the GIL, and each waits for a few
// seconds at most, so that Python can handle signals in between.

#include <array>
#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/jobs/format/job_json.hpp"
#include "deploy/jobs/job_client_driver.hpp"
#include "deploy/python/module_driver.hpp"
#include "deploy/server/api/web_client_driver.hpp"

namespace starling::python {

namespace {

constexpr const char* job_client_name = "starling.job_client";

std::string string_of_bytes(const object& bytes) {
  const auto content = bytes.as_bytes();
  return {reinterpret_cast<const char*>(content.data()), content.size()};
}

/// Calls `request` with the client in `arguments[0]`. A server that is down raises ConnectionError,
/// and a request that it finds invalid raises ValueError.
template <class Request>
auto with_job_client(const object& arguments, const Request& request) {
  auto& client = from_capsule<job_client>(arguments[0], job_client_name);
  try {
    const gil_release unlocked;
    return request(client);
  } catch (const std::runtime_error& error) {
    if (deploy::is_temporary(error)) {
      PyErr_SetString(PyExc_ConnectionError, error.what());
      throw python_error();
    }
    const auto* rejection = dynamic_cast<const transports::http_error*>(&error);
    if (rejection != nullptr && (rejection->status == 400 || rejection->status == 413))
      throw std::invalid_argument(error.what());
    throw;
  }
}

object state_tuple(const job_state& state) {
  return tuple_of(state.json, to_bytes(std::as_bytes(std::span(state.output))), state.error);
}

object jobs_connect(const object& arguments) {
  const job_server server{arguments[0].as_text(), arguments[1].as_text(), arguments[2].as_text()};
  try {
    return to_capsule(std::make_unique<job_client>(server), job_client_name);
  } catch (const std::runtime_error& error) {
    throw std::invalid_argument(error.what());
  }
}

object jobs_submit(const object& arguments) {
  job what;
  try {
    what = actors::job_from(actors::parse_object(arguments[1].as_text()));
  } catch (const actors::job_error& error) {
    throw std::invalid_argument(error.what());
  }
  what.wasm = string_of_bytes(arguments[2]);
  what.input = string_of_bytes(arguments[3]);
  return to_python(with_job_client(arguments, [&](job_client& to) { return to.submit(what); }));
}

object jobs_wait(const object& arguments) {
  const auto id = arguments[1].as_text();
  const std::chrono::milliseconds limit(arguments[2].as_count());
  return state_tuple(
      with_job_client(arguments, [&](job_client& to) { return to.wait(id, limit); }));
}

object jobs_cancel(const object& arguments) {
  const auto id = arguments[1].as_text();
  return state_tuple(with_job_client(arguments, [&](job_client& to) { return to.cancel(id); }));
}

object jobs_list(const object& arguments) {
  const auto status = arguments[1].as_text();
  const auto count = arguments[2].as_count();
  std::vector<object> rows;
  for (const auto& job :
       with_job_client(arguments, [&](job_client& to) { return to.list(status, count); })) {
    rows.push_back(
        tuple_of(job.id, job.status, job.kind, job.items, job.items_done, job.seconds, job.reason));
  }
  return to_python(rows);
}

object jobs_put(const object& arguments) {
  auto bytes = string_of_bytes(arguments[1]);
  return to_python(
      with_job_client(arguments, [&](job_client& to) { return to.put(std::move(bytes)); }));
}

object jobs_get(const object& arguments) {
  const auto name = arguments[1].as_text();
  const auto bytes = with_job_client(arguments, [&](job_client& to) { return to.get(name); });
  return to_bytes(std::as_bytes(std::span(bytes)));
}

}  // namespace

PyMethodDef* jobs_functions() {
  static std::array functions{
      function_entry<jobs_connect>("jobs_connect"), function_entry<jobs_submit>("jobs_submit"),
      function_entry<jobs_wait>("jobs_wait"),       function_entry<jobs_cancel>("jobs_cancel"),
      function_entry<jobs_list>("jobs_list"),       function_entry<jobs_put>("jobs_put"),
      function_entry<jobs_get>("jobs_get"),         PyMethodDef{}};
  return functions.data();
}

}  // namespace starling::python
