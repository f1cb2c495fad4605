#include "optimizers/backends/devices/runtime/nvrtc_driver.hpp"

#include <algorithm>
#include <format>
#include <memory>
#include <vector>

#include "optimizers/backends/devices/runtime/kernel_text.hpp"
#include "optimizers/backends/devices/runtime/nvidia_libraries_driver.hpp"

namespace starling::optimizers::devices {

void nvrtc_compiler::call(const auto& function, auto... arguments) const {
  if (const int status = function(arguments...); status != 0) {
    throw device_error(device_error::kind::compilation,
                       std::format("{}: {}", function.name(), nvrtc_.nvrtcGetErrorString(status)));
  }
}

nvrtc_compiler::nvrtc_compiler(target wanted)
    : nvrtc_{.library = load_nvidia_library("nvrtc", wanted.cuda_major, "nvidia-cuda-nvrtc")},
      options_{std::format("--gpu-architecture=sm_{}", wanted.architecture),
               "--std=c++17",
               "--fmad=false",
               "--prec-div=true",
               "--prec-sqrt=true",
               "--ftz=false",
               "--ptxas-options=-v"} {
  call(nvrtc_.nvrtcVersion, &version_.first, &version_.second);
  // From this version on it has a cache of its own in the driver, which would only repeat ours.
  if (version_ >= std::pair{12, 9}) options_.emplace_back("--no-cache");
  int count = 0;
  call(nvrtc_.nvrtcGetNumSupportedArchs, &count);
  std::vector<int> known(static_cast<std::size_t>(count));
  call(nvrtc_.nvrtcGetSupportedArchs, known.data());
  if (!std::ranges::contains(known, wanted.architecture)) {
    throw device_error(
        device_error::kind::unavailable,
        std::format("the installed NVRTC does not compile for this GPU's sm_{}, only "
                    "for {}\nhint: install a version of it that does",
                    wanted.architecture, known));
  }
}

std::string nvrtc_compiler::description() const {
  return std::format("NVRTC {} {}", version_, options_);
}

cubin nvrtc_compiler::compile(const kernel_request& request, const std::string& text) const {
  void* program = nullptr;
  call(nvrtc_.nvrtcCreateProgram, &program, text.c_str(), request.file.c_str(), 0, nullptr,
       nullptr);
  const std::unique_ptr<void*, decltype(nvrtc_.nvrtcDestroyProgram)> destroys(
      &program, nvrtc_.nvrtcDestroyProgram);
  const auto read = [&](const auto& measure, const auto& copy) {
    std::size_t size = 0;
    call(measure, program, &size);
    std::string bytes(size, '\0');
    call(copy, program, bytes.data());
    return bytes;
  };
  std::vector<const char*> options;
  options.reserve(options_.size());
  for (const auto& one : options_) options.push_back(one.c_str());
  const int status =
      nvrtc_.nvrtcCompileProgram(program, static_cast<int>(options.size()), options.data());
  auto log = read(nvrtc_.nvrtcGetProgramLogSize, nvrtc_.nvrtcGetProgramLog);
  std::erase(log, '\0');
  if (status != 0)
    throw compilation_error(request,
                            std::format("{}\n{}", nvrtc_.nvrtcGetErrorString(status), log));
  return {.binary = read(nvrtc_.nvrtcGetCUBINSize, nvrtc_.nvrtcGetCUBIN), .log = std::move(log)};
}

}  // namespace starling::optimizers::devices
