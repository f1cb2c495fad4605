#include "deploy/library/state/checkpoint_news.hpp"

namespace starling::deploy {

std::string checkpoint_news::tried(messages::round_number round, const std::string& problem) {
  const bool fails = !problem.empty();
  if (fails) ++failed_;
  if (!fails) last_ = round;
  if (fails == failing_) return {};
  failing_ = fails;
  if (++lines_ > lines_max) return {};
  const auto which = "checkpoint of round " + std::to_string(round.value);
  return fails ? which + ": " + problem + "; the run continues without"
               : which + ": written, as before";
}

std::string checkpoint_news::at_the_end() const {
  if (failed_ == 0) return {};
  const auto count = std::to_string(failed_) + (failed_ == 1 ? " checkpoint" : " checkpoints");
  return count + " could not be written; the last one is " +
         (last_.value == 0 ? "from before the run, if there is any"
                           : "from round " + std::to_string(last_.value));
}

}  // namespace starling::deploy
