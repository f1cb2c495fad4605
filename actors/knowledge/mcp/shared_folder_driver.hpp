#pragma once

#include <deque>
#include <filesystem>
#include <optional>
#include "actors/knowledge/mcp/mcp_driver.hpp"
#include "actors/system/descriptor_driver.hpp"

namespace starling::knowledge {

/// The standard streams of an MCP server. Of the processes with one folder, one runs the agent. The
/// others pass their requests to it through a socket in the folder, and take over when it ends.
class mcp_streams {
 public:
  /// `folder` may be empty. Requests from processes with other `settings` are rejected.
  mcp_streams(const std::filesystem::path& folder, const std::string& settings);
  mcp_streams(const mcp_streams&) = delete;
  mcp_streams& operator=(const mcp_streams&) = delete;
  ~mcp_streams();

  /// Tries to become the process that runs the agent.
  bool owns_folder();
  /// Each handles what arrives within 100 ms, and returns false once the client has ended.
  bool forward();
  bool serve(agent& local, std::string_view version);

 private:
  void read_input();
  void answer_other_process(agent& local, std::string_view version);
  [[nodiscard]] bool is_open() const;

  std::optional<actors::descriptor> folder_;
  std::optional<actors::descriptor> listener_;
  std::string settings_hash_;
  std::string partial_line_;
  std::deque<std::string> requests_;
  bool has_ended_ = false;
};

}  // namespace starling::knowledge
