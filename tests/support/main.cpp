#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

#include <cstdlib>
#include <optional>

#include "tests/support/scratch_folder.hpp"

namespace {

/// Gives each test case a state folder of its own, so that none finds another's privacy ledgers.
class fresh_state final : public doctest::IReporter {
 public:
  explicit fresh_state(const doctest::ContextOptions& /*options*/) {}

  void test_case_start(const doctest::TestCaseData& /*test*/) override {
    ::setenv("XDG_STATE_HOME", folder_.emplace().path().c_str(), 1);
  }
  void test_case_reenter(const doctest::TestCaseData& test) override { test_case_start(test); }
  void test_case_end(const doctest::CurrentTestCaseStats& /*stats*/) override { folder_.reset(); }

  void report_query(const doctest::QueryData& /*query*/) override {}
  void test_run_start() override {}
  void test_run_end(const doctest::TestRunStats& /*stats*/) override {}
  void test_case_exception(const doctest::TestCaseException& /*exception*/) override {}
  void subcase_start(const doctest::SubcaseSignature& /*subcase*/) override {}
  void subcase_end() override {}
  void log_assert(const doctest::AssertData& /*assertion*/) override {}
  void log_message(const doctest::MessageData& /*message*/) override {}
  void test_case_skipped(const doctest::TestCaseData& /*test*/) override {}

 private:
  std::optional<support::scratch_folder> folder_;
};

}  // namespace

REGISTER_LISTENER("fresh_state", 0, fresh_state);
