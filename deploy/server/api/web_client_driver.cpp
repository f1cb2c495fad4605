#include "deploy/server/api/web_client_driver.hpp"

#include "deploy/report/figures/figures.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

std::string web_client::ask(http_request request) {
  if (!token_.empty()) request.fields["authorization"] = "Bearer " + token_;
  auto response = client_.send(std::move(request));
  if (response.status < 300) return std::move(response.body);
  const auto body = parse_object(response.body.starts_with('{') ? response.body : "{}");
  const auto fallback = client_.address() + " answers " + std::to_string(response.status);
  throw http_error(response.status, printable(body.value("error", "")),
                   printable(body.value("message", fallback)));
}

}  // namespace starling::deploy
