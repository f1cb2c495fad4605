#include "actors/jobs/sandbox/wabt_driver.hpp"

#include <type_traits>
#include <utility>

#include <wabt/apply-names.h>
#include <wabt/binary-reader-ir.h>
#include <wabt/binary-reader.h>
#include <wabt/binary-writer.h>
#include <wabt/c-writer.h>
#include <wabt/cast.h>
#include <wabt/generate-names.h>
#include <wabt/interp/binary-reader-interp.h>
#include <wabt/ir.h>
#include <wabt/validator.h>
#include <wabt/wast-parser.h>

namespace starling::actors {

namespace {

using namespace wabt;

[[noreturn]] void invalid(const std::string& why) {
  throw task_outcome{task_status::invalid, why};
}

void check(Result result, const Errors& errors) {
  if (Failed(result))
    invalid("this is no WebAssembly that runs here: " + (errors.empty() ? "" : errors[0].message));
}

/// Names are not read, so none reaches a compiler.
ReadBinaryOptions reading() {
  ReadBinaryOptions options;
  options.features.disable_simd();  // The C generator of wabt 1.0.32 has none.
  options.fail_on_custom_section_error = false;
  return options;
}

std::string text_of(MemoryStream& stream) {
  return {stream.output_buffer().data.begin(), stream.output_buffer().data.end()};
}

std::string validated_bytes(const Module& module) {
  Errors errors;
  check(ValidateModule(&module, &errors, {reading().features}), errors);
  MemoryStream out;
  check(WriteBinaryModule(&out, &module, {}), errors);
  return text_of(out);
}

std::string from_text(std::string_view text) {
  Errors errors;
  std::unique_ptr<Module> module;
  WastParseOptions options(reading().features);
  check(ParseWatModule(WastLexer::CreateBufferLexer("", text.data(), text.size(), &errors).get(),
                       &module, &errors, &options),
        errors);
  return validated_bytes(*module);
}

Var numbered(std::size_t index) {
  return Var(static_cast<Index>(index), {});
}

struct code : ExprList {
  template <class Kind, class... Arguments>
  code& add(Arguments... arguments) {
    push_back(std::make_unique<Kind>(arguments...));
    return *this;
  }
  /// Stores what is on the stack, and traps where that is negative.
  code& keep_or_trap(const Var& global, const Const& zero, Opcode less) {
    add<GlobalSetExpr>(global)
        .add<GlobalGetExpr>(global)
        .add<ConstExpr>(zero)
        .add<CompareExpr>(less)
        .add<IfExpr>();
    cast<IfExpr>(&back())->true_.exprs.push_back(std::make_unique<UnreachableExpr>());
    return *this;
  }
};

class meter {
 public:
  explicit meter(Module& module) : module_(module) {}

  void rewrite(const module_form& form) {
    limit(form.memory_mb * 16);
    code place, run;
    run.add<LocalGetExpr>(numbered(0)).add<LocalGetExpr>(numbered(1)).add<CallExpr>(entry(form));
    if (form.sums) run.add<ConvertExpr>(Opcode::I64ExtendI32U);
    for (const Var* start : std::exchange(module_.starts, {})) place.add<CallExpr>(*start);
    place.add<LocalGetExpr>(numbered(0));
    if (const auto* own = module_.GetExport("alloc");
        own != nullptr && own->kind == ExternalKind::Func) {
      place.add<CallExpr>(own->var);
    } else {  // in new pages
      place.add<ConstExpr>(Const::I32(0xffff))
          .add<BinaryExpr>(Opcode::I32Add)
          .add<ConstExpr>(Const::I32(16))
          .add<BinaryExpr>(Opcode::I32ShrU);
      place.add<MemoryGrowExpr>(numbered(0))
          .add<ConstExpr>(Const::I32(16))
          .add<BinaryExpr>(Opcode::I32Shl);
    }
    module_.exports.clear();
    for (auto field = module_.fields.begin(); field != module_.fields.end();) {
      field = isa<ExportModuleField>(&*field) ? module_.fields.erase(field) : std::next(field);
    }
    show("memory", ExternalKind::Memory, 0);
    fuel_ = add_global("fuel", Const::I64(0));
    grown_ = add_global("grown", Const::I32(0));
    for (Func* one : module_.funcs) charge(one->exprs);
    walk(place);
    add_function("place", {Type::I32}, Type::I32, place);
    add_function("run", {Type::I32, Type::I32}, Type::I64, run);
  }

 private:
  void limit(std::uint64_t pages) {
    const auto cap = [](Limits& limits, std::uint64_t most) {
      if (limits.initial > most)
        throw task_outcome{task_status::out_of_memory,
                           "it begins with more memory than it may have"};
      limits = Limits(limits.initial, limits.has_max ? std::min(limits.max, most) : most);
    };
    if (module_.memories.empty()) module_.AppendField(std::make_unique<MemoryModuleField>());
    cap(module_.memories[0]->page_limits, pages);
    for (Table* one : module_.tables) cap(one->elem_limits, 100'000 / module_.tables.size());
  }

  [[nodiscard]] Var entry(const module_form& form) const {
    std::vector<Var> fitting;
    for (const Export* one : module_.exports) {
      if (one->kind != ExternalKind::Func) continue;
      const auto& type = module_.GetFunc(one->var)->decl.sig;
      if (type.param_types != TypeVector{Type::I32, Type::I32} ||
          type.result_types != TypeVector{form.sums ? Type::I32 : Type::I64})
        continue;
      if (one->name == (form.entry.empty() ? "run" : form.entry)) return one->var;
      fitting.push_back(one->var);
    }
    if (form.entry.empty() && fitting.size() == 1) return fitting[0];
    invalid("it exports no " + (form.entry.empty() ? "run" : form.entry) + "(i32, i32) -> " +
            (form.sums ? "i32" : "i64"));
  }

  void charge(ExprList& body) {
    code pay;
    pay.add<GlobalGetExpr>(fuel_)
        .add<ConstExpr>(Const::I64(walk(body)))
        .add<BinaryExpr>(Opcode::I64Sub);
    body.splice(body.begin(), pay.keep_or_trap(fuel_, Const::I64(0), Opcode::I64LtS));
  }

  /// Returns how many instructions there are outside of its loops.
  std::uint64_t walk(ExprList& body) {
    std::uint64_t count = 0;
    for (auto next = body.begin(); next != body.end(); ++count) {
      Expr* one = &*next++;
      if (auto* loop = dyn_cast<LoopExpr>(one)) charge(loop->block.exprs);
      if (auto* block = dyn_cast<BlockExpr>(one)) count += walk(block->block.exprs);
      if (auto* fork = dyn_cast<IfExpr>(one))
        count += std::max(walk(fork->true_.exprs), walk(fork->false_));
      if (isa<MemoryGrowExpr>(one))
        body.splice(
            next,
            code().keep_or_trap(grown_, Const::I32(0), Opcode::I32LtS).add<GlobalGetExpr>(grown_));
    }
    return count;
  }

  Var show(const char* name, ExternalKind kind, std::size_t index) {
    auto field = std::make_unique<ExportModuleField>();
    field->export_ = {name, kind, numbered(index)};
    module_.AppendField(std::move(field));
    return numbered(index);
  }

  Var add_global(const char* name, const Const& zero) {
    auto field = std::make_unique<GlobalModuleField>();
    field->global.type = zero.type();
    field->global.mutable_ = true;
    field->global.init_expr.push_back(std::make_unique<ConstExpr>(zero));
    module_.AppendField(std::move(field));
    return show(name, ExternalKind::Global, module_.globals.size() - 1);
  }

  void add_function(const char* name, const TypeVector& parameters, Type result, ExprList& body) {
    auto type = std::make_unique<FuncType>();
    type->sig.param_types = parameters;
    type->sig.result_types = {result};
    auto function = std::make_unique<FuncModuleField>();
    function->func.decl = {true, numbered(module_.types.size()), type->sig};
    function->func.exprs.swap(body);
    auto field = std::make_unique<TypeModuleField>();
    field->type = std::move(type);
    module_.AppendField(std::move(field));
    module_.AppendField(std::move(function));
    show(name, ExternalKind::Func, module_.funcs.size() - 1);
  }

  Module& module_;
  Var fuel_, grown_;
};

struct interpreter {
  interp::Store store;
  interp::Module::Ptr module;
  std::string trapped;

  module_end run(std::string_view input, std::uint32_t length, std::int64_t fuel) {
    using interp::Value;
    store.Collect();  // the instance before
    interp::Trap::Ptr trap;
    const auto instance = interp::Instance::Instantiate(store, module.ref(), {}, &trap);
    if (!instance) return {(trapped = trap->message()).c_str(), 0, fuel};
    const auto& shown = instance->exports();  // in the order of `meter::rewrite`
    const auto memory = store.UnsafeGet<interp::Memory>(shown[0]);
    const auto left = store.UnsafeGet<interp::Global>(shown[1]);
    left->UnsafeSet(Value::Make(fuel));
    interp::Values at, value;
    store.UnsafeGet<interp::Func>(shown[3])->Call(
        store, {Value::Make(static_cast<std::uint32_t>(input.size()))}, at, &trap);
    if (!trap && at[0].Get<std::uint32_t>() + input.size() <= memory->ByteSize()) {
      std::copy(input.begin(), input.end(), memory->UnsafeData() + at[0].Get<std::uint32_t>());
      store.UnsafeGet<interp::Func>(shown[4])->Call(store, {at[0], Value::Make(length)}, value,
                                                    &trap);
    }
    trapped = trap ? trap->message() : "alloc has returned no room";
    return {value.empty() ? trapped.c_str() : nullptr,
            value.empty() ? 0 : value[0].Get<std::uint64_t>(),
            left->Get().Get<std::int64_t>(),
            store.UnsafeGet<interp::Global>(shown[2])->Get().Get<std::int32_t>(),
            static_cast<std::uint32_t>(memory->ByteSize()),
            reinterpret_cast<const char*>(memory->UnsafeData())};
  }
};

/// Calls wabt's `WriteC`, which takes one source stream in 1.0.32 and a list of them in 1.0.36.
template <class Writer>
Result write_c(Writer write, const Module& module, Stream* header, Stream* source) {
  WriteCOptions options;
  options.module_name = "task";
  if constexpr (std::is_invocable_v<Writer, Stream*, Stream*, const char*, Module*,
                                    WriteCOptions>) {
    return write(source, header, "task.h", &module, options);
  } else {
    return write({source}, header, source, "task.h", "", &module, options);
  }
}

}  // namespace

std::string metered(std::string_view module, const module_form& form) {
  const auto bytes = !module.empty() && module[0] == '\0' ? std::string(module) : from_text(module);
  Errors errors;
  Module read;
  check(ReadBinaryIr("", bytes.data(), bytes.size(), reading(), &errors, &read), errors);
  // As it came: it must not name what is added.
  check(ValidateModule(&read, &errors, {reading().features}), errors);
  if (!read.imports.empty())
    invalid("it imports " + read.imports[0]->module_name + '.' + read.imports[0]->field_name +
            ", and a task may import nothing");
  meter(read).rewrite(form);
  return validated_bytes(read);
}

wasm_engine interpreted(const std::string& module) {
  Errors errors;
  interp::ModuleDesc described;
  check(interp::ReadBinaryInterp("", module.data(), module.size(), reading(), &errors, &described),
        errors);
  const auto engine = std::make_shared<interpreter>();
  engine->module = interp::Module::New(engine->store, described);
  return [engine](auto... arguments) { return engine->run(arguments...); };
}

std::string translated_to_c(const std::string& module) {
  Errors errors;
  Module read;
  check(ReadBinaryIr("", module.data(), module.size(), reading(), &errors, &read), errors);
  check(GenerateNames(&read), errors);
  check(ApplyNames(&read), errors);
  MemoryStream header, source;
  check(write_c(&WriteC, read, &header, &source), errors);
  std::string text = text_of(source);
  // compiled_task.c defines its own loads and stores.
  for (const std::string_view macro : {"\nDEFINE_LOAD(", "\nDEFINE_STORE("}) {
    for (auto at = text.find(macro); at != std::string::npos; at = text.find(macro, at)) {
      text.replace(at, std::string_view("\nDEFINE").size(), "\n TYPED");  // of equal length
    }
  }
  return text_of(header) + '\0' + text;
}

}  // namespace starling::actors
