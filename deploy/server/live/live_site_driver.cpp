#include "deploy/server/live/live_site_driver.hpp"

#include "actors/core/spawn/health_driver.hpp"
#include "actors/metrics/metric_text_driver.hpp"
#include "actors/metrics/process_metrics_driver.hpp"
#include "deploy/config/document.hpp"
#include "deploy/library/extension/installed_model.hpp"
#include "deploy/report/page/page_assets.hpp"
#include "deploy/server/live/live_page.hpp"
#include "deploy/server/live/openapi.yaml.hpp"
#include "deploy/server/live/page.css.hpp"
#include "deploy/server/live/page.html.hpp"
#include "deploy/server/live/page.js.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"
#include "optimizers/core/model_files/safetensors.hpp"
#include "optimizers/inference/model/site_mappings.hpp"
#include "optimizers/inference/model_loader.hpp"
#include "optimizers/inference/request/predict_request.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

namespace {

web_json yaml_as_json(const node& value) {
  if (value.what == node::kind::scalar) {
    if (value.text == "true" || value.text == "false") return value.text == "true";
    if (value.text.find_first_not_of("0123456789") == std::string::npos)
      return std::stoll(value.text);
    return value.text;
  }
  auto all = value.what == node::kind::map ? web_json::object() : web_json::array();
  for (const auto& one : value.children)
    (all.is_object() ? all[one.key] : all[all.size()]) = yaml_as_json(one);
  return all;
}

/// The routes of a coordinator, a hub or a site are described only by that server.
std::string openapi_text(const std::vector<http_route>& routes) {
  auto all = yaml_as_json(*parse_document(embedded::openapi_yaml, ""));
  for (const auto* prefix : {"/api/v1/agents", "/api/v1/federation", "/api/v1/site"}) {
    if (std::ranges::any_of(routes, [&](const auto& one) { return one.path.starts_with(prefix); }))
      continue;
    std::erase_if(all["paths"].get_ref<web_json::object_t&>(),
                  [&](const auto& one) { return one.first.starts_with(prefix); });
  }
  return as_text(all);
}

/// Whether `/metrics` is open. An operator who gives a token may have put a proxy in front.
bool has_open_metrics(const web_server& server) {
  const auto& url = server.url();
  return server.has_made_token() && transports::names_loopback(url.substr(url.rfind('/') + 1));
}

void require_scraper(const http_request& asked, const std::string& metrics_token, bool is_open) {
  // A stranger's name may have been made to lead here (DNS rebinding).
  if (is_open && transports::names_loopback(asked.field("host"))) return;
  if (asked.session->credential != transports::http_credential::token)
    http_guard(metrics_token, 1).admit(asked, http_guard::access::token, transports::now());
}

http_response health_answer() {
  if (const auto problem = actors::health_problem(); !problem.empty())
    throw http_error(503, "not_healthy", problem);
  return {200, "ok\n", "text/plain; charset=utf-8"};
}

/// These wait for the job queue, which must not delay the routes that only show the training.
http_route overview_route(const char* path, decltype(http_route::handler) handler,
                          http_guard::access access) {
  const std::size_t body_bytes_max = access == http_guard::access::token ? 1U << 20U : 0;
  return {"GET", path, std::move(handler), access, body_bytes_max, {"overview"}};
}

/// Nothing in it is of the swarm.
http_route fixed_route(const char* path, const std::string& type, std::string_view body) {
  const http_response answer{200, std::string(body), type + "; charset=utf-8",
                             "Content-Security-Policy: default-src 'self'; img-src data:; base-uri "
                             "'none'; form-action 'none'; frame-ancestors 'none'\r\n"};
  return {"GET",
          path,
          [answer](const auto&...) { return http_response(answer); },
          http_guard::access::anybody,
          0,
          {.threads = 0}};
}

}  // namespace

void live_site::open(standing more) {
  using enum http_guard::access;
  more_ = std::move(more);
  const auto ready = [this](const auto&...) {
    health_answer();
    if (more_.check_ready) {
      more_.check_ready();
    } else if (view().known.result.rounds == 0) {
      throw http_error(503, "not_ready", "no round has closed yet");
    }
    return http_response{200, "ok\n", "text/plain"};
  };
  const auto members = [this](const auto&...) {
    const auto workers = more_.overview ? overview()["workers"] : web_json::array();
    const auto now = view();
    return json_answer({{"host", now.known.result.host},
                        {"hosts", now.host_list()},
                        {"nodes", now.members()},
                        {"workers", workers}});
  };
  // Without that field, nginx holds the events back.
  const auto events = [this](const auto&...) {
    return http_response{
        200, "", "text/event-stream", "X-Accel-Buffering: no\r\n",
        [this, shown = decltype(parts_)()]() mutable { return next_event(shown); }};
  };
  more_.routes.insert(
      more_.routes.end(),
      {fixed_route("/", "text/html", embedded::page_html),
       fixed_route("/page.css", "text/css", std::string(page_style()).append(embedded::page_css)),
       fixed_route("/page.js", "text/javascript",
                   std::string(page_script()).append(embedded::page_js) + more_.script),
       fixed_route("/openapi.json", "application/json", openapi_text(more_.routes)),
       {"GET", "/healthz", [](const auto&...) { return health_answer(); }, anybody, 0},
       overview_route("/readyz", ready, anybody),
       overview_route(
           "/metrics",
           [this, &of = *server_, process = std::make_shared<actors::process_metrics>()](
               const http_request& asked, const auto&) {
             require_scraper(asked, more_.metrics_token, has_open_metrics(of));
             auto answer = metrics(of);
             answer.body += process->text();
             return answer;
           },
           more_.metrics_token.empty() && !(server_ && has_open_metrics(*server_)) ? token
                                                                                   : anybody),
       overview_route("/api/v1/events", events, token),
       overview_route("/api/v1/members", members, token),
       {"GET", "/api/v1/training",
        [this](const auto&...) { return json_answer(view().summary()); }},
       {"GET", "/api/v1/rounds",
        [this](const auto&...) { return json_answer({{"rounds", view().rounds()}}); }},
       {"GET", "/api/v1/model",
        [this](const auto&...) {
          return http_response{200, model_file(), "application/octet-stream"};
        }},
       {"POST",
        "/api/v1/predict",
        [this](const auto& asked, const auto&) { return predict(asked); },
        token,
        16 << 20,
        {"predict"}}});
  server_->serve(std::move(more_.routes));
}

void live_site::begun(const swarm_options& options, const report_input& described) {
  swarm_view fresh{"running", options.rounds.max};
  fresh.drawing = draw_topology(described.topology, {});
  fresh.known.layout = described.layout;
  fresh.known.inputs = described.inputs;
  if (const auto text = described.beside_model.find(optimizers::mappings_file_name);
      text != described.beside_model.end())
    fresh.known.beside_model.insert(*text);
  fresh.hides_local_figures = options.privacy.hides_test_set();
  if (options.nodes <= counted_nodes_max && !options.privacy.enabled()) {
    fresh.known.examples = described.examples;
  }
  auto& all = fresh.known.result;
  all.name = options.name;
  all.nodes = options.nodes;
  all.host = described.result.host;
  all.groups = described.result.groups;
  const auto& hosts = options.hosts.list;
  if (!hosts.empty() && !all.groups.empty() && all.groups[0].name == hosts[0].name) {
    fresh.host_count = std::min(hosts.size(), all.groups.size());
  }
  all.loss = all.accuracy = NAN;
  const std::scoped_lock lock(mutex_);
  view_ = std::move(fresh);
}

void live_site::closed(const round_report& round) {
  const std::scoped_lock lock(mutex_);
  view_.closed(round);
}

void live_site::has_model(const messages::tensor& model) {
  const std::scoped_lock lock(mutex_);
  view_.known.result.model = model;
}

void live_site::ended(const run_result& result) {
  if (!result.model.empty()) has_model(result.model);
  const std::scoped_lock lock(mutex_);
  view_.state = to_string(result.stopped_by);
  view_.known.result.stopped_by = result.stopped_by;
  view_.known.result.detail = result.detail;
}

swarm_view live_site::view() const {
  const std::scoped_lock lock(mutex_);
  return view_;
}

/// The parts that a page does not show yet.
std::string live_site::next_event(std::map<std::string, std::string>& shown) {
  const std::scoped_lock lock(drawing_);
  if (transports::now() - drawn_ > std::chrono::milliseconds(400)) {
    parts_ = live_parts(view(), overview());
    if (more_.add_parts) more_.add_parts(parts_);
    drawn_ = transports::now();
  }
  web_json news;
  for (const auto& [id, html] : parts_) {
    if (!shown.contains(id) || shown[id] != html) news[id] = shown[id] = html;
  }
  return news.is_null() ? ":\n\n" : "data: " + as_text(news) + "\n\n";
}

std::string live_site::model_file() const {
  auto known = view().known;
  const auto& model = known.result.model;
  if (model.empty() || model.precision() != messages::precision::float32)
    throw http_error(404, "not_found", "no model has been evaluated yet");
  known.inputs.insert({{"format", "starling"}, {"name", known.result.name}});
  return optimizers::to_safetensors(model.values(), known.layout, known.inputs);
}

http_response live_site::predict(const http_request& asked) const {
  expect_keys(parse_object(asked.body), {"inputs", "columns", "site"});
  const auto file = optimizers::from_safetensors(model_file());
  if (!file) throw http_error(409, "cannot_predict", file.error());
  if (file->metadata.contains(optimizers::personal_layers_key)) {
    throw http_error(409, "cannot_predict",
                     "each node has personal layers, which this model lacks; predict with a node's "
                     "personal-NODE.safetensors after the run");
  }
  auto model = optimizers::to_trained_model(*file, {}, installed_model);
  if (!model) throw http_error(409, "cannot_predict", model.error());
  const auto beside = view().known.beside_model;
  if (const auto text = beside.find(optimizers::mappings_file_name); text != beside.end()) {
    if (const auto why = optimizers::adopt_mappings(text->second, *model))
      throw http_error(409, "cannot_predict", *why);
  }
  const auto answer = optimizers::predict_request(*model, asked.body);
  if (!answer) throw http_error(400, "invalid", answer.error());
  return {200, to_json(*answer)};
}

http_response live_site::metrics(const web_server& of) const {
  auto refused = of.refused_by_reason();
  refused.emplace("no_token", 0);  // so that the first is an increase
  const auto text = (more_.metrics ? more_.metrics() : "") +
                    actors::metric_text("starling_api_refused_total",
                                        "API requests that were rejected, by reason.", "reason",
                                        {refused.begin(), refused.end()});
  return {200, text + actors::build_metric_text(), "text/plain; version=0.0.4"};
}

}  // namespace starling::deploy
