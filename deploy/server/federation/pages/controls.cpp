#include "deploy/server/federation/pages/controls.hpp"

#include <sstream>

#include "deploy/server/federation/pages/workspace.js.hpp"

namespace starling::deploy::federation {

std::string workspace_script(const std::string& path) {
  return "const partsPath = " + actors::as_text(path) + ";\n" + std::string(embedded::workspace_js);
}

std::string link_html(const std::string& text, const url_query& view) {
  const auto target = page_text(url_query_text(view));
  return "<a id=\"to-" + target + "\" href=\"#" + target + "\">" + page_text(text) + "</a>";
}

std::string button_html(const std::string& text, const std::string& path) {
  return "<button id=\"" + page_text(path) + "\" data-post=\"" + page_text(path) + "\">" +
         page_text(text) + "</button>";
}

std::string controls_html(const std::string& controls) {
  return "<div class=\"player\">" + controls + "<output></output></div>";
}

std::string lines_html(const std::string& text) {
  std::string html = "<pre class=\"disclosure\">";
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line); html += '\n') {
    if (line.ends_with('\r')) line.pop_back();
    const auto indent = std::min(line.find_first_not_of('\t'), line.size());
    html += line.substr(0, indent) + page_text(line.substr(indent));
  }
  return html + "</pre>";
}

std::string details_html(const std::string& id, const std::string& title, const std::string& body,
                         bool is_open) {
  return "<details id=\"" + page_text(id) + (is_open ? "\" open>" : "\">") +
         "<summary id=\"title-" + page_text(id) + "\">" + page_text(title) + "</summary>" + body +
         "</details>";
}

}  // namespace starling::deploy::federation
