#include "deploy/server/agents/browser_routes_driver.hpp"

#include <string>
#include <string_view>

#include "deploy/javascript/demo/demo.css.hpp"
#include "deploy/javascript/demo/demo.html.hpp"
#include "deploy/javascript/demo/demo.js.hpp"
#include "deploy/javascript/demo/offline.js.hpp"
#include "deploy/javascript/starling-agent.d.mts.hpp"
#include "deploy/javascript/starling-agent.mjs.hpp"

namespace starling::deploy {

namespace {

transports::http_route browser_route(const char* path, transports::http_response response) {
  return {"GET",
          path,
          [answer = std::move(response)](const auto&...) { return answer; },
          transports::http_guard::access::anybody,
          0,
          {.threads = 0}};
}

transports::http_route browser_file(const char* path, const std::string& type,
                                    std::string_view body) {
  return browser_route(path, {200, std::string(body), type + "; charset=utf-8",
                              "Access-Control-Allow-Origin: *\r\n"
                              "Content-Security-Policy: default-src 'self'; img-src data:; "
                              "base-uri 'none'; form-action 'none'; frame-ancestors 'none'\r\n"});
}

}  // namespace

std::vector<transports::http_route> browser_agent_routes() {
  return {
      browser_route("/agent", {308, "", "text/plain", "Location: agent/\r\n"}),
      browser_file("/agent/", "text/html", embedded::demo_html),
      browser_file("/agent/demo.css", "text/css", embedded::demo_css),
      browser_file("/agent/demo.js", "text/javascript", embedded::demo_js),
      browser_file("/agent/offline.js", "text/javascript", embedded::offline_js),
      browser_file("/agent/starling-agent.mjs", "text/javascript", embedded::starling_agent_mjs),
      browser_file("/agent/starling-agent.d.mts", "text/plain", embedded::starling_agent_d_mts)};
}

}  // namespace starling::deploy
