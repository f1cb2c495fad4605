#include "deploy/report/held_out/held_out_json.hpp"

#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <span>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/json_values.hpp"
#include "deploy/report/held_out/precision_recall.hpp"

namespace starling::deploy {

namespace {

using nlohmann::json;
using ordered = nlohmann::ordered_json;

constexpr std::size_t labels_max = 10'000;

constexpr std::pair<const char*, double personal_result::*> personal_figures[] = {
    {"loss", &personal_result::loss},
    {"accuracy", &personal_result::accuracy},
    {"joint_loss", &personal_result::joint_loss},
    {"joint_accuracy", &personal_result::joint_accuracy}};

std::string line_of(const held_out_figures& f, std::size_t label) {
  const auto& l = f.labels[label];
  ordered out = {{"name", printable(l.name)}, {"examples", l.examples}, {"right", l.right}};
  if (!f.confusion.empty()) {
    const std::size_t classes = f.labels.size();
    const auto row = std::span(f.confusion).subspan(label * classes, classes);
    out["taken_for"] = std::vector<std::uint64_t>(row.begin(), row.end());
  }
  if (!std::isnan(l.auc)) {
    out["auc"] = l.auc;
    out["average_precision"] = l.average_precision;
  }
  return out.dump();
}

/// A comma, the mean AUC and the positive class's curve; empty where there are none.
std::string ranking_of(const held_out_figures& f) {
  const double auc = mean_auc(f);
  if (std::isnan(auc) && f.threshold == 0) return "";
  const auto point = [](const held_out_figures::operating_point& p) {
    return ordered{{"threshold", p.threshold}, {"precision", p.precision}, {"recall", p.recall}};
  };
  ordered positive = {{"name", printable(f.labels[f.positive].name)}, {"index", f.positive}};
  if (f.threshold > 0) positive["threshold"] = f.threshold;
  if (!f.curve.empty()) positive["best_f1"] = point(f.best_f1);
  for (const auto& one : f.curve) positive["curve"].push_back(point(one));
  return ",\n    \"auc\": " + json_number<ordered>(auc).dump() +
         ",\n    \"positive\": " + positive.dump();
}

bool read_count(const json& object, const char* key, std::uint64_t& out) {
  const json& member = json_member(object, key);
  if (member.is_number_unsigned()) out = member.get<std::uint64_t>();
  return member.is_number_unsigned();
}

bool read_number(const json& object, const char* key, double& out) {
  const json& member = json_member(object, key);
  if (member.is_number()) out = member.get<double>();
  return member.is_number();
}

bool read_label(const json& line, std::size_t classes, held_out_figures& out) {
  held_out_figures::label label;
  if (!line.is_object() || !json_member(line, "name").is_string()) return false;
  label.name = json_member(line, "name").get<std::string>();
  if (!read_count(line, "examples", label.examples)) return false;
  if (!read_count(line, "right", label.right)) return false;
  if (read_number(line, "auc", label.auc) &&
      !read_number(line, "average_precision", label.average_precision)) {
    return false;
  }
  out.labels.push_back(std::move(label));
  if (classes > held_out_figures::confusion_classes_max) return true;
  const json& taken = json_member(line, "taken_for");
  if (!taken.is_array() || taken.size() != classes) return false;
  for (const json& count : taken) {
    if (!count.is_number_unsigned()) return false;
    out.confusion.push_back(count.get<std::uint64_t>());
  }
  return true;
}

/// A comma and the members' figures; empty where they have no data of their own.
std::string members_of(const held_out_figures& f) {
  if (f.members.empty()) return "";
  ordered all = ordered::array();
  for (const auto& m : f.members) {
    ordered one = {{"name", printable(m.name)}, {"examples", m.examples}};
    one["loss"] = json_number<ordered>(m.loss);
    if (f.labels.empty()) {
      one["rmse"] = json_number<ordered>(m.rmse);
    } else {
      one["right"] = m.right;
    }
    all.push_back(std::move(one));
  }
  return ",\n    \"members\": " + all.dump();
}

bool read_members(const json& object, held_out_figures& out) {
  constexpr std::size_t members_max = 100'000;
  const json& members = json_member(object, "members");
  if (members.is_null()) return true;
  if (!members.is_array() || members.size() > members_max) return false;
  for (const json& one : members) {
    held_out_figures::member m;
    if (!one.is_object() || !json_member(one, "name").is_string()) return false;
    m.name = json_member(one, "name").get<std::string>();
    if (!read_count(one, "examples", m.examples)) return false;
    if (!read_count(one, "right", m.right) && !read_number(one, "rmse", m.rmse)) return false;
    static_cast<void>(read_number(one, "loss", m.loss));  // null where it is not finite
    out.members.push_back(std::move(m));
  }
  return true;
}

bool read_operating_point(const json& object, held_out_figures::operating_point& out) {
  const auto fraction = [&object](const char* key, double& x) {
    return read_number(object, key, x) && x >= 0 && x <= 1;
  };
  return object.is_object() && fraction("threshold", out.threshold) &&
         fraction("precision", out.precision) && fraction("recall", out.recall);
}

bool read_positive(const json& object, held_out_figures& out) {
  constexpr std::size_t points_max = 100;
  const json& positive = json_member(object, "positive");
  if (positive.is_null()) return true;
  std::uint64_t index = 0;
  if (!positive.is_object() || !read_count(positive, "index", index)) return false;
  if (index >= out.labels.size()) return false;
  out.positive = index;
  static_cast<void>(read_number(positive, "threshold", out.threshold));  // there may be none
  const json& curve = json_member(positive, "curve");
  if (curve.is_null()) return true;
  if (!curve.is_array() || curve.size() > points_max) return false;
  for (const json& one : curve) {
    if (!read_operating_point(one, out.curve.emplace_back())) return false;
  }
  return read_operating_point(json_member(positive, "best_f1"), out.best_f1);
}

bool read_errors(const json& object, held_out_figures& out) {
  const json& errors = json_member(object, "errors");
  if (!read_number(object, "rmse", out.rmse)) return false;
  if (!read_number(object, "deviation", out.deviation)) return false;
  constexpr std::size_t errors_max = 100;
  if (!errors.is_array() || errors.size() > errors_max) return false;
  for (const json& one : errors) {
    held_out_figures::quantile q;
    if (!one.is_object() || !read_number(one, "share", q.share)) return false;
    if (!read_number(one, "error", q.error)) return false;
    out.errors.push_back(q);
  }
  return true;
}

}  // namespace

std::string held_out_member(const held_out_figures* figures) {
  if (figures == nullptr) return "";
  std::string out = ",\n  \"held_out\": {\"examples\": " + std::to_string(figures->examples);
  if (figures->labels.empty()) {
    ordered errors = ordered::array();
    for (const auto& q : figures->errors) {
      errors.push_back({{"share", q.share}, {"error", json_number<ordered>(q.error)}});
    }
    return out + ", \"rmse\": " + json_number<ordered>(figures->rmse).dump() +
           ", \"deviation\": " + json_number<ordered>(figures->deviation).dump() +
           ", \"errors\": " + errors.dump() + members_of(*figures) + "}";
  }
  out += ", \"classes\": [";
  for (std::size_t i = 0; i < figures->labels.size(); ++i) {
    out += (i == 0 ? "\n    " : ",\n    ") + line_of(*figures, i);
  }
  return out + "\n  ]" + ranking_of(*figures) + members_of(*figures) + "}";
}

std::optional<std::string> read_held_out(const json& object,
                                         std::shared_ptr<const held_out_figures>& out) {
  const json& member = json_member(object, "held_out");
  if (member.is_null()) return std::nullopt;
  auto read = std::make_shared<held_out_figures>();
  if (!member.is_object() || !read_count(member, "examples", read->examples)) {
    return "\"held_out\" must be an object with a number of examples";
  }
  const json& classes = json_member(member, "classes");
  if (classes.is_null()) {
    if (!read_errors(member, *read)) return "\"held_out\" must have classes, or errors as numbers";
  } else if (!classes.is_array() || classes.size() > labels_max) {
    return "\"held_out.classes\" must be an array of at most 10000 classes";
  }
  for (std::size_t i = 0; i < classes.size(); ++i) {
    if (!read_label(classes[i], classes.size(), *read)) {
      return "\"held_out.classes[" + std::to_string(i) +
             "]\" must be an object of a name and counts";
    }
  }
  if (!read_positive(member, *read)) {
    return "\"held_out.positive\" must be an object with the index of a class and its curve";
  }
  if (!read_members(member, *read)) {
    return "\"held_out.members\" must be an array of objects with a name and figures";
  }
  out = std::move(read);
  return std::nullopt;
}

namespace {

constexpr std::array site_figures{std::pair("loss", &personal_result::joint_loss),
                                  std::pair("accuracy", &personal_result::joint_accuracy),
                                  std::pair("alone_loss", &personal_result::loss),
                                  std::pair("alone_accuracy", &personal_result::accuracy)};

std::string nodes_member(const std::string& key, const auto& figures,
                         const std::vector<personal_result>& all) {
  std::string lines;
  for (const auto& one : all) {
    ordered line = {{"name", printable(one.name)}, {"node", one.node}, {"examples", one.examples}};
    for (const auto& [name, figure] : figures) line[name] = json_number<ordered>(one.*figure);
    for (const auto& [name, value] : one.metrics)
      line["metrics"][name] = json_number<ordered>(value);
    if (!one.sums.empty()) line["sums"] = one.sums;
    lines += (lines.empty() ? "\n    " : ",\n    ") + line.dump();
  }
  return all.empty() ? "" : ",\n  \"" + key + "\": [" + lines + "\n  ]";
}

std::optional<std::string> read_nodes(const std::string& key, const auto& figures,
                                      const json& object, std::vector<personal_result>& out) {
  for (const json& line : json_member(object, key.c_str())) {
    personal_result one;
    std::uint64_t node = 0;
    if (!line.is_object() || !json_member(line, "name").is_string() ||
        !read_count(line, "node", node) || !read_count(line, "examples", one.examples)) {
      return "\"" + key + "\" must be an array of objects with a name, a node and figures";
    }
    one.name = json_member(line, "name").get<std::string>();
    one.node = static_cast<std::uint32_t>(node);
    for (const auto& [name, figure] : figures) {
      if (!read_number(line, name, one.*figure)) one.*figure = std::nan("");
    }
    const json& metrics = json_member(line, "metrics");
    for (const auto& metric : metrics.items()) {
      if (metric.value().is_number()) one.metrics[metric.key()] = metric.value().get<double>();
    }
    if (auto complaint = read_sums(line, one.sums)) return complaint;
    out.push_back(std::move(one));
  }
  return std::nullopt;
}

}  // namespace

std::string personal_member(const std::vector<personal_result>& all) {
  return nodes_member("personal", personal_figures, all);
}

std::optional<std::string> read_personal(const json& object, std::vector<personal_result>& out) {
  return read_nodes("personal", personal_figures, object, out);
}

std::string sums_member(const summed_arrays& all) {
  return all.empty() ? "" : ",\n  \"sums\": " + ordered(all).dump();
}

std::optional<std::string> read_sums(const json& object, summed_arrays& out) try {
  out = object.value("sums", summed_arrays());
  const auto problem = problem_of(out);
  return problem.empty() ? std::nullopt : std::optional(problem);
} catch (const json::exception&) {
  return "\"sums\" must hold arrays by name, each with a shape and values";
}

std::string sites_member(const std::vector<personal_result>& all) {
  return nodes_member("site_figures", site_figures, all);
}

std::optional<std::string> read_sites(const json& object, std::vector<personal_result>& out) {
  return read_nodes("site_figures", site_figures, object, out);
}

}  // namespace starling::deploy
