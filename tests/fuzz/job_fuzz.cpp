// Any bytes as a job in JSON, as one in a form, and as a result.

#include "actors/jobs/format/result_check.hpp"
#include "deploy/server/api/posted_job.hpp"
#include "tests/fuzz/require.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace starling::actors;
  using namespace starling::deploy;
  const std::string body(data, data + size);
  try {
    if (body.starts_with('{')) {
      const auto object = parse_object(body);
      require(object == web_json::parse(body));
    }
    if (body.find("\"seal\"") != std::string::npos) check_result(parse_object(body));
    auto what = posted_job(http_request{
        "POST",
        "/",
        {{"content-type", body.starts_with("--") ? "multipart/form-data; boundary=x" : ""}},
        body});
    complete(what);
    require(described(job_from(described(what))) == described(what));
  } catch (const http_error& why) {
    require(why.status / 100 == 4);
  } catch (const job_error& why) {
    require(to_http_error(why).status / 100 == 4);
  }
  return 0;
}
