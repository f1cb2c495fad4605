#include "optimizers/datasets/formats/xml_part.hpp"

#include <doctest/doctest.h>

#include <sstream>

#include "tests/optimizers/datasets/array/written.hpp"

using namespace starling::optimizers;

namespace {

class event_log final : public xml_handler {
 public:
  std::string events;

  std::optional<data_error> start(std::string_view name, const xml_attributes& a) override {
    events.append("<").append(name).append(a["id"]);
    return std::nullopt;
  }
  std::optional<data_error> end(std::string_view /*name*/, std::string_view text) override {
    events.append(text).append(">");
    return std::nullopt;
  }
};

/// The events, or what was found instead.
std::string events_of(const std::string& xml, std::uint64_t bytes_max = 1U << 24U) {
  const auto bytes = written::zip({{"a.xml", xml}}, true);
  const auto archive = zip_archive::open(std::make_shared<std::istringstream>(bytes), "a").value();
  event_log log;
  const auto wrong = read_xml_part(archive, "a.xml", bytes_max, log);
  return wrong ? wrong->found : log.events;
}

}  // namespace

TEST_CASE("XML elements come without prefixes and with their text unescaped") {
  CHECK(events_of("<x:a r:id='1'><b>&lt;&#233;</b></x:a>") == "<a1<b<é>>");
}

TEST_CASE("XML with entities, too deep, too long or cut is rejected") {
  CHECK(events_of("<!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>") == "a DOCTYPE");
  std::string deep;
  for (std::size_t i = 0; i <= xml_depth_max; ++i) deep += "<a>";
  CHECK(events_of(deep) == "elements that are nested too deeply");
  CHECK(events_of("<a>" + std::string(xml_token_bytes_max + 1, 'x')) == "a text that is too long");
  CHECK(events_of("<a></a>", 6) == "7");
  CHECK(events_of("<a>") == "no element found");
}
