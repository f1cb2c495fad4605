#include "actors/jobs/sandbox/wabt_module_driver.hpp"

#include <wabt/binary-reader-ir.h>
#include <wabt/binary-writer.h>
#include <wabt/validator.h>
#include <wabt/wast-parser.h>

#include "actors/jobs/sandbox/task_run.hpp"

namespace starling::actors {

namespace {

using namespace wabt;

constexpr const char* unusable_module = "this is not a supported WebAssembly module: ";

struct unsupported_feature {
  void (Features::*enable)();
  const char* name;
};

constexpr unsupported_feature unsupported_features[] = {
    {&Features::enable_simd, "SIMD (-msimd128)"},
    {&Features::enable_relaxed_simd, "relaxed SIMD (-mrelaxed-simd)"},
    {&Features::enable_threads, "threads or atomics (-pthread, -matomics)"},
    {&Features::enable_tail_call, "tail calls (-mtail-call)"},
    {&Features::enable_exceptions, "exception handling (-fwasm-exceptions)"},
    {&Features::enable_memory64, "64-bit memory (wasm64)"},
    {&Features::enable_multi_memory, "multiple memories"},
    {&Features::enable_extended_const, "extended constant expressions (-mextended-const)"}};

/// Returns null if it is no valid module under these options.
std::unique_ptr<Module> parse_module(std::string_view bytes, const ReadBinaryOptions& options,
                                     Errors& errors) {
  auto module = std::make_unique<Module>();
  Result result;
  if (!bytes.empty() && bytes[0] == '\0') {
    result = ReadBinaryIr("", bytes.data(), bytes.size(), options, &errors, module.get());
  } else {
    WastParseOptions text_options(options.features);
    const auto lexer = WastLexer::CreateBufferLexer("", bytes.data(), bytes.size(), &errors);
    result = ParseWatModule(lexer.get(), &module, &errors, &text_options);
  }
  if (Failed(result) || Failed(ValidateModule(module.get(), &errors, {options.features})))
    return nullptr;
  return module;
}

/// Whether it is valid with all unsupported features but `left_out`.
bool is_valid_without(std::string_view bytes, const unsupported_feature* left_out) {
  auto options = module_read_options();
  for (const auto& feature : unsupported_features) {
    if (&feature != left_out) (options.features.*feature.enable)();
  }
  Errors ignored;
  return parse_module(bytes, options, ignored) != nullptr;
}

/// Lists the features without which the module is invalid. Empty if it is invalid anyway.
std::string features_needed(std::string_view bytes) {
  std::string names;
  if (!is_valid_without(bytes, nullptr)) return names;
  for (const auto& feature : unsupported_features) {
    if (!is_valid_without(bytes, &feature))
      names += (names.empty() ? "" : " and ") + std::string(feature.name);
  }
  return names;
}

std::string first_error(const Errors& errors, bool is_text) {
  if (errors.empty()) return "it cannot be read";
  if (is_text) return "line " + std::to_string(errors[0].loc.line) + ": " + errors[0].message;
  return errors[0].message +
         " (the file is damaged, or uses a feature newer than WebAssembly 2.0, such as garbage "
         "collection or exception handling)";
}

}  // namespace

void reject_module(const std::string& reason) {
  throw task_outcome{task_status::invalid, reason};
}

void check_wabt(Result result, const Errors& errors) {
  if (Failed(result)) reject_module(unusable_module + (errors.empty() ? "" : errors[0].message));
}

ReadBinaryOptions module_read_options() {
  ReadBinaryOptions options;
  options.features.disable_simd();  // The C generator of wabt 1.0.32 has none.
  options.fail_on_custom_section_error = false;
  return options;
}

std::unique_ptr<Module> read_module(std::string_view module) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  if (module.substr(0, byte_order_mark.size()) == byte_order_mark)
    module.remove_prefix(byte_order_mark.size());
  const bool is_text = module.empty() || module[0] != '\0';
  Errors errors;
  auto read = parse_module(module, module_read_options(), errors);
  if (!read) {
    const auto needed = features_needed(module);
    reject_module(unusable_module + (needed.empty()
                                         ? first_error(errors, is_text)
                                         : "it uses " + needed + ", which tasks cannot use"));
  }
  // The binary format has no names.
  return is_text ? read_module(write_module(*read)) : std::move(read);
}

std::string write_module(const Module& module) {
  Errors errors;
  check_wabt(ValidateModule(&module, &errors, {module_read_options().features}), errors);
  MemoryStream out;
  check_wabt(WriteBinaryModule(&out, &module, {}), errors);
  return stream_text(out);
}

std::string stream_text(MemoryStream& stream) {
  return {stream.output_buffer().data.begin(), stream.output_buffer().data.end()};
}

Var index_var(std::size_t index) {
  return Var(static_cast<Index>(index), {});
}

Index add_global(Module& module, const Const& initial) {
  auto field = std::make_unique<GlobalModuleField>();
  field->global.type = initial.type();
  field->global.mutable_ = true;
  field->global.init_expr.push_back(std::make_unique<ConstExpr>(initial));
  module.AppendField(std::move(field));
  return static_cast<Index>(module.globals.size() - 1);
}

}  // namespace starling::actors
