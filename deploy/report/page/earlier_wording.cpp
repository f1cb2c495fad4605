#include "deploy/report/page/earlier_wording.hpp"

#include <string_view>
#include <utility>

namespace starling::deploy {

std::string in_present_wording(std::string page) {
  static constexpr std::pair<std::string_view, std::string_view> phrases[] = {
      {"seat, no guest heard", "seat without a guest"},
      {"How much of what the honest nodes combined came from each node&#39;s proposals",
       "Each node&#39;s influence on the honest nodes&#39; aggregates"},
      {"As combined on host", "As aggregated on host"},
      {"</b> combines, ", "</b> aggregates, "},
      {"Not needed, and no refusals", "Unused, but not rejected"},
      {"Rules and refusals", "Rules and rejections"},
      {"Which rule combined, and each refusal by peer, reason and rule, with what was measured the "
       "last time",
       "The rules in use, and the rejections by peer, reason and rule, each with its last "
       "measurement"},
      {"No proposal was refused", "No update was rejected"},
      {"Refused proposals", "Rejected updates"},
      {"Refusals by ", "Rejections by "},
      {"Whose proposals were refused", "Whose updates were rejected"},
      {" refused most, of ", " most often rejected, of "},
      {"Proposals refused", "Updates rejected"},
      {"is no tour of", "is not a tour of"},
      {"not heard", "no update"},
      {"the honest nodes&#39; mean model", "the final model"},
      {"mean of the honest nodes", "all nodes combined"},
      {"least to greatest of them", "range of honest nodes"},
      {"worst to best of them", "range of honest nodes"},
      {"Of the honest nodes&#39; mean.", "Of all nodes combined."},
      {"median of the honest nodes", "median of the nodes"},
      {"the honest nodes&#39; mean policy", "the nodes&#39; combined policy"},
      {"honest nodes, mean", "of the final model"},
      {">honest nodes of ", ">of the model of "},
      {", mean</dd>", "</dd>"},
      {"as if encoded", "encoded size, within one process"},
      {"Examples worked", "Examples processed"},
      {"Who counted", "Influence by node"},
      {"0 % is kept out", "0 % is excluded"},
      {"Refused or counted for less, by reason.", "Rejected or down-weighted, by reason."},
      {"seat without a guest", "slot without a guest"},
  };
  for (const auto& [earlier, present] : phrases) {
    std::string replaced;
    std::size_t from = 0;
    for (auto at = page.find(earlier); at != std::string::npos; at = page.find(earlier, from)) {
      replaced.append(page, from, at - from).append(present);
      from = at + earlier.size();
    }
    page = std::move(replaced.append(page, from));
  }
  return page;
}

}  // namespace starling::deploy
