#include "deploy/fleet/schedulers/kubernetes_objects.hpp"

#include <doctest/doctest.h>

using namespace starling::deploy;

namespace {

kubernetes_object from_yaml(std::string_view text) {
  return to_object(*parse_document(text, "pod.yaml"));
}

}  // namespace

TEST_CASE("a pod template adds, replaces and removes") {
  auto pod = from_yaml(
      "{a: 1, command: [x], containers: [{name: starling, env: [{name: A, value: "
      "'1'}, {name: B}]}]}");
  merge_template(pod, from_yaml("{a: null, command: [y], mode: 0400, containers: [{env: [{name: A, "
                                "valueFrom: {}}, {name: C}]}, {name: helper}]}"));
  CHECK(pod.dump() ==
        R"({"command":["y"],"containers":[{"name":"starling","env":[{"name":"A",)"
        R"("valueFrom":{}},{"name":"B"},{"name":"C"}]},{"name":"helper"}],"mode":256})");
}

TEST_CASE("any text in a manifest is read back as it was") {
  kubernetes_host host{"job", "secret", {{"start", "x"}}, "a: \"b\"\n- #{c} ~d~ ü", "/work"};
  host.final_statuses = {2};
  host.labels = {{"number", "1e3"}, {"yes", "true"}};
  for (const auto& one : objects_of(host))
    CHECK(from_yaml(to_yaml(std::vector<kubernetes_object>{one})) == one);
}

TEST_CASE("any name becomes one that Kubernetes accepts") {
  CHECK(kubernetes_name("ant-1", 63) == "ant-1");
  CHECK(kubernetes_name("_St Mary's_", 63) == "st-mary-s");
  CHECK(kubernetes_name("abc-def", 4) == "abc");
  CHECK(kubernetes_name("東京", 63) == "x");
}
