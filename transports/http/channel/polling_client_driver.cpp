#include "transports/http/channel/polling_client_driver.hpp"

namespace starling::transports {

polling_client_session::polling_client_session(connections clients, http_request pattern,
                                               const channel_options& options)
    : polling_session(io_thread(), options),
      clients_(std::move(clients)),
      pattern_(std::move(pattern)) {}

void polling_client_session::start() {
  say_opened();
  start_ticking();
  proceed();
}

void polling_client_session::proceed() {
  if (deliver() && !polling_) poll(attempt::first);
  if (sending_ || over()) return;
  batch_ = next_batch();
  if (!batch_.empty()) post(attempt::first);
}

void polling_client_session::on_end() {
  clients_.sender->cancel();
  clients_.poller->cancel();
}

/// While it is paused it does not poll, so an empty batch keeps the session alive.
void polling_client_session::tick() {
  if (!polling_ && !sending_) post(attempt::first);
}

http_request polling_client_session::request_at(const char* method, std::uint64_t offset) const {
  auto request = pattern_;
  request.method = method;
  request.query = "offset=" + std::to_string(offset);
  return request;
}

void polling_client_session::post(attempt which) {
  sending_ = true;
  auto request = request_at("POST", sent_bytes_);
  request.fields["content-type"] = batch_media_type;
  request.body = batch_;
  clients_.sender->send(std::move(request),
                        [me = self<polling_client_session>(), which](const outcome& response) {
                          me->posted(response, which);
                        });
}

void polling_client_session::posted(const outcome& response, attempt which) {
  if (!response && which == attempt::first) return post(attempt::last);
  if (!response) return end(response.error());
  if (response->status == 202) return post(attempt::first);
  // The server has ended the session. Its last frames may still be in the answer to the poll.
  if (response->status == 404) return;
  if (response->status != 204) return end(describe_refusal(response->status, response->body));
  if (said_goodbye()) return end("");
  sent_bytes_ += std::exchange(batch_, {}).size();
  sending_ = false;
  proceed();
}

void polling_client_session::poll(attempt which) {
  polling_ = true;
  clients_.poller->send(request_at("GET", received_bytes_),
                        [me = self<polling_client_session>(), which](const outcome& response) {
                          me->polled(response, which);
                        });
}

void polling_client_session::polled(const outcome& response, attempt which) {
  if (!response && which == attempt::first) return poll(attempt::last);
  if (!response) return end(response.error());
  if (response->status == 404 && said_goodbye()) return end("");
  if (response->status != 200 && response->status != 204)
    return end(describe_refusal(response->status, response->body));
  polling_ = false;
  received_bytes_ += response->body.size();
  deliver(response->body);
  proceed();
}

}  // namespace starling::transports
