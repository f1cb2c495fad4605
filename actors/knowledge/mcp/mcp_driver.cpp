#include "actors/knowledge/mcp/mcp_driver.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

#include "actors/jobs/format/json_text.hpp"
#include "actors/knowledge/agent/agent_driver.hpp"
#include "actors/knowledge/mcp/tools_driver.hpp"

namespace starling::knowledge {

namespace {

/// Has no handshake: each request names it.
constexpr std::string_view mcp_stateless_version = "2026-07-28";
constexpr std::size_t mcp_batch_max = 64;

/// Those that `initialize` negotiates, newest first.
constexpr std::array<std::string_view, 4> mcp_versions{"2025-11-25", "2025-06-18", "2025-03-26",
                                                       "2024-11-05"};

/// The codes of JSON-RPC 2.0.
enum class rpc_code : int {
  parse_error = -32700,
  invalid_request = -32600,
  unknown_method = -32601,
  invalid_parameters = -32602,
  internal_error = -32603,
  unsupported_version = -32022,
};

struct rpc_error : std::runtime_error {
  rpc_error(rpc_code what, const std::string& message, mcp_json details = {})
      : runtime_error(message), code(what), data(std::move(details)) {}
  rpc_code code;
  mcp_json data;
};

/// A tool's failure is a result, so that the assistant reads it and can correct its call.
mcp_json mcp_tool_result(agent& local, const mcp_json& parameters) {
  const auto name = parameters.value("name", mcp_json());
  const auto& tools = mcp_tools();
  const auto tool = std::find_if(tools.begin(), tools.end(),
                                 [&](const mcp_json& one) { return one.at("name") == name; });
  if (tool == tools.end()) {
    throw rpc_error(rpc_code::invalid_parameters,
                    "unknown tool (accepted: remember, recall, learn, best, list, update, forget)");
  }
  const auto content = [](const std::string& text) {
    return mcp_json::array({{{"type", "text"}, {"text", text}}});
  };
  try {
    auto arguments = parameters.value("arguments", mcp_json());
    if (arguments.is_null()) arguments = mcp_json::object();
    check_mcp_arguments(arguments, tool->at("inputSchema"));
    const auto result = call_mcp_tool(local, name.get<std::string>(), arguments);
    return {{"content", content(actors::as_text(result))},
            {"structuredContent", result},
            {"isError", false}};
  } catch (const std::exception& problem) {
    return {{"content", content(problem.what())}, {"isError", true}};
  }
}

mcp_json stateless_mcp_result(agent& local, const mcp_json& method, const mcp_json& parameters,
                              const mcp_json& requested, std::string_view version) {
  const auto supported = mcp_json::array({mcp_stateless_version});
  if (!requested.is_null() && requested != supported.front())
    throw rpc_error(rpc_code::unsupported_version, "unsupported protocol version",
                    {{"supported", supported}, {"requested", requested}});
  constexpr const char* capabilities = "io.modelcontextprotocol/clientCapabilities";
  if (!requested.is_null() && !parameters.at("_meta").value(capabilities, mcp_json()).is_object())
    throw rpc_error(rpc_code::invalid_parameters,
                    std::string("_meta lacks the object ") + capabilities);
  mcp_json result{{"cacheScope", "public"}, {"ttlMs", 0}};
  if (method == "server/discover") {
    result["supportedVersions"] = supported;
    result["capabilities"]["tools"] = mcp_json::object();
  } else if (method == "tools/list") {
    result["tools"] = mcp_tools();
  } else if (method == "tools/call") {
    result = mcp_tool_result(local, parameters);
  } else {
    throw rpc_error(rpc_code::unknown_method, "unknown method");
  }
  result["resultType"] = "complete";
  result["_meta"]["io.modelcontextprotocol/serverInfo"] = {{"name", "starling"},
                                                           {"version", version}};
  return result;
}

mcp_json mcp_result(agent& local, const mcp_json& request, std::string_view version) {
  const auto& method = request.at("method");
  const auto parameters = request.value("params", mcp_json::object());
  if (!parameters.is_object())
    throw rpc_error(rpc_code::invalid_parameters, "params is not an object");
  const auto meta = parameters.value("_meta", mcp_json());
  const auto requested = meta.is_object()
                             ? meta.value("io.modelcontextprotocol/protocolVersion", mcp_json())
                             : mcp_json();
  if (method == "server/discover" || (method != "initialize" && !requested.is_null()))
    return stateless_mcp_result(local, method, parameters, requested, version);
  if (method == "ping") return mcp_json::object();
  if (method == "tools/list") return {{"tools", mcp_tools()}};
  if (method == "tools/call") return mcp_tool_result(local, parameters);
  if (method != "initialize") throw rpc_error(rpc_code::unknown_method, "unknown method");
  const auto wanted = parameters.value("protocolVersion", mcp_json());
  const bool is_known =
      wanted.is_string() && std::ranges::count(mcp_versions, wanted.get<std::string>()) > 0;
  return {{"protocolVersion", is_known ? wanted : mcp_json(mcp_versions.front())},
          {"capabilities", {{"tools", mcp_json::object()}}},
          {"serverInfo", {{"name", "starling"}, {"version", version}}}};
}

mcp_json parse_mcp_message(std::string_view message) {
  if (message.size() > mcp_message_bytes_max)
    throw rpc_error(rpc_code::invalid_request, "the message exceeds 1 MiB");
  try {
    const auto start = message.find_first_not_of(" \t");
    if (start == message.npos || message[start] != '[') return actors::parse_object(message);
    auto wrapped = actors::parse_object(R"({"":)" + std::string(message) + '}');
    if (wrapped.size() == 1 && !wrapped[""].empty() && wrapped[""].size() <= mcp_batch_max)
      return wrapped[""];
    throw rpc_error(rpc_code::invalid_request, "a batch has 1 to 64 requests");
  } catch (const actors::job_error& problem) {
    throw rpc_error(rpc_code::parse_error, problem.what());
  }
}

using mcp_handler = std::function<mcp_json(const mcp_json&)>;

mcp_json rpc_failure(const mcp_json& id, const rpc_error& problem) {
  mcp_json cause{{"code", static_cast<int>(problem.code)}, {"message", problem.what()}};
  if (!problem.data.is_null()) cause["data"] = problem.data;
  if (id.is_null()) return {{"jsonrpc", "2.0"}, {"error", cause}};
  return {{"jsonrpc", "2.0"}, {"id", id}, {"error", cause}};
}

/// Null for a notification or a response.
mcp_json answer_rpc(const mcp_json& request, const mcp_handler& handle) {
  if (request.contains("result") || request.contains("error")) return nullptr;
  mcp_json id = request.contains("id") ? request.at("id") : mcp_json();
  if (!id.is_string() && !id.is_number()) id = nullptr;
  try {
    if (!request.is_object() || request.value("jsonrpc", mcp_json()) != "2.0" ||
        !request.value("method", mcp_json()).is_string() ||
        (request.contains("id") && id.is_null()))
      throw rpc_error(rpc_code::invalid_request, "not a request of JSON-RPC 2.0");
    if (id.is_null()) return nullptr;
    const auto result = handle(request);
    return {{"jsonrpc", "2.0"}, {"id", id}, {"result", result}};
  } catch (const rpc_error& problem) {
    return rpc_failure(id, problem);
  }
}

std::string answer_rpc_line(std::string_view message, const mcp_handler& handle) try {
  const auto requests = parse_mcp_message(message);
  mcp_json answers;
  if (requests.is_array()) {
    for (const auto& request : requests) {
      if (auto answer = answer_rpc(request, handle); !answer.is_null())
        answers.push_back(std::move(answer));
    }
  } else {
    answers = answer_rpc(requests, handle);
  }
  return answers.is_null() ? "" : actors::as_text(answers);
} catch (const rpc_error& problem) {
  return actors::as_text(rpc_failure(nullptr, problem));
}

}  // namespace

std::string answer_mcp_message(agent& local, std::string_view message, std::string_view version) {
  return answer_rpc_line(
      message, [&](const mcp_json& request) { return mcp_result(local, request, version); });
}

std::string reject_mcp_message(std::string_view message, const std::string& reason) {
  return answer_rpc_line(message, [&](const mcp_json& /*request*/) -> mcp_json {
    throw rpc_error(rpc_code::internal_error, reason);
  });
}

}  // namespace starling::knowledge
