#include "actors/jobs/store/database_driver.hpp"

#include <doctest/doctest.h>

#include "tests/actors/jobs/store/store_fixture.hpp"

using namespace starling;
using namespace starling::actors;
using namespace starling::store_testing;

namespace {

struct sample_row {
  std::int64_t whole = 0;
  double fraction = 0;
  std::string text;
  std::string bytes;

  static auto fields(auto& self) {
    return std::tie(self.whole, self.fraction, self.text, self.bytes);
  }
};

}  // namespace

TEST_CASE("a database binds and reads each type, and an empty text is not NULL") {
  database sql({});
  const std::string bytes("a\0\xff", 3);
  const auto row = sql.row<sample_row>("SELECT ?, ?, ?, ?", std::int64_t{1} << 40, 0.25, "text",
                                       sql_blob{bytes});
  CHECK(row->whole == std::int64_t{1} << 40);
  CHECK(row->fraction == 0.25);
  CHECK(row->text == "text");
  CHECK(row->bytes == bytes);
  CHECK(sql.number("SELECT ? IS NULL OR ? IS NULL", std::string_view(), sql_blob{}) == 0);
  CHECK_FALSE(sql.row<std::string>("SELECT 1 WHERE 0"));
}

TEST_CASE("a transaction that throws or finds no room leaves nothing behind") {
  database sql({});
  sql.script("CREATE TABLE t (x); PRAGMA max_page_count = 8");
  CHECK(fault_of([&] {
          sql.transaction([&] {
            sql.execute("INSERT INTO t VALUES (1)");
            throw job_error(job_fault::invalid, "no");
          });
        }) == "invalid");
  CHECK(fault_of([&] {
          sql.transaction([&] {
            sql.execute("INSERT INTO t VALUES (1)");
            sql.execute("INSERT INTO t VALUES (zeroblob(100000))");
          });
        }) == "store_full");
  sql.transaction([&] { sql.execute("INSERT INTO t VALUES (2)"); });
  CHECK(sql.rows<std::int64_t>("SELECT x FROM t") == std::vector<std::int64_t>{2});
}
