#include <cstddef>
#include <cstdint>
#include <string_view>

#include "deploy/fleet/schedulers/kubernetes_objects.hpp"
#include "tests/fuzz/require.hpp"

using namespace starling::deploy;

/// Any YAML map can be merged into a pod, whatever Kubernetes then says of it.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);  // NOLINT
  const auto document = parse_document(text, "pod.yaml");
  if (!document || document->what != node::kind::map) return 0;
  kubernetes_host host{"job", "secret", {{"start", "true"}}, "image", "/work"};
  host.pod = to_object(*document);
  require(!to_yaml(objects_of(host)).empty());
  return 0;
}
