#include "deploy/jobs/job_json.hpp"

#include "transports/http/multipart.hpp"

namespace starling::deploy {

namespace {

void job_needs(bool fine, const std::string& sentence) {
  if (!fine) throw http_error(400, "invalid", sentence);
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

std::vector<std::int32_t> items_in(web_json& dataset) {
  job_needs(dataset.is_array(), "dataset: an array of whole numbers is expected");
  std::vector<std::int32_t> items;
  items.reserve(dataset.size());
  for (const auto& one : dataset.get_ref<const web_json::array_t&>()) {
    const double x = one.is_number() ? one.get<double>() : 0.5;
    if (x < INT32_MIN || x > INT32_MAX || x != static_cast<std::int32_t>(x))
      job_needs(false,
                "dataset[" + std::to_string(items.size()) + "] is no whole number of 32 bits");
    items.push_back(static_cast<std::int32_t>(x));
  }
  dataset.clear();  // many times as quick as its destructor
  return items;
}

}  // namespace

web_json described(const job& what) {
  web_json object;
  each_field(what, [&]<class T>(const char* name, const T& value) {
    if (value != T()) object[name] = value;
  });
  return object;
}

job job_from(web_json object) {
  job made;
  std::vector<std::string> known{"dataset"};
  const auto read = [&]<class T>(const char* name, T& into) {
    known.emplace_back(name);
    if (!object.contains(name)) return;
    try {
      if constexpr (std::is_same_v<T, std::uint64_t>) {
        const auto x = object[name].get<double>();
        job_needs(x >= 0 && x <= 1e18 && x == std::floor(x),
                  std::string(name) + ": a whole number up to 1e18 is expected");
      }
      object[name].get_to(into);
    } catch (const web_json::exception& e) {
      job_needs(false, std::string(name) + ':' + std::strchr(e.what(), ' '));
    }
  };
  read("wasm_base64", made.wasm);
  read("input_base64", made.input);
  each_field(made, read);
  expect_keys(object, known);
  made.wasm = from_base64(made.wasm);
  made.input = from_base64(made.input);
  job_needs(made.input.empty() || !object.contains("dataset"),
            "a job has dataset or input_base64, not both");
  if (object.contains("dataset")) made.dataset(items_in(object["dataset"]));
  return made;
}

job job_from(const http_request& posted) {
  if (!posted.field("content-type").starts_with("multipart/form-data"))
    return job_from(parse_object(posted.body));
  auto parts = transports::form_parts(posted);
  auto made = parts.contains("metadata") ? job_from(parse_object(parts["metadata"])) : job();
  parts.erase("metadata");
  for (const auto& [name, bytes] : parts) {
    job_needs(name == "wasm" || name == "input",
              name + ": unknown part (accepted: wasm, metadata, input)");
    auto& into = name == "wasm" ? made.wasm : made.input;
    job_needs(into.empty(), name + " is in metadata, too");
    into = bytes;
  }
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
  job_needs(as_text(described(what)).size() <= 65'536, "its names and words have at most 64 KiB");
  for (const auto& file : what.files)
    job_needs(is_inner_path(file.first), "files: '" + file.first + "' is no path inside a folder");
  if (!what.command.empty()) {
    const auto& verb = what.command[0];
    job_needs(verb == "run" || verb == "sweep" || verb == "evaluate",
              "command: it begins with run, sweep or evaluate");
    job_needs(what.redundancy == 1 && !what.sums && what.record_bytes == 0 && what.input.empty(),
              "a command has files, and neither input nor redundancy");
    what.needs.emplace_back("trainings");
  }
  if (!what.task.empty()) what.needs.push_back("task:" + what.task);
  if (!what.wasm.empty()) what.wasm_hash = sha256(what.wasm);
  if (what.input_hash.empty()) what.input_hash = sha256(what.input);
}

std::uint64_t item_bytes(const job& what, std::uint64_t size) {
  const auto each = what.sums ? 4 : what.record_bytes;
  if (size > 32 << 20) throw http_error(413, "too_large", "an input has at most 32 MiB");
  job_needs(each == 0 || size % each == 0, "an input of " + std::to_string(size) +
                                               " bytes is no items of " + std::to_string(each));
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

}  // namespace starling::deploy
