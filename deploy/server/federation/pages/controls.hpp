#pragma once

#include "deploy/server/api/url_query.hpp"
#include "deploy/server/federation/plan/views.hpp"

namespace starling::deploy::federation {

// What workspace.js acts on. All text is escaped here, and each control has an id, by which it
// keeps its focus and value when the page is refreshed.

/// HTML by id, in order. A page replaces only the parts that have changed.
using page_parts = std::vector<std::pair<std::string, std::string>>;

/// The script of a page whose parts come from this path.
std::string workspace_script(const std::string& path);

/// Opens the view with these parameters.
std::string link_html(const std::string& text, const url_query& view);
/// Posts to the path, with the `reason` that its row has.
std::string button_html(const std::string& text, const std::string& path);
/// A row of controls, with a place for the answer.
std::string controls_html(const std::string& controls);
/// Text with its line ends. Characters that could hide or reorder it are shown as escapes.
std::string lines_html(const std::string& text);
std::string details_html(const std::string& id, const std::string& title, const std::string& body,
                         bool is_open = false);

}  // namespace starling::deploy::federation
