#include "optimizers/datasets/formats/xml_part.hpp"

#include <expat.h>

#include <algorithm>
#include <exception>
#include <memory>
#include <new>
#include <span>
#include <utility>
#include <vector>

#include "optimizers/datasets/formats/converted_table.hpp"

namespace starling::optimizers {
namespace {

std::string_view without_xml_prefix(std::string_view name) {
  return name.substr(name.find(':') + 1);  // npos + 1 is 0
}

class xml_stream {
 public:
  xml_stream(std::string name, xml_handler& handler)
      : name_(std::move(name)),
        handler_(handler),
        parser_(XML_ParserCreate(nullptr), XML_ParserFree) {
    if (!parser_) throw std::bad_alloc();
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(
        parser_.get(),
        [](void* self, const char* element, const char** attributes) {
          guarded(self, [=](xml_stream& s) { return s.start(element, attributes); });
        },
        [](void* self, const char* element) {
          guarded(self, [=](xml_stream& s) { return s.end(element); });
        });
    XML_SetCharacterDataHandler(parser_.get(), [](void* self, const char* text, int size) {
      guarded(self, [=](xml_stream& s) { return s.text({text, static_cast<std::size_t>(size)}); });
    });
    XML_SetStartDoctypeDeclHandler(
        parser_.get(), [](void* self, const char*, const char*, const char*, int) {
          guarded(self, [](xml_stream& s) { return s.reject("a DOCTYPE"); });
        });
  }
  xml_stream(const xml_stream&) = delete;
  xml_stream& operator=(const xml_stream&) = delete;

  std::optional<data_error> feed(std::span<const unsigned char> bytes, bool last) {
    bytes_since_event_ += bytes.size();
    const auto status = XML_Parse(parser_.get(), reinterpret_cast<const char*>(bytes.data()),
                                  static_cast<int>(bytes.size()), last ? 1 : 0);
    if (thrown_) std::rethrow_exception(thrown_);
    if (error_) return error_;
    if (status != XML_STATUS_OK) return reject(XML_ErrorString(XML_GetErrorCode(parser_.get())));
    if (bytes_since_event_ > xml_token_bytes_max) return reject("a tag that is too long");
    return std::nullopt;
  }

 private:
  /// No exception may pass through Expat's frames, and it may call again after it was stopped.
  template <class Event>
  static void guarded(void* self, Event event) {
    auto& s = *static_cast<xml_stream*>(self);
    if (s.error_ || s.thrown_) return;
    s.bytes_since_event_ = 0;
    try {
      s.error_ = event(s);
    } catch (...) {
      s.thrown_ = std::current_exception();
    }
    if (s.error_ || s.thrown_) XML_StopParser(s.parser_.get(), XML_FALSE);
  }

  std::optional<data_error> start(const char* element, const char* const* attributes) {
    if (++depth_ > xml_depth_max) return reject("elements that are nested too deeply");
    text_.clear();
    return handler_.start(without_xml_prefix(element), xml_attributes(attributes));
  }
  std::optional<data_error> end(const char* element) {
    --depth_;
    auto wrong = handler_.end(without_xml_prefix(element), text_);
    text_.clear();
    return wrong;
  }
  std::optional<data_error> text(std::string_view more) {
    text_ += more;
    if (text_.size() > xml_token_bytes_max) return reject("a text that is too long");
    return std::nullopt;
  }
  [[nodiscard]] std::optional<data_error> reject(const std::string& found) const {
    return error_on_line(0, "XML as spreadsheets write it in " + name_, found);
  }

  std::string name_;
  xml_handler& handler_;
  std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser_;
  std::string text_;
  std::size_t depth_ = 0;
  std::size_t bytes_since_event_ = 0;
  std::optional<data_error> error_;
  std::exception_ptr thrown_;
};

}  // namespace

std::string_view xml_attributes::operator[](std::string_view name) const {
  for (const char* const* pair = pairs_; *pair != nullptr; pair += 2) {
    if (without_xml_prefix(pair[0]) == name) return pair[1];
  }
  return {};
}

std::optional<data_error> read_xml_part(const zip_archive& archive, const std::string& name,
                                        std::uint64_t bytes_max, xml_handler& handler) {
  constexpr std::uint64_t chunk_bytes = 1U << 16U;
  const auto damaged = [&name](const data_error& e) {
    return error_on_line(0, e.expected + " in " + name, e.found);
  };
  const auto entry = std::ranges::find(archive.entries(), name, &zip_entry::name);
  if (entry == archive.entries().end()) return error_on_line(0, name + " in the workbook", "none");
  if (entry->size > bytes_max) {
    return damaged({.expected = "at most " + std::to_string(bytes_max) + " bytes, unpacked,",
                    .found = std::to_string(entry->size)});
  }
  auto member = archive.member(*entry);
  if (!member) return damaged(member.error());
  xml_stream stream(name, handler);
  std::vector<unsigned char> chunk;
  for (std::uint64_t left = entry->size; left > 0; left -= chunk.size()) {
    chunk.resize(std::min(left, chunk_bytes));
    if (const auto read = member->read(chunk, "XML"); !read) return damaged(read.error());
    if (auto wrong = stream.feed(chunk, false)) return wrong;
  }
  if (const auto whole = member->expect_end(); !whole) return damaged(whole.error());
  return stream.feed({}, true);
}

}  // namespace starling::optimizers
