#include "deploy/library/training.hpp"

#include "deploy/config/defaults.hpp"
#include "deploy/library/whole_run.hpp"

namespace starling {

training& training::max_rounds(std::uint64_t rounds) & {
  options_.rounds.max = rounds;
  options_.defaults.stated_keys.emplace_back("rounds.max");
  return *this;
}
training& training::max_evaluations(std::uint64_t calls) & {
  options_.search.evaluations = calls;
  return *this;
}
training& training::target(double value) & {
  options_.search.target = value;
  return *this;
}
training& training::time_limit(std::chrono::microseconds limit) & {
  options_.search.time_limit = limit;
  return *this;
}
training& training::until_loss_below(double loss) & {
  options_.rounds.until_loss_below = loss;
  return *this;
}
training& training::until_accuracy(double accuracy) & {
  options_.rounds.until_accuracy = accuracy;
  return *this;
}
training& training::until_return(double mean_return) & {
  options_.rounds.until_return = mean_return;
  return *this;
}
training& training::patience(std::uint64_t rounds, double min_delta) & {
  options_.rounds.patience = rounds;
  options_.defaults.stated_keys.emplace_back("rounds.patience");
  options_.rounds.min_delta = min_delta;
  return *this;
}
training& training::on_round(actors::round_callback callback) & {
  if (callback && settings_.on_round) {
    callback = [first = std::move(settings_.on_round),
                second = std::move(callback)](const round_report& report) {
      first(report);
      second(report);
    };
  }
  settings_.on_round = std::move(callback);
  return *this;
}
training& training::own_metrics(actors::own_metrics metrics) & {
  own_.metrics = std::move(metrics);
  return *this;
}
training& training::virtual_time(bool on) & {
  settings_.virtual_time = on;
  return *this;
}
training& training::threads(std::size_t count) & {
  settings_.threads = count;
  return *this;
}
training& training::stop_when(const std::atomic<bool>& flag) & {
  settings_.interrupt = &flag;
  return *this;
}
training& training::metrics(std::string host_port) & {
  wishes_.metrics = std::move(host_port);
  return *this;
}
training& training::collect_metrics(std::shared_ptr<metrics_collector> into) & {
  wishes_.collector = std::move(into);
  return *this;
}

training& training::checkpoint(std::filesystem::path file, std::uint64_t every,
                               std::filesystem::path key) & {
  deploy::mark_section_stated(options_, "checkpoint");
  options_.checkpoint = {.every = every,
                         .path = std::move(file),
                         .key = std::move(key),
                         .interval = options_.checkpoint.interval};
  return *this;
}
training& training::resume(std::filesystem::path from) & {
  wishes_.resume = std::move(from);
  return *this;
}
training& training::report(std::filesystem::path folder) & {
  wishes_.report = folder.string();
  return *this;
}
training& training::signing_key(std::filesystem::path key_file) & {
  wishes_.signing_key = std::move(key_file);
  return *this;
}
training& training::report_files(
    std::function<std::map<std::string, std::string>(const run_result&)> make) & {
  wishes_.report_files = std::move(make);
  return *this;
}

training& training::model_file(std::function<std::string(const run_result&)> make) & {
  wishes_.model_file = std::move(make);
  return *this;
}
training& training::start_from(std::filesystem::path model) & {
  wishes_.start_from = std::move(model);
  return *this;
}
training& training::started_from(const std::filesystem::path& model) & {
  own_.start_notes = deploy::modules().notes_of_model(model);
  own_.start_path = model.string();
  return *this;
}

training& training::as_host(std::string name, deploy::host_flags how) & {
  how.name = std::move(name);
  wishes_.host = std::move(how);
  return *this;
}
training& training::topics(std::shared_ptr<class topics> said) & {
  said_ = std::move(said);
  return *this;
}
training& training::on_news(std::function<void(const run_news&)> callback) & {
  wishes_.on_news = std::move(callback);
  return *this;
}
training& training::on_event(std::function<void(const run_event&)> callback) & {
  wishes_.on_event = std::move(callback);
  return *this;
}
training& training::pace_checkpoints(checkpoint_pace pace) & {
  wishes_.checkpoints = pace;
  return *this;
}

training::training(swarm_options options, actors::plug_ins own, actors::run_settings settings)
    : options_(std::move(options)), own_(std::move(own)), settings_(std::move(settings)) {}
training::training(const training& other)
    : options_(other.options_),
      own_(other.own_),
      settings_(other.settings_),
      wishes_(other.wishes_),
      said_(other.said_) {}
training::training(training&&) noexcept = default;
training& training::operator=(const training& other) {
  if (this != &other) *this = training(other);
  return *this;
}
training& training::operator=(training&&) noexcept = default;
training::~training() = default;

training training::max_rounds(std::uint64_t rounds) && {
  return std::move(max_rounds(rounds));
}
training training::max_evaluations(std::uint64_t calls) && {
  return std::move(max_evaluations(calls));
}
training training::target(double value) && {
  return std::move(target(value));
}
training training::time_limit(std::chrono::microseconds limit) && {
  return std::move(time_limit(limit));
}
training training::until_loss_below(double loss) && {
  return std::move(until_loss_below(loss));
}
training training::until_accuracy(double accuracy) && {
  return std::move(until_accuracy(accuracy));
}
training training::until_return(double mean_return) && {
  return std::move(until_return(mean_return));
}
training training::patience(std::uint64_t rounds, double min_delta) && {
  return std::move(patience(rounds, min_delta));
}
training training::on_round(actors::round_callback callback) && {
  return std::move(on_round(std::move(callback)));
}
training training::own_metrics(actors::own_metrics metrics) && {
  return std::move(own_metrics(std::move(metrics)));
}
training training::virtual_time(bool on) && {
  return std::move(virtual_time(on));
}
training training::threads(std::size_t count) && {
  return std::move(threads(count));
}
training training::stop_when(const std::atomic<bool>& flag) && {
  return std::move(stop_when(flag));
}
training training::metrics(std::string host_port) && {
  return std::move(metrics(std::move(host_port)));
}
training training::collect_metrics(std::shared_ptr<metrics_collector> into) && {
  return std::move(collect_metrics(std::move(into)));
}
training training::checkpoint(std::filesystem::path file, std::uint64_t every,
                              std::filesystem::path key) && {
  return std::move(checkpoint(std::move(file), every, std::move(key)));
}
training training::resume(std::filesystem::path from) && {
  return std::move(resume(std::move(from)));
}
training training::report(std::filesystem::path folder) && {
  return std::move(report(std::move(folder)));
}
training training::signing_key(std::filesystem::path key_file) && {
  return std::move(signing_key(std::move(key_file)));
}
training training::report_files(
    std::function<std::map<std::string, std::string>(const run_result&)> make) && {
  return std::move(report_files(std::move(make)));
}

training training::model_file(std::function<std::string(const run_result&)> make) && {
  return std::move(model_file(std::move(make)));
}
training training::start_from(std::filesystem::path model) && {
  return std::move(start_from(std::move(model)));
}
training training::as_host(std::string name, deploy::host_flags how) && {
  return std::move(as_host(std::move(name), std::move(how)));
}
training training::topics(std::shared_ptr<class topics> said) && {
  return std::move(topics(std::move(said)));
}
training training::on_news(std::function<void(const run_news&)> callback) && {
  return std::move(on_news(std::move(callback)));
}
training training::on_event(std::function<void(const run_event&)> callback) && {
  return std::move(on_event(std::move(callback)));
}
training training::pace_checkpoints(checkpoint_pace pace) && {
  return std::move(pace_checkpoints(pace));
}

run_result training::run() {
  return execute({});
}

run_result training::execute(const std::function<void(const deploy::whole_run&)>& on_ready) {
  wishes_.interrupt = settings_.interrupt;
  wishes_.threads = settings_.threads;
  wishes_.virtual_time = settings_.virtual_time;
  if (wishes_.host) wishes_.host->said = said_;
  deploy::whole_run all(options_, own_, wishes_);
  control_->attach(all.ready().run.live);
  const std::shared_ptr<run_control> attached(control_.get(), std::mem_fn(&run_control::detach));
  if (on_ready) on_ready(all);
  auto result = all.run(settings_).result;
  auto why = all.write_reputations();
  const auto report = all.write_report();
  if (why.empty() && !report) why = report.error();
  if (!why.empty()) throw unwritten(std::move(result), why);
  return result;
}

}  // namespace starling
