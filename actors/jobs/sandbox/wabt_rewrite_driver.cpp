#include "actors/jobs/sandbox/wabt_rewrite_driver.hpp"

#include <algorithm>
#include <utility>

#include <wabt/wast-parser.h>

#include "actors/jobs/sandbox/module_run.hpp"
#include "actors/jobs/sandbox/wabt_meter_driver.hpp"
#include "actors/jobs/sandbox/wabt_module_driver.hpp"

namespace starling::actors {

namespace {

using namespace wabt;

constexpr std::uint64_t table_elements_max = 100'000;  // in all tables together
constexpr std::uint32_t unlimited_pages = 0xffffffff;

// The functions that are added, which are not metered. Each {name} stands for a number.
// {hidden} counts the pages of the gap and of a hidden input, and {allowed} those by which the
// module's own maximum lets it grow.

/// Stops the run with the fault in parameter 1 if parameter 0 is not zero.
constexpr const char* stop_if_code = R"((param i32 i32)
  (if (local.get 0) (then (global.set {fault} (local.get 1)) unreachable)))";

constexpr const char* size_code = R"((result i32) (i32.sub (memory.size) (global.get {hidden})))";

constexpr const char* grow_code = R"((param i32) (result i32)
  (call {stop_if} (i32.gt_u (local.get 0) (global.get {allowed})) (i32.const {module_limit}))
  (global.set {allowed} (i32.sub (global.get {allowed}) (local.get 0)))
  (call {size})
  (if (i32.lt_s (global.get {gap}) (i32.const 0))
    (then
      (call {stop_if} (i32.lt_s (memory.grow (local.get 0)) (i32.const 0)) (i32.const {job_limit})))
    (else
      (call {stop_if} (i32.gt_u (local.get 0) (global.get {gap})) (i32.const {gap_full}))
      (global.set {gap} (i32.sub (global.get {gap}) (local.get 0)))
      (global.set {hidden} (i32.sub (global.get {hidden}) (local.get 0))))))";

/// Local 2 is the number of pages of the input, and local 3 that of all pages that are left.
constexpr const char* place_in_new_pages_code = R"(
  (local.set 2 (i32.shr_u (i32.add (local.get 0) (i32.const 0xffff)) (i32.const 16)))
  (local.set 3 (i32.sub (i32.sub (i32.const {limit}) (memory.size)) (local.get 2)))
  (call {stop_if} (i32.lt_s (local.get 3) (i32.const 0)) (i32.const {job_limit}))
  (if (i32.and (i32.const {hides}) (i32.ne (local.get 1) (i32.const {plain})))
    (then
      (if (i32.gt_u (local.get 1) (local.get 3)) (then (local.set 1 (local.get 3))))
      (if (i32.gt_u (local.get 1) (global.get {allowed}))
        (then (local.set 1 (global.get {allowed}))))
      (call {stop_if} (i32.lt_s (memory.grow (local.get 1)) (i32.const 0)) (i32.const {job_limit}))
      (global.set {gap} (local.get 1))
      (global.set {hidden} (i32.add (local.get 1) (local.get 2)))))
  (call {stop_if} (i32.lt_s (local.tee 2 (memory.grow (local.get 2))) (i32.const 0))
                  (i32.const {job_limit}))
  (i32.shl (local.get 2) (i32.const 16)))";

constexpr const char* place_by_alloc_code = R"(
  (local.set 2 (call {alloc} (local.get 0)))
  (if (i32.ne (local.get 1) (i32.const {plain}))
    (then (call {stop_if} (i32.eqz (local.get 2)) (i32.const {null_address}))))
  (if (i32.eq (local.get 1) (i32.const {probe})) (then unreachable))
  (local.get 2))";

constexpr const char* run_sum_code = R"((param i32 i32) (result i64)
  (i64.extend_i32_u (call {entry} (local.get 0) (i32.shr_u (local.get 1) (i32.const 2)))))";

constexpr const char* run_bytes_code = R"((param i32 i32) (result i64)
  (call {entry} (local.get 0) (local.get 1)))";

bool has_signature(const Module& module, const Export& one, const TypeVector& parameters,
                   const TypeVector& results) {
  if (one.kind != ExternalKind::Func) return false;
  const auto& type = module.GetFunc(one.var)->decl.sig;
  return type.param_types == parameters && type.result_types == results;
}

Index find_entry(const Module& module, const module_form& form) {
  const std::string name = form.entry.empty() ? "run" : form.entry;
  std::vector<Index> fitting;
  for (const Export* one : module.exports) {
    if (!has_signature(module, *one, {Type::I32, Type::I32}, {form.sums ? Type::I32 : Type::I64}))
      continue;
    if (one->name == name) return one->var.index();
    fitting.push_back(one->var.index());
  }
  if (form.entry.empty() && fitting.size() == 1) return fitting[0];
  reject_module("it exports no " + name + "(i32, i32) -> " + (form.sums ? "i32" : "i64"));
}

/// `emcc -O3 -o task.js` names the exports a, b, c …, and only its JavaScript knows which of them
/// runs the constructors.
bool has_renamed_initializer(const Module& module) {
  const Export* first = module.GetExport("a");
  if (first == nullptr || first->kind != ExternalKind::Memory) return false;
  return std::any_of(module.exports.begin(), module.exports.end(), [&](const Export* one) {
    if (one->name.size() > 2 || !has_signature(module, *one, {}, {})) return false;
    const ExprList& body = module.GetFunc(one->var)->exprs;
    return !body.empty() && !isa<NopExpr>(&body.front());
  });
}

/// The calls that set the module up: its start function, then the export by which its toolchain
/// runs global constructors. Each of these names includes the work of those after it.
std::string initialization_code(const Module& module) {
  std::string code;
  const auto call = [&](const Var& one) { code += "(call " + std::to_string(one.index()) + ")"; };
  for (const Var* start : module.starts) call(*start);
  for (const char* name : {"_initialize", "__wasm_call_ctors", "_start"}) {
    const Export* one = module.GetExport(name);
    if (one == nullptr || !has_signature(module, *one, {}, {})) continue;
    if (module.starts.empty() || module.starts[0]->index() != one->var.index()) call(one->var);
    break;
  }
  return code;
}

/// Whether the instruction is `memory.size`, or `memory.grow` by a constant 0.
bool asks_memory_size(ExprList& list, ExprList::iterator at) {
  if (isa<MemorySizeExpr>(&*at)) return true;
  if (!isa<MemoryGrowExpr>(&*at) || at == list.begin()) return false;
  const auto* pages = dyn_cast<ConstExpr>(&*std::prev(at));
  return pages != nullptr && pages->const_.u32() == 0;
}

class module_rewriter {
 public:
  explicit module_rewriter(Module& module) : module_(module) {}

  void rewrite(const module_form& form) {
    const std::vector<Func*> own_functions = module_.funcs;
    limit_memory(form.memory_mb * wasm_pages_per_mb);
    numbers_["entry"] = find_entry(module_, form);
    const Index fuel = add_global(module_, Const::I64(0));
    const Index fault = add_named_global("fault", 0);
    const Index gap = add_named_global("gap", static_cast<std::uint32_t>(module_end().gap_pages));
    add_named_global("hidden", 0);
    add_function("stop_if", stop_if_code);
    const Index size = add_function("size", size_code);
    const Index grow = add_function("grow", grow_code);
    for (Func* function : own_functions) {
      redirect_memory_instructions(*function, size, grow);
      meter_function(*function, fuel);
    }
    const Index place = add_function("place", place_code());
    const Index run = add_function("run", form.sums ? run_sum_code : run_bytes_code);
    remove_exports_and_start();
    add_export("memory", ExternalKind::Memory, 0);
    add_export("fuel", ExternalKind::Global, fuel);
    add_export("fault", ExternalKind::Global, fault);
    add_export("gap", ExternalKind::Global, gap);
    add_export("place", ExternalKind::Func, place);
    add_export("run", ExternalKind::Func, run);
  }

 private:
  /// The module's own maximum moves into a global, so that the input does not count against it.
  void limit_memory(std::uint32_t pages) {
    const auto check_initial = [](const Limits& limits, std::uint64_t most) {
      if (limits.initial > most)
        throw task_outcome{task_status::out_of_memory,
                           "it begins with more memory than it may have"};
    };
    if (module_.memories.empty()) module_.AppendField(std::make_unique<MemoryModuleField>());
    Limits& memory = module_.memories[0]->page_limits;
    check_initial(memory, pages);
    const bool own_is_lower = memory.has_max && memory.max < pages;
    add_named_global("allowed", own_is_lower
                                    ? static_cast<std::uint32_t>(memory.max - memory.initial)
                                    : unlimited_pages);
    memory = Limits(memory.initial, pages);
    numbers_["limit"] = pages;
    for (Table* table : module_.tables) {
      const std::uint64_t most = table_elements_max / module_.tables.size();
      Limits& limits = table->elem_limits;
      check_initial(limits, most);
      limits = Limits(limits.initial, limits.has_max ? std::min(limits.max, most) : most);
    }
  }

  void redirect_memory_instructions(Func& function, Index size, Index grow) {
    for_each_instruction(function.exprs, [&](ExprList& list, ExprList::iterator at) {
      if (!isa<MemorySizeExpr>(&*at) && !isa<MemoryGrowExpr>(&*at)) return;
      if (asks_memory_size(list, at)) numbers_["hides"] = 1;
      list.insert(at,
                  std::make_unique<CallExpr>(index_var(isa<MemorySizeExpr>(&*at) ? size : grow)));
      list.erase(at);
    });
  }

  std::string place_code() {
    const auto start =
        "(param i32 i32) (result i32) (local i32 i32)" + initialization_code(module_);
    const Export* alloc = module_.GetExport("alloc");
    if (alloc == nullptr || alloc->kind != ExternalKind::Func)
      return start + place_in_new_pages_code;
    if (!has_signature(module_, *alloc, {Type::I32}, {Type::I32}))
      reject_module("it exports an alloc that is not alloc(i32) -> i32");
    numbers_["alloc"] = alloc->var.index();
    return start + place_by_alloc_code;
  }

  Index add_named_global(const char* name, std::uint32_t initial) {
    return numbers_[name] = add_global(module_, Const::I32(initial));
  }

  Index add_function(const char* name, std::string code) {
    for (auto at = code.find('{'); at != std::string::npos; at = code.find('{', at)) {
      const auto length = code.find('}', at) + 1 - at;
      code.replace(at, length, std::to_string(numbers_.at(code.substr(at + 1, length - 2))));
    }
    code = "(module (func " + code + "))";
    Errors errors;
    std::unique_ptr<Module> parsed;
    WastParseOptions options(module_read_options().features);
    const auto lexer = WastLexer::CreateBufferLexer("", code.data(), code.size(), &errors);
    check_wabt(ParseWatModule(lexer.get(), &parsed, &errors, &options), errors);
    Func& source = *parsed->funcs[0];
    auto function = std::make_unique<FuncModuleField>();
    function->func.decl = {true, index_var(module_.types.size()), source.decl.sig};
    function->func.local_types = source.local_types;
    function->func.exprs.swap(source.exprs);
    auto type = std::make_unique<FuncType>();
    type->sig = source.decl.sig;
    auto type_field = std::make_unique<TypeModuleField>();
    type_field->type = std::move(type);
    module_.AppendField(std::move(type_field));
    module_.AppendField(std::move(function));
    return numbers_[name] = static_cast<Index>(module_.funcs.size() - 1);
  }

  void remove_exports_and_start() {
    module_.exports.clear();
    module_.starts.clear();
    for (auto field = module_.fields.begin(); field != module_.fields.end();) {
      const bool goes = isa<ExportModuleField>(&*field) || isa<StartModuleField>(&*field);
      field = goes ? module_.fields.erase(field) : std::next(field);
    }
  }

  void add_export(const char* name, ExternalKind kind, Index index) {
    auto field = std::make_unique<ExportModuleField>();
    field->export_ = {name, kind, index_var(index)};
    module_.AppendField(std::move(field));
  }

  Module& module_;
  std::map<std::string, std::uint32_t> numbers_{
      {"hides", 0},
      {"plain", placement_plain},
      {"probe", placement_probe},
      {"job_limit", static_cast<std::uint32_t>(memory_fault::job_limit)},
      {"module_limit", static_cast<std::uint32_t>(memory_fault::module_limit)},
      {"gap_full", static_cast<std::uint32_t>(memory_fault::gap_full)},
      {"null_address", static_cast<std::uint32_t>(memory_fault::null_address)}};
};

}  // namespace

std::string metered(std::string_view module, const module_form& form) {
  // It is validated as it came, so it cannot name the globals and functions that are added.
  const auto read = read_module(module);
  if (!read->imports.empty()) {
    reject_module("it imports " + read->imports[0]->module_name + '.' +
                  read->imports[0]->field_name + ", and a task may import nothing");
  }
  if (has_renamed_initializer(*read)) {
    reject_module(
        "its export names are minified, so its constructors cannot be found; let Emscripten write "
        "a .wasm file and not a .js file");
  }
  module_rewriter(*read).rewrite(form);
  return write_module(*read);
}

}  // namespace starling::actors
