#include <doctest/doctest.h>

#include <algorithm>
#include <utility>

#include "actors/federation/site/site_core.hpp"
#include "tests/actors/federation/signed_plans.hpp"

using namespace starling;
using namespace starling::federation_tests;

namespace {

/// Site a, whose steward approves by hand, with an order for one run.
class ordered_site {
 public:
  ordered_site(fed::run_kind kind, std::string objection_of_table)
      : objection(std::move(objection_of_table)), core_(folder()) {
    fed::folder_state state;
    state.parallel_runs = 1;
    state.grants[""] = {.datasets = {"patients"},
                        .allow = {"training", "statistics", "code"},
                        .researchers = {"lab"}};
    step(fed::site_events::folder_read{state});
    step(fed::site_events::record_grown{});
    step(fed::site_events::connected{1});
    step(fed::site_events::message_heard{fed::welcome_message{{}, {}, fed::protocol_version}});
    auto plan = plan_of_three();
    plan.kind = kind;
    const std::map<fed::run_kind, const char*> files{
        {fed::run_kind::statistics, "program.onnx"},
        {fed::run_kind::evaluation, "model.safetensors"},
        {fed::run_kind::client, "client.py"},
        {fed::run_kind::flower, "pyproject.toml"}};
    if (files.contains(kind)) plan.files[files.at(kind)] = {std::string(64, '0')};
    order_.plan = actors::signed_json("plan 1", plan, *member_key("lab"));
    order_.id = fed::run_plan::read(order_.plan).id;
    order(fed::run_state::waiting);
  }

  void order(fed::run_state state) {
    order_.state = state;
    if (state == fed::run_state::running) order_.sites = {"a", "b", "c"};
    step(fed::site_events::message_heard{order_});
  }
  void approve(const std::string& shown_scope = "") {
    step(fed::site_events::record_grown{
        .leaves = {},
        .entries = {fed::record_entry("approval", order_.id, "",
                                      {{"needs", needs()}, {"scope", shown_scope}})}});
  }

  std::string objection;
  std::string scope = "age";
  std::vector<fed::json> sent;
  fed::run_status status;
  std::size_t hosts = 0;

 private:
  static fed::site_folder folder() {
    fed::roster members;
    members.members["lab"] = entry_of("lab", "researcher");
    for (const auto* name : {"a", "b", "c"}) members.members[name] = entry_of(name, "site");
    return {"a", member_key("a"), "", "", "", members, {}, {}, {}};
  }
  [[nodiscard]] fed::names needs() const { return {"run-" + order_.id}; }

  void step(fed::site_event event) {
    std::vector<fed::site_event> events{std::move(event)};
    for (std::size_t i = 0; i < events.size(); ++i) {
      for (const auto& effect : core_.step(events[i], 1)) {
        if (std::holds_alternative<fed::site_effects::start_host>(effect)) ++hosts;
        if (const auto* asked = std::get_if<fed::site_effects::review>(&effect))
          events.emplace_back(fed::site_events::reviewed{asked->task, review(), {}});
        if (const auto* file = std::get_if<fed::site_effects::store_file>(&effect))
          events.emplace_back(fed::site_events::file_stored{file->path, {}});
        const auto* send = std::get_if<fed::site_effects::send>(&effect);
        if (send == nullptr) continue;
        sent.push_back(fed::released_form(send->message));
        if (const auto* told = std::get_if<fed::run_status>(&send->message)) status = *told;
      }
    }
  }
  [[nodiscard]] fed::plan_review review() const {
    return {.disclosure = objection,
            .needs = needs(),
            .smallest_cell = objection.size(),
            .has_read_table = true,
            .objection = objection,
            .scope = scope};
  }

  fed::site_core core_;
  fed::run_order order_;
};

template <std::size_t... Kinds>
std::vector<fed::site_message> one_of_each_kind(std::index_sequence<Kinds...> /*kinds*/) {
  std::vector<fed::site_message> all{fed::site_message(std::in_place_index<Kinds>)...};
  std::get<fed::roster_message>(all[0]).documents.emplace_back();
  return all;
}

}  // namespace

TEST_CASE("federation gate: every message of a site, and each of its fields, is classified") {
  const auto check_fields = [](fed::sent_object object, const fed::json& fields) {
    for (const auto& field : fields.items()) {
      CAPTURE(field.key());
      CHECK(fed::source_of(object, field.key()).has_value());
    }
  };
  for (const auto& message :
       one_of_each_kind(std::make_index_sequence<std::variant_size_v<fed::site_message>>())) {
    check_fields(fed::sent_object::message, fed::on_the_wire(message));
    CHECK(actors::as_text(fed::released_form(message)) ==
          actors::as_text(fed::on_the_wire(message)));
  }
  check_fields(fed::sent_object::offer, fed::site_offer());
  check_fields(fed::sent_object::status, fed::run_status());
  check_fields(fed::sent_object::result, fed::site_result());
  CHECK_FALSE(fed::source_of(fed::sent_object::status, "rows").has_value());
}

TEST_CASE("federation gate: before the approval, what a site sends is the same for any table") {
  for (int number = 0; number <= static_cast<int>(fed::run_kind::flower); ++number) {
    const auto kind = static_cast<fed::run_kind>(number);
    CAPTURE(number);
    ordered_site fits(kind, ""), misfits(kind, "it lacks a column");
    for (auto* site : {&fits, &misfits}) {
      site->order(fed::run_state::running);  // as a hub may claim
      CHECK(site->status.reason == "awaits approval");
      CHECK(site->hosts == 0);
    }
    CHECK(actors::as_text(fits.sent) == actors::as_text(misfits.sent));
    const fed::json told = fits.status, untouched = fed::run_status();
    for (const auto& field : told.items()) {
      if (fed::source_of(fed::sent_object::status, field.key()) == fed::field_source::approved_run)
        CHECK(actors::as_text(field.value()) == actors::as_text(untouched.at(field.key())));
    }
    misfits.approve();
    CHECK(misfits.status.state == fed::site_state::denied);
    CHECK(misfits.status.reason == "it lacks a column");
    CHECK(misfits.hosts == 0);
  }
}

TEST_CASE("federation gate: an approved run is judged by the table as it is then") {
  ordered_site mended(fed::run_kind::training, "it lacks a column");
  mended.objection.clear();
  mended.approve();
  CHECK(mended.status.state == fed::site_state::ready);
  ordered_site spoilt(fed::run_kind::training, "");
  spoilt.objection = "it identifies people";
  spoilt.approve();
  CHECK(spoilt.status.reason == "it identifies people");
}

TEST_CASE("federation gate: an approval ends if the run would disclose something else") {
  ordered_site site(fed::run_kind::training, "");
  site.scope = "age, hiv";
  site.approve("age");
  CHECK(site.status.reason == "awaits approval");
  site.approve("age, hiv");
  CHECK(site.status.state == fed::site_state::ready);
  site.scope = "age, hiv, salary";  // while it waits for the other sites
  site.order(fed::run_state::running);
  CHECK(site.status.reason == "awaits approval");
  CHECK(site.hosts == 0);
}
