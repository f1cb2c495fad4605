#include "actors/program/part/install.hpp"

#include <functional>

#include "tests/support/program_parts.hpp"

namespace optimizers = starling::optimizers;
using namespace starling::programs;
using namespace starling::programs::testing;

namespace {

const roster two_sites{{2}, {{"north", {0}}, {"south", {1}}}};

install_settings site_settings(const site_policy& policy = {}) {
  return logistic_sites(1, policy)[0].settings;
}

/// Returns the error, which must be of this kind and hold this text.
install_error rejection(const std::string& file, install_fault kind, const std::string& text,
                        const install_settings& settings = site_settings(),
                        const std::vector<std::string>& targets = {"sites"},
                        const roster& peers = two_sites) {
  const auto made = install({0}, peers, file, targets, settings);
  REQUIRE_FALSE(static_cast<bool>(made));
  INFO(made.error().message);
  CHECK(to_string(made.error().kind) == to_string(kind));
  CHECK(made.error().message.find(text) != std::string::npos);
  return made.error();
}

std::string edited(const std::string& bytes, const std::function<void(program_file&)>& edit) {
  auto file = read_program(bytes);
  edit(file);
  return optimizers::write_onnx(file);
}

std::string with_bindings(const std::string& bytes, const std::vector<binding>& bindings) {
  return edited(bytes, [&](program_file& file) {
    auto contents = read_passport(file);
    contents.bindings = bindings;
    write_passport(file, contents);
  });
}

std::string sends_parameters(const std::map<std::string, std::string>& settings) {
  return compiled(
      [&](graph& g) {
        for (const auto& entry : settings) configure(g, "model", entry.first, entry.second);
        g.output("w", g.collect("w", model_slot(g, "model", 2).parameters()));
      },
      {{role::model, "model", "mlp"}});
}

}  // namespace

TEST_CASE("install names what is wrong with a file, a target or the roster") {
  const auto file = compiled(record_logistic);
  CHECK(static_cast<bool>(install({0}, two_sites, file, {"sites"}, site_settings())));
  rejection("x,y\n", install_fault::malformed, "ONNX");
  rejection(module("raw", record_logistic).build(), install_fault::not_compiled, "compiled");
  const auto newer = edited(file, [](program_file& changed) {
    for (auto& note : changed.notes) {
      if (note.second == std::to_string(passport_version)) note.second = "99";
    }
  });
  rejection(newer, install_fault::wrong_version, "99");
  rejection(file, install_fault::no_target, "sites", site_settings(), {});
  rejection(file, install_fault::unknown_target, "sites", site_settings(), {"west"});
  rejection(file, install_fault::bad_roster, "another peer", site_settings(), {"centre"});
  rejection(file, install_fault::bad_roster, "two sites are named a", site_settings(), {"sites"},
            {{2}, {{"a", {0}}, {"a", {1}}}});
  auto settings = site_settings();
  settings.approved = std::set<std::string>{program_file_hash(file)};
  CHECK(static_cast<bool>(install({0}, two_sites, file, settings)));
  rejection(newer, install_fault::not_approved, program_file_hash(newer), settings);
  const auto strange = edited(file, [](program_file& changed) {
    for (auto& function : changed.functions) {
      edit_each_node(function.nodes, [](node& each) {
        if (each.operation == "Sigmoid") each.operation = "OpenSocket";
      });
    }
  });
  rejection(strange, install_fault::unknown_operator, "OpenSocket");
}

TEST_CASE("install names what is wrong with bindings and settings") {
  const auto file = compiled(record_logistic);
  const binding table{role::data, "table", "csv_table"};
  rejection(with_bindings(file, {}), install_fault::bad_bindings, "table");
  rejection(with_bindings(file, {{role::model, "table", "mlp"}}), install_fault::bad_bindings,
            "data");
  rejection(with_bindings(file, {table, {role::data, "table", "dataset"}}),
            install_fault::conflicting_bindings, "dataset");
  rejection(with_bindings(file, {{role::data, "table", "sql"}}), install_fault::unknown_component,
            "csv_table");
  auto settings = site_settings(site_policy::permissive());
  rejection(sends_parameters({}), install_fault::missing_setting, "layers", settings);
  rejection(sends_parameters({{"path", "a"}}), install_fault::mistyped_setting, "path", settings);
  rejection(sends_parameters({{"layers", "1"}}), install_fault::failed_construction, "2 to 64",
            settings);
  settings.components["model"]["layers"] = "1,1";
  CHECK(static_cast<bool>(install({0}, two_sites, sends_parameters({{"layers", "1"}}), settings)));
  rejection(file, install_fault::mistyped_setting, "the slot model", settings);
}

TEST_CASE("the text that may leave a site does not quote its table") {
  const auto site = site_with("north", {{"x", {}, {"1", "secret"}}, {"y", {0, 1}}});
  const auto error = rejection(compiled(record_logistic), install_fault::failed_construction,
                               "secret", site.settings);
  CHECK(error.public_message == "the table cannot be read");
}

TEST_CASE("install enforces each entry of the policy") {
  const auto file = compiled(record_logistic);
  rejection(file, install_fault::policy, "the column y",
            site_settings({.columns = std::set<std::string>{"x"}}));
  rejection(file, install_fault::policy, "150 numbers", site_settings({.budget = 149}));
  CHECK(static_cast<bool>(install({0}, two_sites, file, site_settings({.budget = 150}))));
  const auto few = rejection(file, install_fault::policy, "40 complete rows",
                             site_settings({.parameters_per_row = 0.04}));
  CHECK(few.public_message.find("40") == std::string::npos);
  rejection(file, install_fault::too_large, "memory", site_settings({.memory_bytes_max = 1000}));
  rejection(file, install_fault::too_large, "operations", site_settings({.operations_max = 1000}));

  const auto model = sends_parameters({{"layers", "1,1"}});
  rejection(model, install_fault::policy, "results of mlp");
  CHECK(static_cast<bool>(install({0}, two_sites, model, site_settings({.components = {"mlp"}}))));
  const auto clock = compiled(
      [](graph& g) { g.output("t", g.sum("t", control::clock(control::start(g, all_sites)))); },
      {});
  rejection(clock, install_fault::policy, "results of Clock");
  const auto talks = compiled([](graph& g) { protocol_slot(g, "p", all_sites).announce(); },
                              {{role::protocol, "p", "membership"}});
  rejection(talks, install_fault::policy, "messages of membership");
  const auto reveals = compiled([](graph& g) {
    g.output("x", g.send("x", g.reveal(g.data("table", "north").column("x")), centre));
  });
  rejection(reveals, install_fault::policy, "reveal", site_settings(), {"north"});
  CHECK(static_cast<bool>(install({0}, two_sites, reveals, site_settings({.reveal = true}))));
}
