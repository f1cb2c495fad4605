#include "deploy/programs/policy_file.hpp"

#include <algorithm>
#include <functional>
#include <system_error>
#include <utility>
#include <vector>

#include "deploy/config/suggestions/nearest.hpp"
#include "deploy/config/value.hpp"
#include "optimizers/core/data/whole_file.hpp"

namespace starling::deploy {

namespace {

using programs::site_policy;
using policy_reader = std::function<outcome(const node&, site_policy&)>;

template <class T>
policy_reader policy_member(value<T> how, T site_policy::*member) {
  return [how = std::move(how), member](const node& from, site_policy& into) {
    return how.read(from, {}, into.*member);
  };
}

policy_reader policy_limit(double site_policy::*member) {
  return [member](const node& from, site_policy& into) -> outcome {
    into.*member = site_policy::unlimited;
    if (from.text == "unlimited") return std::nullopt;
    auto wrong = real<double>({0, 1e30}).read(from, {}, into.*member);
    if (wrong) wrong->accepted += ", or unlimited";
    return wrong;
  };
}

outcome read_policy_names(const node& from, std::set<std::string>& into) {
  std::vector<std::string> names;
  auto wrong = list(text(256, false), 0, 10'000).read(from, {}, names);
  into = {names.begin(), names.end()};
  return wrong;
}

outcome read_policy_duration(const node& from, site_policy& into) {
  std::chrono::microseconds time{};
  auto wrong = duration(std::chrono::seconds(1)).read(from, {}, time);
  into.duration_max = std::chrono::duration_cast<std::chrono::seconds>(time);
  return wrong;
}

std::vector<std::pair<std::string, policy_reader>> policy_keys() {
  return {
      {"base",
       [](const node& from, site_policy& into) {
         bool is_standard = false;
         auto wrong =
             one_of<bool>({{"default", false}, {"standard", true}}).read(from, {}, is_standard);
         if (is_standard) into = site_policy::standard();
         return wrong;
       }},
      {"columns",
       [](const node& from, site_policy& into) {
         return read_policy_names(from, into.columns.emplace());
       }},
      {"smallest_cell",
       policy_member(whole<std::size_t>(0, 1'000'000'000), &site_policy::smallest_cell)},
      {"parameters_per_row", policy_limit(&site_policy::parameters_per_row)},
      {"budget", policy_limit(&site_policy::budget)},
      {"components", [](const node& from,
                        site_policy& into) { return read_policy_names(from, into.components); }},
      {"reveal", policy_member(flag(), &site_policy::reveal)},
      {"memory_bytes_max", policy_member(real<double>({1, 1e30}), &site_policy::memory_bytes_max)},
      {"operations_max", policy_member(real<double>({1, 1e30}), &site_policy::operations_max)},
      {"duration_max", read_policy_duration},
      {"pairs", policy_member(flag(), &site_policy::pairs)},
      {"withhold", policy_member(flag(), &site_policy::withhold)},
      {"total_cells", policy_member(flag(), &site_policy::total_cells)},
      {"levels_max", policy_limit(&site_policy::levels_max)},
      {"levels_per_row", policy_limit(&site_policy::levels_per_row)}};
}

}  // namespace

messages::result<site_policy, std::string> parse_site_policy(const std::string& text,
                                                             const std::string& name) {
  const auto rejected = [](const config_error& error) {
    return messages::failure{to_string(error)};
  };
  site_policy policy;
  if (text.empty()) return policy;
  const auto document = parse_document(text, name);
  if (!document) return rejected(document.error());
  const auto keys = policy_keys();
  std::vector<std::string> names;
  names.reserve(keys.size());
  for (const auto& one : keys) names.push_back(one.first);
  if (document->what != node::kind::map && document->what != node::kind::null) {
    return rejected({name, document->line, document->column, "",
                     describe(*document) + " is not a policy", "a map of " + listed(names)});
  }
  auto entries = document->children;
  std::stable_partition(entries.begin(), entries.end(),
                        [](const node& one) { return one.key == "base"; });
  for (const auto& given : entries) {
    const auto known = std::ranges::find(names, given.key);
    if (known == names.end()) {
      const auto near = nearest(given.key, names);
      return rejected({name, given.key_line, given.key_column, given.key,
                       near.empty() ? "unknown key" : "unknown key; did you mean " + near + '?',
                       listed(names)});
    }
    const auto& read = keys[static_cast<std::size_t>(known - names.begin())].second;
    if (const auto wrong = read(given, policy)) {
      return rejected({name, wrong->line, wrong->column, given.key + wrong->below, wrong->message,
                       wrong->accepted});
    }
  }
  return policy;
}

messages::result<std::string, std::string> read_policy_text(const std::filesystem::path& path) {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (error == std::errc::no_such_file_or_directory && path.filename() == "standard")
    return std::string("base: standard\n");
  if (error) return messages::failure{path.string() + ": " + error.message()};
  if (size > document_bytes_max) return messages::failure{path.string() + " exceeds 1 MiB"};
  return optimizers::read_whole(path);
}

messages::result<site_policy, std::string> read_site_policy(const std::filesystem::path& path) {
  const auto text = read_policy_text(path);
  if (!text) return messages::failure{text.error()};
  return parse_site_policy(*text, path.string());
}

}  // namespace starling::deploy
