#include "optimizers/onnx/backend/onnx_runtime_driver.hpp"

#include <dlfcn.h>
#include <glob.h>
#include <cstdlib>
#include <cstring>
#include <memory>
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/core/machine/shared_library_driver.hpp"
#include "optimizers/onnx/operators/operation.hpp"

namespace starling::optimizers {

namespace {

/// Places in the C API's table of functions, which only ever grows at its end.
enum class ort : std::uint8_t {
  error_message = 2,
  create_environment = 3,
  disable_telemetry = 6,
  create_session = 7,
  create_session_from_bytes = 8,
  run = 9,
  create_options = 10,
  set_threads = 24,
  create_tensor = 49,
  tensor_data = 51,
  element_type = 60,
  rank = 61,
  dimensions = 62,
  type_and_shape = 65,
  create_memory_info = 69,
  release_status = 93,
  release_session = 95,
  release_value = 96,
  release_type_and_shape = 99,
  release_options = 100
};

std::string onnx_runtime_setting() {
  const char* value = std::getenv("STARLING_ONNXRUNTIME");
  return value != nullptr ? value : "";
}

/// The named file, that of the Python package beside this code or in the active environment, or the
/// system's.
std::string onnx_runtime_file() {
  auto setting = onnx_runtime_setting();
  if (setting == "off")
    throw std::runtime_error("ONNX Runtime may run it, but STARLING_ONNXRUNTIME is off");
  if (!setting.empty() && setting != "on") return setting;
  std::vector<std::string> packages;
  if (Dl_info own{}; ::dladdr(reinterpret_cast<void*>(&onnx_runtime_setting), &own) != 0 &&
                     own.dli_fname[0] == '/') {
    auto folder = std::filesystem::path(own.dli_fname).parent_path();
    if (folder.filename() == "bin") folder = folder.parent_path();
    if (folder.parent_path().string().ends_with("-packages"))
      packages.push_back(folder.parent_path());
  }
  for (const char* name : {"VIRTUAL_ENV", "CONDA_PREFIX"}) {
    if (const char* prefix = std::getenv(name))
      packages.push_back(std::string(prefix) + "/lib/python3*/site-packages");
  }
  for (const auto& folder : packages) {
    glob_t found{};
    const std::unique_ptr<glob_t, void (*)(glob_t*)> owner(&found, ::globfree);
    if (::glob((folder + "/onnxruntime/capi/libonnxruntime.so*").c_str(), 0, nullptr, &found) == 0)
      return found.gl_pathv[0];
  }
  return "libonnxruntime.so.1";
}

class onnx_runtime {
 public:
  onnx_runtime() {
    constexpr std::uint32_t api_version = 1;
    constexpr int log_only_fatal = 4;
    const auto file = onnx_runtime_file();
    ::setenv("ORT_DISABLE_TELEMETRY", "1", 0);
    const shared_library library({file.c_str()},
                                 "to use ONNX Runtime, run `pip install onnxruntime` in an active "
                                 "environment, or set STARLING_ONNXRUNTIME to its library file "
                                 "(also accepted: on, off)");
    table_ = (*library.ask<void* const* (*const*)(std::uint32_t)>("OrtGetApiBase"))(api_version);
    if (table_ == nullptr) throw std::runtime_error(file + " does not offer ONNX Runtime's C API");
    call(ort::create_environment, log_only_fatal, "starling", &environment);
    call(ort::disable_telemetry, environment);
    call(ort::create_memory_info, 0, 0, &main_memory);
  }

  /// The arguments must have the types that the function takes.
  void call(ort function, auto... arguments) const {
    void* status = ask<void*>(function, arguments...);
    if (status == nullptr) return;
    const std::string message = ask<const char*>(ort::error_message, status);
    ask<void>(ort::release_status, status);
    throw std::runtime_error("ONNX Runtime: " +
                             message.substr(0, std::min<std::size_t>(message.find('\n'), 600)));
  }

  /// For a function whose last argument receives a new object.
  [[nodiscard]] std::shared_ptr<void> make(ort function, ort release, auto... arguments) const {
    void* made = nullptr;
    call(function, arguments..., &made);
    return {made, [this, release](void* held) { ask<void>(release, held); }};
  }

  void* environment = nullptr;
  void* main_memory = nullptr;

 private:
  template <class Result, class... Arguments>
  Result ask(ort function, Arguments... arguments) const {
    return reinterpret_cast<Result (*)(Arguments...)>(table_[static_cast<std::size_t>(function)])(
        arguments...);
  }

  void* const* table_ = nullptr;
};

/// Calls `visit` with a number of the type that onnx.proto gives this code.
void with_onnx_type(std::int64_t type, const std::string& port, const auto& visit) {
  if (type == 1) return visit(float{});
  if (type == 6) return visit(std::int32_t{});
  if (type == 7) return visit(std::int64_t{});
  if (type == 11) return visit(double{});
  throw std::runtime_error("'" + port + "' has the type " + std::to_string(type) +
                           " (accepted: float, double, int32, int64)");
}

onnx_tensor from_onnx_runtime(const onnx_runtime& api, void* value, const std::string& name) {
  const auto info = api.make(ort::type_and_shape, ort::release_type_and_shape, value);
  int type = 0;
  std::size_t rank = 0;
  void* data = nullptr;
  api.call(ort::element_type, info.get(), &type);
  api.call(ort::rank, info.get(), &rank);
  onnx_tensor out;
  out.shape.resize(rank);
  api.call(ort::dimensions, info.get(), out.shape.data(), rank);
  with_onnx_type(type, name, [&]<class Number>(Number /*like*/) {
    api.call(ort::tensor_data, value, &data);
    const std::span all(static_cast<const Number*>(data), numbers_in(out.shape));
    out.whole = std::is_integral_v<Number>;
    out.whole ? out.wholes.assign(all.begin(), all.end())
              : out.numbers.assign(all.begin(), all.end());
  });
  return out;
}

/// Protobuf merges a second graph into the first, so one that is appended can add an output.
std::string with_output(const std::filesystem::path& model, const std::string& name) {
  constexpr char name_field = 0x0a, output_field = 0x62, graph_field = 0x3a;
  const auto bytes = read_whole(model);
  if (!bytes) throw std::runtime_error(bytes.error());
  if (name.size() > 120) throw std::runtime_error("the name of its probabilities is too long");
  auto added = name;
  for (const char field : {name_field, output_field, graph_field})
    added.insert(0, {field, static_cast<char>(added.size())});
  return *bytes + added;
}

}  // namespace

bool prefers_onnx_runtime() {
  const auto setting = onnx_runtime_setting();
  return !setting.empty() && setting != "off";
}

onnx_function open_with_onnx_runtime(const std::filesystem::path& model, const onnx_file& outline,
                                     bool adds_output) {
  static const onnx_runtime api;
  const auto options = api.make(ort::create_options, ort::release_options);
  api.call(ort::set_threads, options.get(), 1);
  const auto bytes = adds_output ? with_output(model, outline.outputs.front()) : "";
  return [session = adds_output
                        ? api.make(ort::create_session_from_bytes, ort::release_session,
                                   api.environment, bytes.data(), bytes.size(), options.get())
                        : api.make(ort::create_session, ort::release_session, api.environment,
                                   model.c_str(), options.get()),
          ports = outline.inputs,
          output = outline.outputs.front()](const std::map<std::string, onnx_tensor>& inputs) {
    std::vector<std::shared_ptr<void>> owners;
    std::vector<const char*> names;
    std::vector<void*> values;
    for (const auto& port : ports) {
      const auto& given = inputs.at(port.name);
      with_onnx_type(port.data_type, port.name, [&]<class Number>(Number /*like*/) {
        const auto data =
            std::make_shared<std::vector<Number>>(given.numbers.begin(), given.numbers.end());
        data->insert(data->end(), given.wholes.begin(), given.wholes.end());
        owners.push_back(data);
        owners.push_back(api.make(ort::create_tensor, ort::release_value, api.main_memory,
                                  data->data(), data->size() * sizeof(Number), given.shape.data(),
                                  given.shape.size(), static_cast<int>(port.data_type)));
      });
      names.push_back(port.name.c_str());
      values.push_back(owners.back().get());
    }
    const char* wanted = output.c_str();
    const auto result =
        api.make(ort::run, ort::release_value, session.get(), static_cast<void*>(nullptr),
                 names.data(), values.data(), values.size(), &wanted, std::size_t{1});
    return from_onnx_runtime(api, result.get(), output);
  };
}

}  // namespace starling::optimizers
