#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "messages/types/result.hpp"
#include "transports/http/message.hpp"

namespace starling::deploy {

inline constexpr std::size_t scrape_bytes_max = std::size_t{1} << 20U;
inline constexpr std::size_t samples_max = 4'096;

/// What a GET of `/metrics` at HOST:PORT consists of; the answer ends with its connection.
std::string scrape_request(const std::string& address, const std::string& token = {});

/// The body of the response that `read` returns. Errors: not HTTP, cut short, too long, or another
/// status than 200.
messages::result<std::string, std::string> scraped_body(
    const std::function<std::optional<transports::http_response>()>& read);
/// The same for all the bytes that a connection has carried.
messages::result<std::string, std::string> http_body(std::string answer);

/// Figures by name, those with labels summed up; histograms' buckets are left out.
using metric_values = std::map<std::string, double, std::less<>>;
/// Among these: the part of starling_proposals_refused_total whose updates were used all the same.
inline constexpr const char* used_updates_figure = "refused but used";

/// Reads Prometheus' text format, version 0.0.4. Any text gives values or one sentence.
messages::result<metric_values, std::string> read_metrics(std::string_view text);

}  // namespace starling::deploy
