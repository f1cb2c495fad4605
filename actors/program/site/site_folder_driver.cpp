#include "actors/program/site/site_folder_driver.hpp"

#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <sodium/randombytes.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/system/durable_write_driver.hpp"
#include "actors/system/pending_file_driver.hpp"
#include "messages/text/utc_time.hpp"
#include "messages/types/text_bytes.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::programs {

namespace fs = std::filesystem;

namespace {

std::string runs_used_up(const approval& valid) {
  if (valid.runs == 0) return "the approval has been withdrawn";
  return "the approval was for " + std::to_string(valid.runs) +
         (valid.runs == 1 ? " run, which is used" : " runs, which are used");
}

}  // namespace

approval_folder approval_folder::of(const starling::program_options& options,
                                    const fs::path& key_file) {
  if (!options.approvals.empty()) return approval_folder(options.approvals);
  return approval_folder(fs::path(key_file).replace_extension(".approvals"));
}

fs::path approval_folder::approval_path(const program_digest& program) const {
  return path_ / (messages::to_hex(program.bytes()) + ".approval");
}

fs::path approval_folder::program_path(const program_digest& program) const {
  return path_ / (messages::to_hex(program.bytes()) + ".onnx");
}

fs::path approval_folder::run_path(const approval& valid, std::uint64_t run) const {
  return path_ / (messages::to_hex(valid.id.bytes()) + ".run-" + std::to_string(run));
}

std::string approval_folder::write(const fs::path& file, std::string_view bytes) const {
  std::error_code error;
  fs::create_directories(path_, error);
  if (error) return path_.string() + ": cannot be made a folder: " + error.message();
  return actors::pending_file(file).replace_with(bytes);
}

std::string approval_folder::approve(approval terms, const messages::identity& site) const {
  randombytes_buf(terms.id.value.data(), terms.id.value.size());
  const auto bytes = sign_approval(terms, site);
  return write(approval_path(terms.program),
               {reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

std::string approval_folder::store_program(std::string_view file) const {
  return write(program_path(digest_of_program(file)), file);
}

messages::result<approval, std::string> approval_folder::find(
    const messages::verification_key& site, const program_digest& program,
    const swarm_digest& swarm) const {
  const auto file = approval_path(program);
  std::error_code error;
  const auto size = fs::file_size(file, error);
  if (error == std::errc::no_such_file_or_directory) {
    return messages::failure{path_.string() + " has no approval of this program"};
  }
  if (error || size > approval_bytes_max) {
    return messages::failure{file.string() + ": " + (error ? error.message() : "it is too large")};
  }
  const auto bytes = optimizers::read_whole(file);
  if (!bytes) return messages::failure{bytes.error()};
  auto valid = check_approval(messages::bytes_of(*bytes), site, program, swarm);
  if (!valid) return messages::failure{path_.string() + ": " + valid.error()};
  if (valid->runs == 0 || fs::exists(run_path(*valid, valid->runs), error)) {
    return messages::failure{path_.string() + ": " + runs_used_up(*valid)};
  }
  return valid;
}

/// A run is an empty file. Creating it exclusively needs no lock, and cannot be half done.
std::string approval_folder::use_run(const approval& valid) const {
  for (std::uint64_t run = 1; run <= valid.runs; ++run) {
    const auto path = run_path(valid, run);
    const actors::descriptor file(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (!file.open() && errno == EEXIST) continue;
    if (!file.open()) return actors::why(path, "the run cannot be counted");
    const bool durable = actors::flush_file(file.number()) && actors::flush_directory(path_);
    return durable ? std::string() : actors::why(path, "the run cannot be counted");
  }
  return path_.string() + ": " + runs_used_up(valid);
}

messages::result<sent_log, std::string> sent_log::open(const fs::path& path) {
  actors::descriptor file(::open(path.c_str(),
                                 O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC | O_NONBLOCK | O_NOCTTY,
                                 S_IRUSR | S_IWUSR));
  struct stat status {};
  if (!file.open() || ::fstat(file.number(), &status) != 0) {
    return messages::failure{actors::why(path, "the log cannot be opened")};
  }
  if (!S_ISREG(status.st_mode)) {
    return messages::failure{path.string() + ": the log must be a regular file"};
  }
  return sent_log(path, std::move(file));
}

std::string sent_log::append(std::string_view entry) const {
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  auto line = R"({"time":")" + messages::format_iso_time(now) + R"(Z",)";
  if (cipher_) {
    line += R"("salt":"",)";  // as in an audit log, the readable members end with this one
    line.append(actors::seal_record({"sent", std::string(entry)}, *cipher_).content, 1) += '\n';
  } else {
    line.append(entry.substr(1)) += '\n';
  }
  if (actors::append_lines(file_.number(), line)) return {};
  return actors::why(path_, "the log cannot be written");
}

}  // namespace starling::programs
