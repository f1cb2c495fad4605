// Any bytes as a job in JSON, as one in a form, and as a result.

#include "deploy/jobs/job_json.hpp"
#include "deploy/jobs/result_check.hpp"
#include "tests/fuzz/require.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::deploy;
  const std::string body(data, data + size);
  try {
    if (body.starts_with('{')) {
      const auto object = parse_object(body);
      require(object == web_json::parse(body));
    }
    if (body.find("\"seal\"") != std::string::npos) check_result(parse_object(body));
    auto what = job_from(http_request{
        "POST",
        "/",
        {{"content-type", body.starts_with("--") ? "multipart/form-data; boundary=x" : ""}},
        body});
    complete(what);
    require(described(job_from(described(what))) == described(what));
  } catch (const http_error& why) {
    require(why.status / 100 == 4);
  }
  return 0;
}
