#include "actors/metrics/process_metrics_driver.hpp"

#include <prometheus/text_serializer.h>
#include <sys/resource.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <vector>

#include "actors/metrics/metric_text_driver.hpp"

namespace starling::actors {

namespace {

/// The fields of /proc/self/stat, numbered as in proc(5). Empty if it cannot be read.
std::vector<double> process_status() {
  std::string line;
  std::getline(std::ifstream("/proc/self/stat"), line);
  const auto name_end = line.rfind(')');  // the name may contain anything
  if (name_end == std::string::npos) return {};
  std::istringstream rest(line.substr(name_end + 1));
  std::string state;
  rest >> state;
  std::vector<double> fields(4);
  fields.insert(fields.end(), std::istream_iterator<double>(rest), {});
  return fields;
}

double boot_time() {
  std::ifstream file("/proc/stat");
  double seconds = 0;
  for (std::string word; seconds == 0 && file >> word;) {
    if (word == "btime") file >> seconds;
  }
  return seconds;
}

std::string status_metrics() {
  enum field { user_time = 14, system_time, threads = 20, start = 22, addresses, resident };
  const auto status = process_status();
  if (status.size() <= resident) return {};
  const auto ticks = static_cast<double>(::sysconf(_SC_CLK_TCK));
  const auto bytes = status[resident] * static_cast<double>(::sysconf(_SC_PAGESIZE));
  const auto booted = boot_time();
  return metric_text("starling_resident_memory_bytes", "Resident memory of this process.", bytes) +
         metric_text("process_resident_memory_bytes", "Resident memory.", bytes) +
         metric_text("process_virtual_memory_bytes", "Virtual memory.", status[addresses]) +
         metric_text("process_cpu_seconds_total", "CPU time, of user and system.",
                     (status[user_time] + status[system_time]) / ticks) +
         metric_text("process_threads", "Threads.", status[threads]) +
         (booted == 0 ? ""
                      : metric_text("process_start_time_seconds", "The start, in Unix time.",
                                    booted + status[start] / ticks));
}

std::string descriptor_metric() {
  std::error_code problem;
  double count = -1;  // the listing has one of its own
  for (std::filesystem::directory_iterator entry("/proc/self/fd", problem), end;
       !problem && entry != end; entry.increment(problem))
    ++count;
  return problem ? "" : metric_text("process_open_fds", "Open file descriptors.", count);
}

std::string limit_metric(const char* name, const char* help, decltype(RLIMIT_AS) resource) {
  rlimit limit{};
  if (::getrlimit(resource, &limit) != 0) return {};
  return metric_text(name, help, static_cast<double>(limit.rlim_cur));
}

}  // namespace

std::string process_metrics::text() const {
  return prometheus::TextSerializer().Serialize(actors_.Collect()) + status_metrics() +
         descriptor_metric() +
         limit_metric("process_max_fds", "The limit of open file descriptors.", RLIMIT_NOFILE) +
         limit_metric("process_virtual_memory_max_bytes", "The limit of virtual memory.",
                      RLIMIT_AS);
}

}  // namespace starling::actors
