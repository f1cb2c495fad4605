#include "optimizers/backends/devices/runtime/cuda_queue_driver.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "optimizers/backends/devices/runtime/cublaslt_driver.hpp"
#include "optimizers/backends/devices/runtime/cuda_context_driver.hpp"
#include "optimizers/backends/devices/runtime/kernel_cache_driver.hpp"
#include "optimizers/backends/devices/runtime/nvrtc_driver.hpp"
#include "optimizers/backends/devices/runtime/pinned_staging_driver.hpp"

namespace starling::optimizers::devices {

namespace {

class cuda_kernel final : public compiled_kernel {
 public:
  cuda_kernel(const cuda_context& context, std::shared_ptr<void> module,
              const kernel_request& request)
      : context_(context), module_(std::move(module)) {
    const auto& find = context.api().cuModuleGetFunction;
    const int status = context.status_of(find, &function_, module_.get(), request.entry.c_str());
    if (status == cuda_error_not_found)
      throw compilation_error(request, "the file has no such entry point");
    context.check(find.name(), status);
  }

  void enqueue(const launch& what) const override {
    auto values = what.arguments;
    std::vector<void*> parameters;
    parameters.reserve(values.size());
    for (auto& value : values) parameters.push_back(&value);
    const auto [x, y, z] = what.kernel.threads;
    context_.call(context_.api().cuLaunchKernel, function_, what.blocks[0], what.blocks[1],
                  what.blocks[2], x, y, z, 0U, context_.stream(), parameters.data(), nullptr);
  }

 private:
  const cuda_context& context_;
  std::shared_ptr<void> module_;
  void* function_ = nullptr;
};

class cuda_queue final : public device_queue {
 public:
  explicit cuda_queue(std::size_t number) : context_(number) {}

  [[nodiscard]] device_facts facts() const override { return context_.facts(); }

  void grow(range_allocator& free, std::uint64_t bytes) override {
    constexpr std::uint64_t page = 2U << 20U, ample = 64U << 20U;
    // A gap after each chunk keeps it from being merged with the next: no copy may span two.
    constexpr auto gap = range_allocator::alignment;
    const auto needed = (bytes + gap + page - 1) / page * page;
    auto size = std::max(needed, ample);
    auto held = context_.try_allocate(size);
    if (!held) {
      finish();
      std::erase_if(chunks_, [&](const chunk& one) { return free.take_whole(one.usable); });
      size = needed;
      held = context_.try_allocate(size);
    }
    if (!held) throw memory_error(context_.facts(), bytes);
    chunks_.push_back({.held = held, .usable = {.first = held->first(), .size = size - gap}});
    free.add(chunks_.back().usable);
  }
  void upload(std::span<const std::byte> from, address to) override { staging_.upload(from, to); }
  void download(address from, std::span<std::byte> to) override { staging_.download(from, to); }
  void finish() override { context_.call(cu_.cuStreamSynchronize, context_.stream()); }

  [[nodiscard]] std::unique_ptr<compiled_kernel> compile(const kernel_request& request,
                                                         const std::string& text) override {
    void* module = nullptr;
    const auto cached = cache_.find(text);
    if (!cached || context_.status_of(cu_.cuModuleLoadData, &module, cached->data()) != 0) {
      const auto binary = compiler_.compile(request, text).binary;
      context_.call(cu_.cuModuleLoadData, &module, binary.data());
      cache_.store(text, binary);
    }
    return std::make_unique<cuda_kernel>(context_, context_.own(module, cu_.cuModuleUnload),
                                         request);
  }

  [[nodiscard]] bool multiplies_bfloat16() const override {
    return context_.facts().has_tensor_cores;
  }
  [[nodiscard]] queue_work plan(const library_product& product) override {
    if (!products_) products_ = std::make_unique<cublaslt_products>(context_);
    return products_->plan(product);
  }

  [[nodiscard]] queue_work record(queue_work work) override {
    const auto graph = capture(work);
    auto ready = context_.create(cu_.cuGraphInstantiateWithFlags, cu_.cuGraphExecDestroy,
                                 graph.get(), std::uint64_t{0});
    return [this, ready = std::move(ready)] {
      context_.call(cu_.cuGraphLaunch, ready.get(), context_.stream());
    };
  }

 private:
  struct chunk {
    memory held;
    byte_range usable;
  };

  /// Returns the graph of what `work` puts into the stream, which does not carry it out.
  std::shared_ptr<void> capture(const queue_work& work) {
    context_.call(cu_.cuStreamBeginCapture_v2, context_.stream(),
                  cu_stream_capture_mode_thread_local);
    void* graph = nullptr;
    try {
      work();
    } catch (...) {
      if (context_.status_of(cu_.cuStreamEndCapture, context_.stream(), &graph) == 0)
        context_.status_of(cu_.cuGraphDestroy, graph);
      throw;
    }
    context_.call(cu_.cuStreamEndCapture, context_.stream(), &graph);
    return context_.own(graph, cu_.cuGraphDestroy);
  }

  cuda_context context_;
  const cuda_api& cu_ = context_.api();
  nvrtc_compiler compiler_{
      {.architecture = context_.architecture(), .cuda_major = context_.cuda_major()}};
  kernel_cache cache_{kernel_cache::default_folder(), compiler_.description()};
  pinned_staging staging_{context_};
  std::vector<chunk> chunks_;
  std::unique_ptr<cublaslt_products> products_;
};

}  // namespace

std::unique_ptr<device_queue> open_cuda_queue(std::size_t number) {
  return std::make_unique<cuda_queue>(number);
}

}  // namespace starling::optimizers::devices
