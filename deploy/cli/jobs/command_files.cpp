#include "deploy/cli/jobs/command_files.hpp"

#include <iostream>
#include <set>
#include <span>

#include <CLI/Error.hpp>

#include "actors/jobs/format/job_json.hpp"
#include "deploy/cli/inputs/command_inputs.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy {

namespace {

std::string upload_name(const local_input& input) {
  return input.path.lexically_normal().string();
}

std::string shown_input(const local_input& input) {
  return messages::printable(input.path.string()) + " (" + input.named_by + ')';
}

void require_uploadable(const local_input& input) {
  const auto reject = [&](const std::string& why) {
    throw CLI::ValidationError(shown_input(input), why);
  };
  if (input.found == local_input::state::missing) reject("no such file");
  if (!actors::is_inner_path(upload_name(input))) {
    reject(
        "only files inside the working directory are uploaded; submit from a folder that "
        "contains it, and name it by a relative path");
  }
  std::error_code unknown;
  const auto size = std::filesystem::file_size(input.path, unknown);
  if (!unknown && size > content_mebibytes_max << 20U) {
    reject("too large to upload (accepted: at most " + std::to_string(content_mebibytes_max) +
           " MiB); copy it to the workers, and name it by an absolute path");
  }
}

/// Workers may run a program with more keys than this one has, so its rejection is not final.
local_inputs inputs_or_named_files(const std::vector<std::string>& command) {
  auto known = command_inputs(command);
  if (known) return *std::move(known);
  std::cerr << "warning: " << messages::printable(known.error())
            << "\nThe job will fail unless the worker's program accepts this. Only the files on "
               "the command line are uploaded.\n";
  local_inputs named;
  for (const auto& word : std::span(command).subspan(1)) {
    std::error_code unknown;
    if (actors::is_inner_path(word) && std::filesystem::is_regular_file(word, unknown))
      named.push_back({word, "COMMAND"});
  }
  return named;
}

/// A job's description, which lists the files with their hashes, has a limit.
void require_short_list(const std::vector<std::string>& command,
                        const std::set<std::string>& names) {
  job description{.command = command};
  for (const auto& name : names) description.files[name] = actors::sha256("");
  if (actors::as_text(actors::described(description)).size() <= actors::job_description_bytes_max)
    return;
  throw CLI::ValidationError(std::to_string(names.size()) +
                             " files are too many for one job (accepted: names and hashes of 64 "
                             "KiB, about 700 files); copy them to the workers, and name them by an "
                             "absolute path");
}

}  // namespace

std::vector<std::string> files_to_upload(const std::vector<std::string>& command,
                                         const std::vector<std::string>& extra) {
  if (command.empty()) return {};
  std::vector<named_path> paths;
  paths.reserve(extra.size());
  for (const auto& path : extra) paths.push_back({path, path_use::required, "--file"});
  const auto listed = list_input_files(paths);
  if (!listed) throw CLI::ValidationError("--file", listed.error());
  std::set<std::string> names;
  for (const auto& input : *listed) {
    require_uploadable(input);
    names.insert(upload_name(input));
  }
  std::set<std::string> keys_on_worker;
  for (const auto& input : inputs_or_named_files(command)) {
    if (input.named_by.starts_with("compliance.")) {
      throw CLI::ValidationError(input.named_by,
                                 "a job cannot be encrypted: the server and the worker keep its "
                                 "inputs and what it prints; use `starling run`");
    }
    if (names.contains(upload_name(input))) continue;
    if (input.path.is_absolute()) {
      if (keys_on_worker.insert(input.named_by).second)
        std::cerr << shown_input(input) << " is an absolute path: the worker reads its own file\n";
    } else if (input.found == local_input::state::secret) {
      std::cerr << shown_input(input) << " is a secret: it is uploaded only with --file\n";
    } else {
      require_uploadable(input);
      names.insert(upload_name(input));
    }
  }
  require_short_list(command, names);
  return {names.begin(), names.end()};
}

}  // namespace starling::deploy
