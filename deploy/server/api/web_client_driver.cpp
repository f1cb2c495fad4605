#include "deploy/server/api/web_client_driver.hpp"

#include <poll.h>

#include "deploy/report/figures/figures.hpp"
#include "deploy/server/api/web_json.hpp"

namespace starling::deploy {

web_client::web_client(std::string url, std::string token, const std::string& authority)
    : token_(std::move(token)) {
  if (url.ends_with('/')) url.pop_back();
  if (url.starts_with("https://")) tls_ = tls_for_client(authority);
  address_ = url.substr(tls_ ? 8 : url.starts_with("http://") ? 7 : 0);
  if (address_.empty() || address_.find_first_of("/ ") != std::string::npos)
    throw std::runtime_error("'" + url + "' is not http://HOST:PORT or https://HOST:PORT");
  if (address_.ends_with(']') || address_.find(':') == std::string::npos)
    address_ += tls_ ? ":443" : ":80";
}

std::string web_client::ask(web_request asked) {
  asked.fields["host"] = address_;
  if (!token_.empty()) asked.fields["authorization"] = "Bearer " + token_;
  web_answer answer;
  try {
    if (pollfd ended{socket_.number(), POLLRDHUP, 0}; !line_ || ::poll(&ended, 1, 0) > 0) {
      socket_ = web_socket(address_, false);
      line_.emplace(socket_.number(), tls_, address_);
    }
    line_->write(asked);
    answer = line_->read_answer();
  } catch (...) {
    line_.reset();
    throw;
  }
  if (answer.status < 300) return std::move(answer.body);
  const auto said = answer.body.starts_with('{') ? parse_object(answer.body) : web_json::object();
  throw web_refusal(
      answer.status, printable(said.value("error", "")),
      printable(said.value("message", address_ + " answers " + std::to_string(answer.status))));
}

}  // namespace starling::deploy
