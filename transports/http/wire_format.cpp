#include "transports/http/wire_format.hpp"

#include <utility>  // before Asio, which uses std::exchange without it

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

namespace starling::transports {

namespace http = boost::beast::http;

namespace {

template <bool IsRequest>
struct bounded_parser : http::parser<IsRequest, http::string_body> {
  /// Beast allows the first line 8 KiB, and the fields as much, but only within one call.
  static constexpr std::size_t head_bytes_max = 16 << 10;
  /// Beast does not limit the extensions and the trailer of a chunked body.
  static constexpr std::size_t unparsed_bytes_max = 256 << 10;
  std::size_t head_bytes = 0;

  /// Returns whether the head, or with `whole` the message, is complete.
  bool consume(std::string& bytes, bool whole) {
    while (!(whole ? this->is_done() : this->is_header_done())) {
      if (bytes.empty()) return false;
      boost::system::error_code error;
      const bool in_head = !this->is_header_done();
      this->eager(!in_head);
      const auto parsed = this->put(boost::asio::buffer(bytes), error);
      bytes.erase(0, parsed);
      if (in_head) head_bytes += parsed;
      if (error == http::error::body_limit)
        throw http_error(413, "too_large", "the body exceeds 51 MiB");
      if (error == http::error::header_limit || head_bytes > head_bytes_max ||
          (error && bytes.size() > unparsed_bytes_max))
        throw http_error(head_bytes == 0 ? 414 : 431, "too_large", "the header exceeds 8 KiB");
      if (error == http::error::need_more) return false;
      if (!error) continue;
      throw http_error(error == http::error::bad_version ? 505 : 400, "malformed",
                       "this is not HTTP/1.1: " + error.message());
    }
    return true;
  }
};

/// The authority of a target in absolute form replaces the Host field (RFC 9112, 3.2.2).
void set_target(http_request& request, std::string target) {
  if (const auto scheme = target.find("://"); !target.starts_with('/') && scheme != target.npos) {
    target.erase(0, scheme + 3);
    const auto path = target.find_first_of("/?#");
    request.fields["host"] = target.substr(0, path);
    target.erase(0, path);
    if (!target.starts_with('/')) target.insert(0, "/");
  }
  request.path = target.substr(0, target.find('?'));
  request.query = target.erase(0, request.path.size() + 1);
}

/// Whether whoever relays a response writes this field anew.
bool describes_transfer(http::field name) {
  using enum http::field;
  return name == connection || name == keep_alive || name == transfer_encoding ||
         name == content_length || name == content_type;
}

}  // namespace

struct http_request_parser::state : bounded_parser<true> {};
struct http_response_parser::state : bounded_parser<false> {};

http_request_parser::http_request_parser(std::size_t body_bytes_max)
    : state_(std::make_shared<state>()) {
  state_->body_limit(body_bytes_max);
}

std::optional<http_request> http_request_parser::read_head(std::string& bytes) {
  if (!state_->consume(bytes, false)) return std::nullopt;
  const auto& head = state_->get();
  http_request request{std::string(head.method_string()), ""};
  for (const auto& field : head) {
    std::string name(field.name_string());
    for (char& c : name) c = static_cast<char>(std::tolower(c));
    request.fields[name] = std::string(field.value());
  }
  set_target(request, std::string(head.target()));
  const bool is_1_1 = head.version() == 11;
  request.keep_alive = is_1_1 && state_->keep_alive();
  request.chunked = state_->chunked();
  request.expects_continue = is_1_1 && boost::beast::iequals(head["expect"], "100-continue");
  request.has_valid_host = !is_1_1 || head.count("host") == 1;
  return request;
}

std::optional<std::string> http_request_parser::read_body(std::string& bytes) {
  if (!state_->consume(bytes, true)) return std::nullopt;
  return std::move(state_->get().body());
}

std::size_t http_request_parser::body_bytes() const {
  return state_->content_length().value_or(state_->get().body().size());
}

http_response_parser::http_response_parser(std::size_t body_bytes_max, bool head_only)
    : state_(std::make_shared<state>()) {
  state_->skip(head_only);
  state_->body_limit(body_bytes_max);
}

std::optional<http_response> http_response_parser::read(std::string& bytes, bool closed) {
  const bool complete = state_->consume(bytes, true);
  if (!complete && !(closed && state_->is_header_done() && state_->need_eof())) return std::nullopt;
  auto& message = state_->get();
  http_response response{static_cast<int>(message.result_int()), std::move(message.body())};
  response.status_line = (message.version() == 11 ? "HTTP/1.1 " : "HTTP/1.0 ") +
                         std::to_string(response.status) + ' ' + std::string(message.reason());
  response.keep_alive = complete && state_->keep_alive();
  response.type = std::string(message["content-type"]);
  for (const auto& field : message) {
    if (describes_transfer(field.name())) continue;
    response.fields += std::string(field.name_string()) + ": " + std::string(field.value());
    response.fields += "\r\n";
  }
  return response;
}

std::string status_text(int status) {
  const std::string reason(http::obsolete_reason(http::int_to_status(status)));
  return std::to_string(status) + ' ' + reason;
}

std::string serialize_head(const http_request& request) {
  auto head = request.method + ' ' + request.path;
  if (!request.query.empty()) head += '?' + request.query;
  head += " HTTP/1.1\r\n";
  for (const auto& [name, value] : request.fields)
    head.append(name).append(": ").append(value).append("\r\n");
  if (request.method == "CONNECT") return head + "\r\n";
  return head + "Content-Length: " + std::to_string(request.body.size()) + "\r\n\r\n";
}

std::string serialize_head(const http_response& response) {
  auto head = "HTTP/1.1 " + status_text(response.status) + "\r\n" + response.fields;
  if (response.status == 101 || response.status == 204) return head + "\r\n";
  head += "Content-Type: " + response.type + "\r\n";
  if (!response.stream) head += "Content-Length: " + std::to_string(response.body.size()) + "\r\n";
  return head + "\r\n";
}

}  // namespace starling::transports
