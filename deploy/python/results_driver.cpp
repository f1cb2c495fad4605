#include "deploy/python/results_driver.hpp"

#include <cmath>
#include <cstdint>
#include <string>
#include <vector>

#include "deploy/python/arrays_driver.hpp"
#include "deploy/report/held_out/held_out_json.hpp"
#include "deploy/report/members/record_json.hpp"
#include "deploy/report/members/stages.hpp"
#include "deploy/report/privacy/privacy_report.hpp"
#include "deploy/report/run_json.hpp"
#include "deploy/report/search/search_json.hpp"

namespace starling::python {

object dict_of(const round_report& r) {
  auto out = object::dict();
  out.set("round", r.round);
  out.set("loss", r.loss);
  out.set("accuracy", r.accuracy);
  out.set("accuracy_min", r.accuracy_min);
  out.set("accuracy_max", r.accuracy_max);
  out.set("train_loss", r.train_loss);
  out.set("accepted", r.accepted);
  out.set("refused", total(r.refused));
  out.set("updates_rejected", r.rejected());
  out.set("updates_down_weighted", r.down_weighted());
  out.set("nodes", r.live_nodes);
  out.set("seconds", r.seconds);
  out.set("bytes", r.bytes);
  if (!std::isnan(r.epsilon)) out.set("epsilon", r.epsilon);
  if (r.seeded_noise) out.set("seeded_noise", true);
  if (r.search) {
    out.set("evaluations", r.search->evaluations);
    out.set("failed_evaluations", r.search->failed);
  }
  for (const auto& [name, value] : r.metrics) out.set(name, value);
  return out;
}

namespace {

object dict_of_sums(const secure_aggregation_summary& sums) {
  auto out = object::dict();
  out.set("protection", sums.protection);
  out.set("buckets", sums.buckets);
  out.set("sums", sums.sums);
  out.set("missing", sums.missing);
  out.set("dropouts", sums.dropouts);
  out.set("values_clipped", sums.values_clipped);
  out.set("packets_rejected", sums.packets_rejected);
  return out;
}

/// The numbers of each call in one row: its status, seconds, outputs and point.
object table_of(const search_outcome& found) {
  std::vector<double> rows;
  const auto outputs = 1 + found.constraint_names.size();
  for (const auto& entry : found.journal) {
    rows.push_back(static_cast<double>(entry->result.status));
    rows.push_back(entry->result.seconds.value());
    for (std::size_t i = 0; i < outputs; ++i)
      rows.push_back(entry->has_value() ? entry->result.outputs[i].value() : NAN);
    rows.insert(rows.end(), entry->point.doubles().begin(), entry->point.doubles().end());
  }
  auto levels = object::dict();
  for (const auto& one : found.variables) {
    std::vector<object> values;
    for (std::size_t i = 0; i < one.values.size(); ++i)
      values.push_back(object_of(optimizers::value_of(one, static_cast<double>(i))));
    levels.set(one.name, tuple_of(one.kind == objective::variable_kind::integer, values));
  }
  return tuple_of(array_of(std::span<const double>(rows),
                           {found.journal.size(), 2 + outputs + found.variables.size()}),
                  found.constraint_names, levels);
}

std::vector<std::uint32_t> numbers_of(const std::vector<messages::node_id>& nodes) {
  std::vector<std::uint32_t> numbers;
  numbers.reserve(nodes.size());
  for (const auto node : nodes) numbers.push_back(node.value);
  return numbers;
}

object figures_of_model(const agreed_model& model) {
  auto out = object::dict();
  out.set("hash", model.hash);
  out.set("loss", model.loss);
  out.set("accuracy", model.accuracy);
  out.set("hosts", model.hosts);
  return out;
}

}  // namespace

object object_of(const optimizers::variable_value& value) {
  if (const auto* whole = std::get_if<std::int64_t>(&value))
    return object::steal(PyLong_FromLongLong(*whole));
  const auto* number = std::get_if<double>(&value);
  return number != nullptr ? to_python(*number) : to_python(std::get<std::string>(value));
}

object dict_of(const run_result& r) {
  auto out = object::dict();
  out.set("name", r.name);
  out.set("nodes", r.nodes);
  out.set("rounds", r.rounds);
  out.set("stopped_by", std::string(to_string(r.stopped_by)));
  out.set("succeeded", r.succeeded());
  out.set("detail", r.detail);
  out.set("loss", r.loss);
  out.set("accuracy", r.accuracy);
  out.set("accuracy_min", r.accuracy_min);
  out.set("seconds", r.seconds);
  out.set("bytes_sent", r.bytes_sent);
  out.set("model_hash", r.model_hash);
  out.set("trace_hash", r.trace_hash);
  out.set("metrics", r.metrics);
  out.set("adversaries", numbers_of(r.adversaries));
  std::vector<double> counted;
  for (const auto& one : r.counted.mean) counted.push_back(one.counted());
  out.set("counted", counted);
  std::vector<object> rounds;
  for (const auto& one : r.per_round) rounds.push_back(dict_of(one));
  out.set("history", rounds);
  if (r.held_out) {  // as run.json has it; the member begins with a comma
    const auto json = '{' + deploy::held_out_member(r.held_out.get()).substr(1) + '}';
    out.set("held_out", object::import("json").attribute("loads")(json).at("held_out"));
  }
  if (r.privacy) {
    auto notes = object::dict();
    for (const auto& [name, text] : deploy::privacy_notes(*r.privacy)) notes.set(name, text);
    out.set("privacy_metadata", notes);
    out.set("privacy", object::import("json").attribute("loads")(deploy::privacy_json(*r.privacy)));
  }
  if (r.secure_aggregation) out.set("secure_aggregation", dict_of_sums(*r.secure_aggregation));
  if (r.program) {  // as run.json has it
    out.set("program", object::import("json").attribute("loads")(deploy::to_json(r)).at("program"));
  }
  for (const auto& member : {deploy::sites_member(r.sites), deploy::personal_member(r.personal),
                             deploy::sums_member(r.sums), deploy::stages_member(r.stages),
                             deploy::search_member(r.search.get())}) {
    if (!member.empty())
      out.attribute("update")(
          object::import("json").attribute("loads")('{' + member.substr(1) + '}'));
  }
  std::vector<object> personal;
  for (const auto& one : r.personal) personal.push_back(view_of(one.model));
  if (!personal.empty()) out.set("personal_models", personal);
  if (r.search && !r.search->journal.empty()) out.set("journal", table_of(*r.search));
  out.set("run_id", r.run_id);
  out.set("rule", r.rule);
  out.set("samples", r.samples);
  out.set("diagnosis", r.diagnosis);
  out.set("model_scope", r.model_scope);
  if (!r.generated.empty()) out.set("generated", r.generated);

  out.set("warnings", r.warnings);
  if (r.agreed)
    out.set("result_record",
            object::import("json").attribute("loads")(deploy::record_json(*r.agreed)));
  if (r.swarm_model) out.set("swarm_model", figures_of_model(*r.swarm_model));
  if (r.host_model) {
    out.set("host_model", figures_of_model(*r.host_model));
    out.set("host_parameters", view_of(r.host_model->parameters));
  }
  out.set("model", view_of(r.model));
  return out;
}

}  // namespace starling::python
