#include "transports/http/multipart.hpp"

#include <doctest/doctest.h>

using namespace starling::transports;

TEST_CASE("the parts of a form are found by name, and one that is cut short is refused") {
  http_request form{
      "POST",
      "/",
      {{"content-type", "multipart/form-data; boundary=\"x\""}},
      "--x\r\nContent-Disposition: form-data; filename=\"b\"; name=\"a\"\r\n\r\n1--x\r\n"
      "\r\n--x\r\nContent-Disposition: form-data;name=b\r\nContent-Type: a/b\r\n\r\n\r\n--x--"};
  CHECK(form_parts(form) == std::map<std::string, std::string_view>{{"a", "1--x\r\n"}, {"b", ""}});
  while (!form.body.empty()) {
    form.body.pop_back();
    CHECK_THROWS_AS(form_parts(form), http_error);
  }
}
