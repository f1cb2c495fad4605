#include "transports/http/async/forward_driver.hpp"

#include "transports/http/async/client_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/post.hpp>

#include <mutex>

#include "transports/http/channel_host_driver.hpp"

namespace starling::transports {

namespace {

/// Copies bytes both ways, and closes both connections when either ends.
class byte_relay : public std::enable_shared_from_this<byte_relay> {
 public:
  byte_relay(http_upgrade client, byte_stream server)
      : client_(std::move(client)), server_(std::move(server)) {}

  /// `first` goes to the client before anything else.
  void start(std::string first) {
    first_ = std::move(first);
    write(down_, boost::asio::buffer(first_));
    read(up_);
  }

 private:
  struct direction {
    direction(byte_stream& source, byte_stream& sink) : from(source), to(sink) {}
    byte_stream& from;
    byte_stream& to;
    std::array<char, 32'768> buffer;  ///< Uninitialised, so an idle relay touches few pages.
  };

  void read(direction& way) {
    way.from.async_read_some(
        boost::asio::buffer(way.buffer),
        [self = shared_from_this(), &way](byte_stream::error_code error, std::size_t size) {
          if (error) return self->close();
          self->write(way, boost::asio::buffer(way.buffer.data(), size));
        });
  }

  void write(direction& way, boost::asio::const_buffer rest) {
    if (rest.size() == 0) return read(way);
    way.to.async_write_some(rest, [self = shared_from_this(), &way, rest](
                                      byte_stream::error_code error, std::size_t size) {
      if (error) return self->close();
      self->write(way, rest + size);
    });
  }

  void close() {
    client_.stream.close();
    server_.close();
  }

  http_upgrade client_;
  byte_stream server_;
  std::string first_;
  direction up_{client_.stream, server_};
  direction down_{server_, client_.stream};
};

/// Passes the answer from the I/O thread to the thread of the route's pool.
struct forwarded_answer {
  std::mutex mutex;
  std::optional<messages::result<http_response, std::string>> result;
};

http_response await_answer(const std::shared_ptr<forwarded_answer>& answer) {
  const auto resume = [answer] {
    const std::scoped_lock lock(answer->mutex);
    if (!answer->result) return await_answer(answer);
    auto& result = *answer->result;
    if (result) return *std::move(result);
    throw http_error(503, "unreachable", "the request could not be forwarded: " + result.error(),
                     "Retry-After: 1\r\n");
  };
  return {.deferred = resume, .deferred_for = std::chrono::minutes(1)};
}

http_request forwarded_copy(const http_request& request) {
  http_request copy{request.method == "HEAD" ? "GET" : request.method, request.path, request.fields,
                    request.body, request.query};
  for (const char* name : {"content-length", "transfer-encoding", "expect", "keep-alive"})
    copy.fields.erase(name);
  copy.fields["connection"] = request.fields.contains("upgrade") ? "upgrade" : "close";
  // The guard has compared it with the Host that is replaced now.
  copy.fields.erase("origin");
  auto& clients = copy.fields["x-forwarded-for"];
  clients += (clients.empty() ? "" : ", ") + request.session->address;
  return copy;
}

void relay_after_upgrade(http_response& response, std::shared_ptr<async_http_client> client) {
  response.fields += "Connection: upgrade\r\n";
  response.upgrade = [client = std::move(client),
                      head = serialize_head(response)](http_upgrade taken) {
    auto first = head + client->stream().received;
    std::make_shared<byte_relay>(std::move(taken), client->stream().release())
        ->start(std::move(first));
  };
}

}  // namespace

http_response forward_request(const http_request& request, const std::string& address,
                              messages::duration timeout) {
  constexpr auto connect_max = std::chrono::seconds(5);
  constexpr std::size_t response_bytes_max = std::size_t{1} << 30U;
  auto& context = request.session->channels->context();
  auto answer = std::make_shared<forwarded_answer>();
  auto client = std::make_shared<async_http_client>(
      context, http_target{parse_http_url(address)}, connect_max,
      http_limits{timeout, false, response_bytes_max});
  auto on_response = [answer, weak = std::weak_ptr(client), wake = request.session->wake](
                         messages::result<http_response, std::string> result) {
    if (result && result->status == 101) relay_after_upgrade(*result, weak.lock());
    const std::scoped_lock lock(answer->mutex);
    answer->result = std::move(result);
    wake();
  };
  boost::asio::post(context, [client, copy = forwarded_copy(request), on_response]() mutable {
    client->send(std::move(copy), std::move(on_response));
  });
  return await_answer(answer);
}

}  // namespace starling::transports
