#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/store/job_store_driver.hpp"
#include "actors/system/passing_folder_driver.hpp"

namespace starling::store_testing {

/// The error that `work` throws, if it throws one.
inline std::optional<actors::job_error> error_of(const std::function<void()>& work) {
  try {
    work();
    return std::nullopt;
  } catch (const actors::job_error& error) {
    return error;
  }
}

/// Its reason, or "none".
inline std::string fault_of(const std::function<void()>& work) {
  const auto error = error_of(work);
  return error ? std::string(to_string(error->fault)) : "none";
}

/// A sum over these items, with the six bytes "module" as its module.
inline job sum_job(const std::vector<std::int32_t>& items = {1}, job what = {}) {
  what.wasm = "module";
  actors::complete(what.dataset(items));
  return what;
}

inline messages::peer_id worker_id(char digit) {
  return *messages::octets_from_hex<messages::peer_id>(std::string(64, digit));
}

/// Another program that holds the write lock of a database while this object lives.
struct outside_writer {
  explicit outside_writer(const std::filesystem::path& file) : sql(file) {
    sql.script("BEGIN IMMEDIATE");
  }
  actors::database sql;
};

struct store_in_a_folder {
  explicit store_in_a_folder(actors::job_store_options options = {})
      : store(with_file(std::move(options))) {}

  actors::job_store_options with_file(actors::job_store_options options) const {
    options.file = file;
    return options;
  }
  void write(const std::function<void()>& work) {
    store.write(actors::write_kind::progress, 0, work);
  }
  actors::job_number submit(const std::string& id, const job& what = sum_job()) {
    actors::job_row row;
    write([&] { row = store.jobs().insert(id, what, now); });
    return {row.number};
  }
  void apply(const actors::scheduler_change& change) {
    write([&] { store.jobs().apply(change, now); });
  }
  void put(const std::string& hash, const std::string& bytes) {
    write([&] { store.content().put(hash, bytes, actors::content_lifetime::cached, ++now); });
  }

  actors::passing_folder folder;
  std::filesystem::path file = folder.path() / "jobs.sqlite";
  std::int64_t now = 1'000'000;
  actors::job_store store;
};

}  // namespace starling::store_testing
