#include "optimizers/backends/torch/torch_door_driver.hpp"

#include <filesystem>
#include <string>
#include <system_error>

#include <dlfcn.h>

#include "optimizers/registry.hpp"

namespace starling::optimizers {

namespace {

constexpr const char* library = "libstarling_torch.so";

/// The door, which stays open once it has been found; null where there is none.
torch_door_function* find_door(std::string& why) {
  std::error_code none;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", none).parent_path();
  void* found = nullptr;
  for (const auto& folder : {program, program.parent_path() / "lib" / "starling"}) {
    if (!std::filesystem::exists(folder / library, none)) continue;
    found = ::dlopen((folder / library).c_str(), RTLD_NOW | RTLD_LOCAL);
    if (found == nullptr) why = ::dlerror();  // NOLINT(concurrency-mt-unsafe): one per thread
    break;
  }
  if (found == nullptr) return nullptr;
  return reinterpret_cast<torch_door_function*>(::dlsym(found, torch_door));  // NOLINT
}

}  // namespace

messages::result<std::shared_ptr<const optimizers::model>, torch_error> load_torch_model(
    const starling::model::torchscript& what, const dataset& train) {
  std::string why = "this program came without LibTorch: build it with -DSTARLING_TORCH=ON";
  static torch_door_function* const door = find_door(why);
  if (door == nullptr) return messages::failure{torch_error{"model.kind", why}};
  std::shared_ptr<const optimizers::model> made(door(what.path.c_str(), train, why));
  if (made == nullptr) {
    return messages::failure{torch_error{"model.path", what.path.string() + ": " + why}};
  }
  return made;
}

void register_torch(registry& into) {
  into.load_torch_model = load_torch_model;
}

}  // namespace starling::optimizers
