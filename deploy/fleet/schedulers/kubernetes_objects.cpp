#include "deploy/fleet/schedulers/kubernetes_objects.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <stdexcept>

#include "actors/jobs/format/signed_document.hpp"

namespace starling::deploy {

namespace {

using object = kubernetes_object;

/// Tells a stop from a failure, which the host's own status does not.
constexpr const char* pod_script = R"sh(sh /files/start "$@" &
host=$!
trap 'stopped=1; kill "$host"' TERM
wait "$host"
status=$?
[ -z "$stopped" ] || [ "$status" = 0 ] || { wait "$host"; status=$?; }
[ -z "$stopped" ] || [ "$status" = 0 ] || status=75
exit "$status"
)sh";
static_assert(stopped_pod_status == 75);

constexpr const char* pod_form = R"({"metadata": {}, "spec": {
  "restartPolicy": "Never", "terminationGracePeriodSeconds": 120,
  "automountServiceAccountToken": false, "enableServiceLinks": false,
  "securityContext": {"runAsNonRoot": true, "runAsUser": 10001, "fsGroup": 10001,
    "fsGroupChangePolicy": "OnRootMismatch", "seccompProfile": {"type": "RuntimeDefault"}},
  "containers": [{"name": "starling", "securityContext": {"allowPrivilegeEscalation": false,
    "readOnlyRootFilesystem": true, "capabilities": {"drop": ["ALL"]}}}]}})";

object headed(const char* version, const char* kind, const std::string& name,
              const object& labels) {
  object made{{"apiVersion", version}, {"kind", kind}, {"metadata", {{"name", name}}}};
  if (!labels.empty()) made["metadata"]["labels"] = labels;
  return made;
}

object secret_of(const kubernetes_host& host) {
  constexpr std::size_t bytes_max = 1'000'000;
  auto secret = headed("v1", "Secret", host.secret, host.labels);
  std::size_t bytes = 0;
  for (const auto& one : host.files) {
    const auto encoded = actors::to_base64(one.content);
    bytes += encoded.size();
    secret["data"][one.name] = encoded;
  }
  if (bytes > bytes_max) {
    throw std::runtime_error(
        "a Secret holds at most 1 MB, and these files have more; put large code into the image");
  }
  return secret;
}

object pod_of(const kubernetes_host& host) {
  auto pod = object::parse(pod_form);
  pod["metadata"]["labels"] = host.labels;
  auto& container = pod["spec"]["containers"][0];
  container["image"] = host.image;
  container["command"] = {"sh", "-c", pod_script, "starling"};
  if (!host.flags.empty()) container["args"] = host.flags;
  container["workingDir"] = host.folder;
  container["volumeMounts"] = {{{"name", "files"}, {"mountPath", "/files"}},
                               {{"name", "work"}, {"mountPath", host.folder}}};
  pod["spec"]["volumes"] = {
      {{"name", "files"}, {"secret", {{"secretName", host.secret}}}},
      {{"name", "work"}, {"persistentVolumeClaim", {{"claimName", host.name}}}}};
  merge_template(pod, host.pod);
  return pod;
}

object rule_for_statuses(const char* action, const std::vector<int>& statuses) {
  return {
      {"action", action},
      {"onExitCodes", {{"containerName", "starling"}, {"operator", "In"}, {"values", statuses}}}};
}

void merge_list(object& into, const object& patch, bool are_containers) {
  for (auto entry : patch) {
    if (are_containers && entry.is_object() && !entry.contains("name")) entry["name"] = "starling";
    const char* key = entry.contains("mountPath") ? "mountPath" : "name";
    const auto same = std::find_if(into.begin(), into.end(), [&](const object& one) {
      return entry.contains(key) && one.contains(key) && one[key] == entry[key];
    });
    if (same == into.end()) {
      into.push_back(std::move(entry));
    } else if (are_containers) {
      merge_template(*same, entry);
    } else {
      *same = std::move(entry);
    }
  }
}

std::string scalar_text(const object& value) {
  return value.dump(-1, ' ', false, object::error_handler_t::replace);
}

/// `indent` comes before each line but the first.
std::string block_text(const object& value, const std::string& indent) {
  const auto is_nested = [](const object& one) { return one.is_structured() && !one.empty(); };
  std::string text;
  for (const auto& [key, part] : value.items()) {
    if (!text.empty()) text += indent;
    const bool is_word = std::ranges::all_of(key, [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '.' || c == '/' || c == '-' || c == '_';
    });
    text += value.is_array() ? "-" : (is_word ? key : scalar_text(key)) + ':';
    if (!is_nested(part) || (part.is_array() && std::ranges::none_of(part, is_nested))) {
      text += ' ' + scalar_text(part) + '\n';
    } else {
      text += (value.is_array() ? " " : '\n' + indent + "  ") + block_text(part, indent + "  ");
    }
  }
  return text;
}

}  // namespace

std::vector<object> objects_of(const kubernetes_host& host) {
  auto claim = headed("v1", "PersistentVolumeClaim", host.name, host.labels);
  claim["spec"]["accessModes"] = object::array({"ReadWriteOnce"});
  claim["spec"]["resources"]["requests"]["storage"] = host.storage;
  auto job = headed("batch/v1", "Job", host.name, host.labels);
  job["spec"]["backoffLimit"] = host.restarts_max;
  const object disrupted{{"type", "DisruptionTarget"}, {"status", "True"}};
  job["spec"]["podFailurePolicy"]["rules"] = {
      {{"action", "Ignore"}, {"onPodConditions", object::array({disrupted})}},
      rule_for_statuses("Ignore", {stopped_pod_status}),
      rule_for_statuses("FailJob", host.final_statuses)};
  job["spec"]["template"] = pod_of(host);
  return {secret_of(host), std::move(claim), std::move(job)};
}

void merge_template(object& into, const object& patch) {
  for (const auto& [key, value] : patch.items()) {
    if (value.is_null()) {
      into.erase(key);
      continue;
    }
    auto& own = into[key];
    if (own.is_object() && value.is_object()) {
      merge_template(own, value);
    } else if (own.is_array() && value.is_array() && (own.empty() || own.front().is_object())) {
      merge_list(own, value, key == "containers");
    } else {
      own = value;
    }
  }
}

object to_object(const node& value) {
  if (value.what == node::kind::null) return nullptr;
  if (value.what != node::kind::scalar) {
    auto all = value.what == node::kind::map ? object::object() : object::array();
    for (const auto& child : value.children)
      (all.is_object() ? all[child.key] : all.emplace_back()) = to_object(child);
    return all;
  }
  const auto& text = value.text;
  if (value.is_quoted) return text;
  int octal = 0;
  const auto* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, octal, 8);
  if (text.starts_with('0') && read.ptr == end && read.ec == std::errc()) return octal;
  const auto typed = object::parse(text, nullptr, false);
  return typed.is_number() || typed.is_boolean() ? typed : object(text);
}

std::string to_yaml(const std::vector<object>& objects) {
  std::string text;
  for (const auto& one : objects) text += (text.empty() ? "" : "---\n") + block_text(one, "");
  return text;
}

std::string kubernetes_name(std::string_view text, std::size_t size) {
  std::string name;
  for (const unsigned char c : text) {
    if (c < 0x80 && std::isalnum(c) != 0) {
      name += static_cast<char>(std::tolower(c));
    } else if (!name.empty()) {
      name += '-';
    }
  }
  name.resize(std::min(name.size(), size));
  while (name.ends_with('-')) name.pop_back();
  return name.empty() ? "x" : name;
}

}  // namespace starling::deploy
