#include "actors/jobs/sandbox/module_run.hpp"

#include <cstring>
#include <numeric>
#include <vector>

#include <doctest/doctest.h>

#include "actors/jobs/sandbox/wabt_interpreter_driver.hpp"
#include "actors/jobs/sandbox/wabt_rewrite_driver.hpp"
#include "actors/jobs/sandbox/wabt_translator_driver.hpp"

using namespace starling::actors;

namespace {

constexpr std::uint64_t plenty = 1'000'000;

std::string task(const std::string& fields, const std::string& body) {
  return "(module " + fields +
         " (func (export \"run\") (param $at i32) (param $count i32) (result i32) (local $i i32) " +
         body + "))";
}

/// The items 1 … count.
std::string items(std::size_t count) {
  std::vector<std::int32_t> numbers(count);
  std::iota(numbers.begin(), numbers.end(), 1);
  return {reinterpret_cast<const char*>(numbers.data()), count * 4};
}

task_outcome run_task(const std::string& module, std::size_t count = 100,
                      std::uint64_t fuel = plenty, std::uint32_t memory_mb = 32) try {
  const module_form form{"", true, memory_mb};
  return run_module(interpreted(metered(module, form)).run, form, items(count), fuel);
} catch (const task_outcome& rejected) {
  return rejected;
}

std::int32_t sum_of(const task_outcome& outcome) {
  REQUIRE_MESSAGE(outcome.status == task_status::ok, outcome.output);
  std::int32_t sum = 0;
  std::memcpy(&sum, outcome.output.data(), sizeof sum);
  return sum;
}

void check_fails(const task_outcome& outcome, task_status status, const std::string& text) {
  CHECK(outcome.status == status);
  CHECK_MESSAGE(outcome.output.find(text) != std::string::npos, outcome.output);
}

const std::string add_items = R"(
  (loop (local.set $i (i32.add (local.get $i) (i32.load (local.get $at))))
        (local.set $at (i32.add (local.get $at) (i32.const 4)))
        (br_if 0 (local.tee $count (i32.sub (local.get $count) (i32.const 1)))))
  (local.get $i))";

/// As an allocator does, it grows the memory and then uses all that `size` reports.
std::string fill_heap(int pages, const std::string& size = "(memory.size)") {
  return "(drop (memory.grow (i32.const " + std::to_string(pages) +
         "))) (memory.fill (i32.const 0) (i32.const 255) (i32.shl " + size + " (i32.const 16)))";
}

/// Appends `digit` to the global.
std::string step(const std::string& name, char digit) {
  return "(func " + name + " (global.set 0 (i32.add (i32.mul (global.get 0) (i32.const 10)) " +
         "(i32.const " + digit + "))))";
}

const std::string counter = "(memory 1) (global (mut i32) (i32.const 0))";

}  // namespace

TEST_CASE("a module's start function and one initializer run before its alloc") {
  const auto start = step("$s", '1') + "(start $s)";
  const auto initialize = step("(export \"_initialize\")", '2');
  const auto constructors = step("(export \"__wasm_call_ctors\")", '3');
  const auto command = step("(export \"_start\")", '4');
  const auto alloc = step("$a", '5') +
                     "(func (export \"alloc\") (param i32) (result i32) (call $a) (i32.const 8))";
  const auto order = [](const std::string& fields) {
    return sum_of(run_task(task(counter + fields, "(global.get 0)")));
  };
  CHECK(order(alloc + command + constructors + initialize + start) == 125);
  CHECK(order(command + constructors) == 3);
  CHECK(order(command) == 4);
  CHECK(order(step("$s (export \"_initialize\")", '1') + "(start $s)") == 1);
}

TEST_CASE("an initializer is metered") {
  const auto endless = task("(func (export \"_initialize\") (loop (br 0)))", "(i32.const 0)");
  CHECK(run_task(endless).status == task_status::out_of_instructions);
}

TEST_CASE("a module whose initializer has a minified name is rejected") {
  const std::string memory = "(memory (export \"a\") 1) (global (mut i32) (i32.const 0))";
  check_fails(run_task(task(memory + step("(export \"b\")", '1'), "(global.get 0)")),
              task_status::invalid, "minified");
  CHECK(sum_of(run_task(task(memory + "(func (export \"b\") nop)", add_items))) == 5050);
}

TEST_CASE("an allocator that takes all the memory that it sees leaves the input alone") {
  for (const int pages : {0, 1, 127, 128, 129, 510}) {
    CAPTURE(pages);
    const auto outcome = run_task(task("(memory 1)", fill_heap(pages) + add_items));
    CHECK(sum_of(outcome) == 5050);
    CHECK(outcome.peak_memory_bytes == static_cast<std::uint64_t>(2 + pages) * wasm_page_bytes);
  }
  const auto by_growth = fill_heap(1, "(memory.grow (i32.const 0))");
  CHECK(sum_of(run_task(task("(memory 1)", by_growth + add_items))) == 5050);
  check_fails(run_task(task("(memory 1)", fill_heap(511) + add_items)), task_status::out_of_memory,
              "`memory_mb`");
}

TEST_CASE("code that grows its memory to fit an output after its input works") {
  const std::string write_after_input = R"(
    (local.set $i (i32.add (local.get $at) (i32.const 0x20000)))
    (drop (memory.grow (i32.sub (i32.add (i32.shr_u (local.get $i) (i32.const 16)) (i32.const 1))
                                (memory.size))))
    (i32.store (local.get $i) (i32.const 7))
    (i32.add (i32.load (local.get $i)) (i32.load (local.get $at))))";
  CHECK(sum_of(run_task(task("(memory 1)", write_after_input))) == 8);
}

TEST_CASE("the input does not count against a module's own maximum of memory") {
  CHECK(sum_of(run_task(task("(memory 2 2)", add_items), 40'000)) == 800'020'000);
  CHECK(sum_of(run_task(task("(memory 2 3)", fill_heap(1) + add_items))) == 5050);
  for (const auto& growth : {fill_heap(2), fill_heap(2, "(i32.const 0)")}) {
    check_fails(run_task(task("(memory 2 3)", growth + add_items)), task_status::out_of_memory,
                "that the module declares");
  }
  check_fails(run_task(task("(memory 16 16)", add_items), 1, plenty, 1), task_status::out_of_memory,
              "`memory_mb`");
}

TEST_CASE("an alloc that returns 0 has failed, unless it always does") {
  const auto with_alloc = [](const std::string& body) {
    return task("(memory 1) (func (export \"alloc\") (param i32) (result i32) " + body + ")",
                add_items);
  };
  const auto small = with_alloc("(i32.shl (i32.le_u (local.get 0) (i32.const 400)) (i32.const 9))");
  CHECK(sum_of(run_task(small, 100)) == 5050);
  check_fails(run_task(small, 101), task_status::out_of_memory, "alloc returns 0");
  CHECK(sum_of(run_task(with_alloc("(i32.const 0)"))) == 5050);
  check_fails(run_task(task("(func (export \"alloc\") (param i32 i32))", "(i32.const 0)")),
              task_status::invalid, "alloc(i32) -> i32");
}

TEST_CASE("a run sees nothing of the run before") {
  const module_form form{"", true, 32};
  const auto engine = interpreted(metered(task(counter + step("$s", '1'), R"(
    (call $s) (drop (memory.grow (i32.const 3)))
    (i32.add (global.get 0) (i32.add (i32.load (i32.const 8)) (i32.load (i32.const 0x30000))))
    (i32.add (i32.load offset=4 (local.get $at)))
    (memory.fill (i32.const 0) (i32.const 9) (i32.const 0x50000)))"),
                                          form));
  CHECK(sum_of(run_module(engine.run, form, items(2), plenty)) == 3);
  CHECK(sum_of(run_module(engine.run, form, items(1), plenty)) == 1);
  engine.release();
  CHECK(sum_of(run_module(engine.run, form, items(1), plenty)) == 1);
}

TEST_CASE("a task is charged for exactly the instructions that it executes") {
  const std::pair<std::string, std::uint64_t> cases[] = {
      {"(i32.const 0)", 1},
      {add_items, 100 * 14 + 1},
      {"(if (local.get $count) (then nop) (else nop nop nop)) (i32.const 0)", 4},
      {"(if (local.get $i) (then nop nop nop)) (i32.const 0)", 3},
      {"(if (local.get $count) (then (return (i32.const 0)))) nop nop (i32.const 0)", 4},
      {"(block (block (br_if 1 (local.get $count)) nop) nop nop) (i32.const 0)", 3},
      {"(block (loop (br_if 1 (local.get $count)) nop) nop nop) (i32.const 0)", 3},
      {"(block (block (block (br_table 0 1 2 (local.get $i))) nop (br 1)) nop nop) (i32.const 0)",
       5},
      {"(block (block (br_table 0 1 (local.get $count))) nop nop) (i32.const 0)", 3},
      {"(block (drop (br_if 1 (i32.const 0) (local.get $count)))) nop (i32.const 0)", 3}};
  for (const auto& [body, expected] : cases) {
    const std::string text = body;
    INFO(text);
    const auto module = task("(memory 1)", body);
    const auto outcome = run_task(module, 100, expected);
    CHECK(outcome.status == task_status::ok);
    CHECK(outcome.instructions == expected);
    CHECK(run_task(module, 100, expected - 1).status == task_status::out_of_instructions);
  }
}

TEST_CASE("the rejection of a module names the features that it uses") {
  const std::pair<std::string, std::string> cases[] = {
      {"(func (local v128))", "it uses SIMD (-msimd128), which"},
      {"(func $f (return_call $f))", "it uses tail calls (-mtail-call), which"},
      {"(memory 1 1 shared)", "it uses threads"},
      {"(tag $e) (func (throw $e))", "it uses exception handling"},
      {"(memory i64 1)", "it uses 64-bit memory"},
      {"(memory 1) (memory 1)", "it uses multiple memories"},
      {"(global i32 (i32.add (i32.const 1) (i32.const 1)))", "it uses extended constant"},
      {"(func $f (local v128) (return_call $f))", "SIMD (-msimd128) and tail calls"},
      {"\n\n(func i32.nothing)", "WebAssembly module: line 3: "}};
  for (const auto& [fields, text] : cases)
    check_fails(run_task(task(fields, "(i32.const 0)")), task_status::invalid, text);
}

TEST_CASE("only a loop with a counter and linear addresses is translated as a counted loop") {
  const auto is_counted = [](const std::string& body) {
    return translated_to_c(metered(task("(memory 1)", body), {"", true, 1})).find("COUNT_TURNS") !=
           std::string::npos;
  };
  const auto loop = [](const std::string& statement) {
    return "(loop " + statement +
           " (br_if 0 (local.tee $count (i32.sub (local.get $count) (i32.const 1))))) (i32.const "
           "0)";
  };
  CHECK(is_counted(add_items));
  CHECK(is_counted(loop("(i32.store (local.get $count) (local.get $i))")));
  CHECK_FALSE(is_counted(loop("(local.set $at (i32.load (local.get $at)))")));
  CHECK_FALSE(is_counted(loop("(local.set $count (i32.load (local.get $at)))")));
  CHECK_FALSE(
      is_counted(loop("(i32.store (local.get $count) (i32.div_u (i32.const 1) (local.get $i)))")));
}
