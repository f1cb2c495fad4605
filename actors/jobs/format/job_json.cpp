#include "actors/jobs/format/job_json.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "messages/protocols/job_messages.hpp"
#include "messages/text/listed.hpp"

namespace starling::actors {

namespace {

void job_needs(bool fine, const std::string& sentence) {
  if (!fine) throw job_error(job_fault::invalid, sentence);
}

void each_field(auto& j, auto visit) {
  visit("wasm_hash", j.wasm_hash);
  visit("entry", j.entry);
  visit("task", j.task);
  visit("command", j.command);
  visit("files", j.files);
  visit("input_hash", j.input_hash);
  visit("sums", j.sums);
  visit("record_bytes", j.record_bytes);
  visit("instructions", j.instructions);
  visit("memory_mb", j.memory_mb);
  visit("seconds", j.seconds);
  visit("redundancy", j.redundancy);
  visit("needs", j.needs);
  visit("keep", j.keep);
}

std::vector<std::int32_t> items_in(json_value& dataset) {
  job_needs(dataset.is_array(), "dataset: an array of whole numbers is expected");
  std::vector<std::int32_t> items;
  items.reserve(dataset.size());
  for (const auto& one : dataset.get_ref<const json_value::array_t&>()) {
    const double x = one.is_number() ? one.get<double>() : 0.5;
    if (x < INT32_MIN || x > INT32_MAX || x != static_cast<std::int32_t>(x))
      job_needs(false, "dataset[" + std::to_string(items.size()) + "] is not a 32-bit integer");
    items.push_back(static_cast<std::int32_t>(x));
  }
  dataset.clear();  // many times as quick as its destructor
  return items;
}

}  // namespace

const std::vector<std::string>& job_keys() {
  static const auto keys = [] {
    std::vector<std::string> names{"dataset", "wasm_base64", "input_base64"};
    const job any;
    each_field(any, [&](const char* name, const auto&) { names.emplace_back(name); });
    return names;
  }();
  return keys;
}

json_value described(const job& what) {
  json_value object;
  each_field(what, [&]<class T>(const char* name, const T& value) {
    if (value != T()) object[name] = value;
  });
  return object;
}

job job_from(json_value object) {
  job made;
  const auto read = [&]<class T>(const char* name, T& into) {
    if (!object.contains(name)) return;
    try {
      if constexpr (std::is_same_v<T, std::uint64_t>) {
        const auto x = object[name].get<double>();
        job_needs(x >= 0 && x <= 1e18 && x == std::floor(x),
                  std::string(name) + ": a whole number up to 1e18 is expected");
      }
      object[name].get_to(into);
    } catch (const json_value::exception& e) {
      job_needs(false, std::string(name) + ':' + std::strchr(e.what(), ' '));
    }
  };
  read("wasm_base64", made.wasm);
  read("input_base64", made.input);
  each_field(made, read);
  for (const auto& [name, value] : object.items()) {
    if (std::ranges::count(job_keys(), name) > 0) continue;
    job_needs(false, name.substr(0, 64) +
                         ": unknown key (accepted: " + messages::listed(job_keys()) + ')');
  }
  made.wasm = from_base64(made.wasm);
  made.input = from_base64(made.input);
  job_needs(made.input.empty() || !object.contains("dataset"),
            "a job has dataset or input_base64, not both");
  if (object.contains("dataset")) made.dataset(items_in(object["dataset"]));
  return made;
}

void complete(job& what) {
  job_needs(
      !what.wasm.empty() + !what.wasm_hash.empty() + !what.task.empty() + !what.command.empty() ==
          1,
      "a job has one of wasm (wasm_base64), wasm_hash, task and command");
  job_needs(what.input.empty() || what.input_hash.empty(),
            "a job has an input or its hash, not both");
  if (what.seconds == 0) what.seconds = what.command.empty() ? 60 : 86'400;
  job_needs(what.seconds <= 2'592'000, "seconds: at most 2592000, which is 30 days");
  job_needs(what.instructions > 0, "instructions: 1 or more");
  job_needs(what.memory_mb >= 1 && what.memory_mb <= 2048, "memory_mb: 1 … 2048");
  job_needs(what.redundancy >= 1 && what.redundancy <= 9, "redundancy: 1 … 9");
  job_needs(as_text(described(what)).size() <= job_description_bytes_max,
            "its names and strings exceed 64 KiB");
  for (const auto& file : what.files)
    job_needs(is_inner_path(file.first),
              "files: '" + file.first + "' is not a path inside a folder");
  if (!what.command.empty()) {
    const auto& verb = what.command[0];
    job_needs(verb == "run" || verb == "sweep" || verb == "evaluate",
              "command: it begins with run, sweep or evaluate");
    job_needs(
        what.redundancy == 1 && !what.sums && what.record_bytes == 0 && what.input.empty(),
        "a command takes no input, data set, record size or redundancy; send its data as files");
    what.needs.emplace_back("trainings");
  }
  if (!what.task.empty()) what.needs.push_back("task:" + what.task);
  if (!what.wasm.empty()) what.wasm_hash = sha256(what.wasm);
  if (what.input_hash.empty()) what.input_hash = sha256(what.input);
}

std::uint64_t item_bytes(const job& what, std::uint64_t size) {
  const auto each = what.sums ? 4 : what.record_bytes;
  if (size > messages::job_input_bytes_max)
    throw job_error(job_fault::too_large, "the input exceeds 32 MiB");
  job_needs(each == 0 || size % each == 0, "an input of " + std::to_string(size) +
                                               " bytes cannot be split into records of " +
                                               std::to_string(each));
  return each;
}

bool is_inner_path(const std::string& name) {
  const auto framed = '/' + name + '/';
  return framed.find("//") == std::string::npos && framed.find("/../") == std::string::npos &&
         name.find('\0') == std::string::npos;
}

std::int64_t sum_in(const std::string& output) {
  std::int32_t sum = 0;
  job_needs(output.size() == sizeof sum, "the sum of a shard has four bytes");
  std::memcpy(&sum, output.data(), sizeof sum);
  return sum;
}

}  // namespace starling::actors
