#include "transports/http/channel/polling_server_driver.hpp"

#include <charconv>

#include "transports/channel/now_driver.hpp"

namespace starling::transports {

namespace {

std::uint64_t stream_offset_of(const http_request& request) {
  constexpr std::string_view key = "offset=";
  if (request.query.starts_with(key)) {
    std::uint64_t offset = 0;
    const char* end = request.query.data() + request.query.size();
    const auto read = std::from_chars(request.query.data() + key.size(), end, offset);
    if (read.ec == std::errc{} && read.ptr == end) return offset;
  }
  throw http_error(400, "invalid", "the query must be offset=NUMBER");
}

void call_and_clear(std::function<void()>& callback) {
  if (const auto taken = std::exchange(callback, nullptr)) taken();
}

}  // namespace

http_error unknown_polling_session() {
  return {404, "not_found", "this session has ended, or was opened at another server"};
}

polling_server_session::polling_server_session(boost::asio::io_context& context,
                                               const channel_options& options,
                                               std::function<void()> ended)
    : polling_session(context, options), ended_(std::move(ended)), last_request_(now()) {}

http_response polling_server_session::receive(const http_request& request) {
  last_request_ = now();
  if (request.body.size() > batch_bytes_max) {
    throw http_error(413, "too_large",
                     "the body exceeds " + std::to_string(batch_bytes_max) + " bytes here");
  }
  return take_batch(request, true);
}

http_response polling_server_session::take_batch(const http_request& request, bool may_wait) {
  const auto offset = stream_offset_of(request);
  if (offset <= received_bytes_ && received_bytes_ - offset == request.body.size()) return {204};
  if (offset != received_bytes_) reject_offset();
  if (deliver()) {
    received_bytes_ += request.body.size();
    deliver(request.body);
    return {204};
  }
  if (over()) throw unknown_polling_session();
  if (!may_wait) return {202, "", batch_media_type};
  wake_sender_ = request.session->wake;
  const auto retry = [me = self<polling_server_session>(), &request] {
    return me->take_batch(request, false);
  };
  return {.deferred = retry, .deferred_for = poll_interval()};
}

http_response polling_server_session::poll(const http_request& request) {
  last_request_ = now();
  const auto offset = stream_offset_of(request);
  if (offset != sent_bytes_ && offset != sent_bytes_ - last_batch_.size()) reject_offset();
  const auto number = ++polls_;
  call_and_clear(wake_poll_);
  if (offset != sent_bytes_) return {200, last_batch_, batch_media_type};
  if (auto response = answer_poll(number); response.status == 200) return response;
  wake_poll_ = request.session->wake;
  return {
      .deferred = [me = self<polling_server_session>(), number] { return me->answer_poll(number); },
      .deferred_for = poll_interval()};
}

http_response polling_server_session::answer_poll(std::uint64_t number) {
  if (over()) throw unknown_polling_session();
  if (number != polls_) return {204};
  wake_poll_ = nullptr;
  next_batch().swap(last_batch_);  // assigning an empty one would keep the memory
  if (last_batch_.empty()) return {204};
  sent_bytes_ += last_batch_.size();
  if (said_goodbye()) end("");
  return {200, last_batch_, batch_media_type};
}

void polling_server_session::reject_offset() {
  constexpr const char* reason = "a request of the session was lost or came out of order";
  count_refused();
  end(reason);
  throw http_error(409, "wrong_offset", reason);
}

void polling_server_session::proceed() {
  if (deliver()) call_and_clear(wake_sender_);
  call_and_clear(wake_poll_);
}

void polling_server_session::on_end() {
  call_and_clear(wake_sender_);
  call_and_clear(wake_poll_);
  call_and_clear(ended_);
}

void polling_server_session::tick() {
  if (now() - last_request_ >= options_.silence_max) end("nothing was received in time");
}

}  // namespace starling::transports
