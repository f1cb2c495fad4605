#include "actors/network/host_profiles.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "optimizers/datasets/typed/site_tables.hpp"
#include "optimizers/datasets/typed/table_notice.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

/// A run of the hosts north and south, which have told of their tables by these readers.
class two_sites {
 public:
  /// `first_column`: one that is named like `patient_id` is a reason for reader 3.
  two_sites(reader_version north, reader_version south, const std::string& first_column = "ward") {
    std::ofstream file(folder_.path() / "t.csv");
    file << first_column << ",age,y\n";
    for (int i = 0; i < 120; ++i)
      file << 'p' << i / 4 << ',' << 20 + i * 7 % 53 << (i % 3 == 0 ? ",ill\n" : ",well\n");
    file.close();
    for (const auto reader : {north, south}) {
      const auto site = optimizers::read_site("site", options(reader), 7).value();
      auto& notice = said_.all.emplace_back();
      notice.host = static_cast<std::uint32_t>(said_.all.size() - 1);
      notice.content =
          optimizers::table_notice(site.by_names ? &site.by_names->told.schema : nullptr,
                                   site.typed ? &site.typed->told.table : nullptr);
    }
  }

  /// "3", "earlier" or the error, for a host that has read its own table by `reader`.
  [[nodiscard]] std::string reader_taken(reader_version reader) const {
    auto own = optimizers::read_site("here", options(reader), 7).value();
    const std::vector<std::string> names{"north", "south"};
    const auto examples = actors::typed_examples_of_host(
        said_, names, own.typed ? &*own.typed : nullptr, true, options(reader), 7);
    if (!examples) return examples.error().why;
    return *examples ? "3" : "earlier";
  }

 private:
  [[nodiscard]] dataset::csv options(reader_version reader) const {
    return {.path = folder_.path() / "t.csv", .reader = reader};
  }

  support::scratch_folder folder_;
  messages::notices said_;
};

constexpr auto no_reader = reader_version::unspecified;

}  // namespace

TEST_CASE("hosts that name no reader take reader 3 only where reader 2 would be wrong") {
  CHECK(two_sites(no_reader, no_reader).reader_taken(no_reader) == "earlier");
  CHECK(two_sites(no_reader, no_reader, "patient_id").reader_taken(no_reader) == "3");
}

TEST_CASE("a host that names no reader follows one with reader 3") {
  const two_sites run(reader_version::v3, no_reader);
  CHECK(run.reader_taken(no_reader) == "3");
  CHECK(run.reader_taken(reader_version::v3) == "3");
}

TEST_CASE("hosts with readers 2 and 3 both stop, with the upgrade step") {
  const two_sites run(reader_version::v3, reader_version::v2);
  CHECK(run.reader_taken(reader_version::v3)
            .starts_with("this host reads its table with reader 3, and host south with an earlier "
                         "one\nhint: for a new training, upgrade all hosts"));
  CHECK(run.reader_taken(reader_version::v2).starts_with("host north reads its table with"));
}

TEST_CASE("a host with reader 3 that has had no say joins only a run that has taken reader 3") {
  CHECK(two_sites(no_reader, no_reader)
            .reader_taken(reader_version::v3)
            .starts_with("this host reads its table with reader 3, and the run with an earlier"));
  CHECK(two_sites(no_reader, no_reader, "patient_id").reader_taken(reader_version::v3) == "3");
}

TEST_CASE("a host keeps the inputs of reader 2 to itself if they name people") {
  using trait = optimizers::column_profile::trait;
  optimizers::table_profile profile{.columns = {{.column = "name"}, {.column = "ward"}}};
  profile.columns[0].set(trait::identifies);
  optimizers::table_schema by_names;
  by_names.inputs = {"ward=eye", "name"};
  CHECK_FALSE(actors::names_identifiers(by_names, profile));
  by_names.inputs.emplace_back("name=Ann Miller");
  CHECK(actors::names_identifiers(by_names, profile));
}
