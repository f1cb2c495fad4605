#include "optimizers/backends/devices/runtime/kernel_text.hpp"

#include <algorithm>
#include <format>
#include <ranges>
#include <string_view>
#include <vector>

namespace starling::optimizers::devices {

namespace {

/// Replaces each `#include` by the file, so that the text alone is the key of the cache. The
/// preprocessor still decides which copy of a file takes effect, by a guard around each.
class include_expander {
 public:
  include_expander(const kernel_request& request, const kernel_files& files)
      : request_(request), files_(files) {}

  // NOLINTNEXTLINE(misc-no-recursion): no deeper than there are files
  std::string expand(const std::string& name) {
    const auto content = files_(name);
    if (!content) throw compilation_error(request_, "there is no kernel file " + name);
    if (std::ranges::contains(open_, name))
      throw compilation_error(request_, name + " includes itself");
    open_.push_back(name);
    const auto guard = guards_.try_emplace(name, guards_.size()).first->second;
    auto text =
        std::format("#ifndef INCLUDED_{0}\n#define INCLUDED_{0}\n#line 1 \"{1}\"\n", guard, name);
    constexpr std::string_view directive = "#include \"";
    std::size_t number = 0;
    for (const auto part : std::views::split(*content, '\n')) {
      ++number;
      if (std::string_view line(part); line.starts_with(directive)) {
        line.remove_prefix(directive.size());
        text += expand(std::string(line.substr(0, line.find('"'))));
        text += std::format("#line {} \"{}\"\n", number + 1, name);
      } else {
        text.append(line).push_back('\n');
      }
    }
    open_.pop_back();
    return text + "#endif\n";
  }

 private:
  const kernel_request& request_;
  const kernel_files& files_;
  std::vector<std::string> open_;
  std::map<std::string, std::size_t> guards_;
};

}  // namespace

std::string kernel_text(const kernel_request& request, const kernel_files& files,
                        bool has_tensor_cores) {
  auto macros = request.constants;
  macros["THREADS_X"] = std::to_string(request.threads[0]);
  macros["THREADS_Y"] = std::to_string(request.threads[1]);
  macros["THREADS_Z"] = std::to_string(request.threads[2]);
  macros["ENTRY_" + request.entry] = "1";
  macros.try_emplace("TENSOR_CORES", "1");
  if (!has_tensor_cores) macros["TENSOR_CORES"] = "0";
  include_expander expander(request, files);
  auto text = expander.expand("prelude.cl");
  for (const auto& [name, value] : macros) text += std::format("#define {} {}\n", name, value);
  return text + expander.expand(request.file);
}

device_error compilation_error(const kernel_request& request, const std::string& log) {
  return {device_error::kind::compilation, std::format("the kernel {} of {} does not compile: {}",
                                                       request.entry, request.file, log)};
}

}  // namespace starling::optimizers::devices
