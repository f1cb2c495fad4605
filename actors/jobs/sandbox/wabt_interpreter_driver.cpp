#include "actors/jobs/sandbox/wabt_interpreter_driver.hpp"

#include <wabt/interp/binary-reader-interp.h>

#include "actors/jobs/sandbox/wabt_module_driver.hpp"
#include "actors/jobs/sandbox/wabt_rewrite_driver.hpp"

namespace starling::actors {

namespace {

namespace interp = wabt::interp;

/// A memory up to this size keeps its pages for the next run: zeroing is cheaper than page faults.
constexpr std::size_t kept_memory_bytes_max = 32 << 20;

// wabt keeps a memory in a private vector, and copies it when it grows: twice the memory at the
// peak. It offers no way to reserve capacity. An explicit instantiation may name a private member.
interp::Buffer& buffer_of(interp::Memory& memory);
template <interp::Buffer interp::Memory::*Member>
struct buffer_access {
  friend interp::Buffer& buffer_of(interp::Memory& memory) { return memory.*Member; }
};
template struct buffer_access<&interp::Memory::data_>;

class interpreter {
 public:
  explicit interpreter(const std::string& module) {
    wabt::Errors errors;
    interp::ModuleDesc description;
    check_wabt(interp::ReadBinaryInterp("", module.data(), module.size(), module_read_options(),
                                        &errors, &description),
               errors);
    // The memory becomes an import, so that it can be given its buffer before it has any pages.
    limits_ = description.memories[0].type.limits;
    description.memories.clear();
    description.imports.push_back({interp::ImportType("", "", empty_memory().Clone())});
    module_ = interp::Module::New(store_, description);
  }

  module_end run(std::string_view input, std::uint32_t placement, std::int64_t fuel) {
    using interp::Value;
    create_memory();
    interp::Trap::Ptr trap;
    const auto instance =
        interp::Instance::Instantiate(store_, module_.ref(), {memory_.ref()}, &trap);
    if (!instance) {
      trap_text_ = trap->message();
      return {trap_text_.c_str(), 0, fuel};
    }
    const auto exported = [&](metered_export which) {
      return instance->exports()[static_cast<std::size_t>(which)];
    };
    const auto global = [&](metered_export which) {
      return store_.UnsafeGet<interp::Global>(exported(which));
    };
    global(metered_export::fuel)->UnsafeSet(Value::Make(fuel));
    interp::Thread thread(store_);
    const auto size = Value::Make(static_cast<std::uint32_t>(input.size()));
    interp::Values placed, value;
    store_.UnsafeGet<interp::Func>(exported(metered_export::place))
        ->Call(thread, {size, Value::Make(placement)}, placed, &trap);
    const auto address = trap ? 0 : placed[0].Get<std::uint32_t>();
    if (!trap && address + input.size() <= memory_->ByteSize()) {
      std::copy(input.begin(), input.end(), memory_->UnsafeData() + address);
      store_.UnsafeGet<interp::Func>(exported(metered_export::run))
          ->Call(thread, {placed[0], size}, value, &trap);
    }
    if (value.empty()) trap_text_ = trap ? trap->message() : "alloc has returned no room";
    return {value.empty() ? trap_text_.c_str() : nullptr,
            value.empty() ? 0 : value[0].Get<std::uint64_t>(),
            global(metered_export::fuel)->Get().Get<std::int64_t>(),
            global(metered_export::fault)->Get().Get<std::int32_t>(),
            static_cast<std::uint32_t>(memory_->ByteSize()),
            reinterpret_cast<const char*>(memory_->UnsafeData()),
            address,
            global(metered_export::gap)->Get().Get<std::int32_t>()};
  }

  void release() {
    if (!memory_) return;
    if (memory_->ByteSize() <= kept_memory_bytes_max) spare_.swap(buffer_of(*memory_));
    spare_.clear();
    memory_.reset();
    store_.Collect();
  }

 private:
  [[nodiscard]] interp::MemoryType empty_memory() const {
    auto type = interp::MemoryType(limits_);
    type.limits.initial = 0;
    return type;
  }

  /// The buffer starts empty, so growing it zeroes every byte that a module can reach.
  void create_memory() {
    release();
    try {
      spare_.reserve(limits_.max * wasm_page_bytes);
    } catch (const std::bad_alloc&) {  // NOLINT(bugprone-empty-catch)
      // The address space is limited, and the task may need far less: wabt grows it by copying.
    }
    memory_ = interp::Memory::New(store_, empty_memory());
    buffer_of(*memory_).swap(spare_);
    memory_->Grow(limits_.initial);
  }

  interp::Store store_;
  wabt::Limits limits_;
  interp::Module::Ptr module_;
  interp::Memory::Ptr memory_;
  interp::Buffer spare_;
  std::string trap_text_;
};

}  // namespace

task_engine interpreted(const std::string& module) {
  const auto engine = std::make_shared<interpreter>(module);
  return {[engine](auto... arguments) { return engine->run(arguments...); },
          [engine] { engine->release(); }};
}

}  // namespace starling::actors
