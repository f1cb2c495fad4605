#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "deploy/config/document.hpp"
#include "deploy/fleet/archived_file.hpp"

// The Kubernetes objects of one host. They are built as data, so a name or a path stays text.

namespace starling::deploy {

using kubernetes_object = nlohmann::ordered_json;

/// The exit status of a pod whose host was asked to stop, as EX_TEMPFAIL.
inline constexpr int stopped_pod_status = 75;

struct kubernetes_host {
  std::string name;    ///< Of the Job and the volume claim.
  std::string secret;  ///< The name of the Secret with `files`.
  std::vector<archived_file> files;
  std::string image;
  std::string folder;  ///< Where the volume is mounted, and the host works.
  std::string storage = "10Gi";
  std::vector<std::string> flags{};   ///< For `start`.
  std::size_t restarts_max = 0;       ///< After failures. Evictions do not count.
  std::vector<int> final_statuses{};  ///< No restart follows these.
  kubernetes_object labels = kubernetes_object::object();
  kubernetes_object pod = kubernetes_object::object();  ///< See `merge_template`.
};

/// A Secret, a volume claim and a Job. Throws: runtime_error if the files exceed a Secret.
std::vector<kubernetes_object> objects_of(const kubernetes_host& host);

/// Maps are merged by key, and lists of maps by `name` or `mountPath`; a container without a name
/// is the host's. Other lists of maps are joined, null removes a key, and anything else replaces.
void merge_template(kubernetes_object& into, const kubernetes_object& patch);

/// A YAML value with the types that kubectl would give it.
kubernetes_object to_object(const node& value);

/// YAML documents.
std::string to_yaml(const std::vector<kubernetes_object>& objects);

/// At most `size` of a-z, 0-9 and inner dashes. The text itself if it is like that; else similar.
std::string kubernetes_name(std::string_view text, std::size_t size);

}  // namespace starling::deploy
