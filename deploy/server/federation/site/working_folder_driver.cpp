#include "deploy/server/federation/site/working_folder_driver.hpp"

#include "deploy/library/state/script_code.hpp"
#include "deploy/server/federation/site/sandbox_driver.hpp"

namespace starling::deploy::federation {

namespace {

/// From `folder`, without links and what they lead to.
std::vector<fs::path> regular_files_below(const fs::path& folder) {
  std::vector<fs::path> all;
  std::error_code unreadable;
  for (const auto& entry : fs::recursive_directory_iterator(
           folder, fs::directory_options::skip_permission_denied, unreadable)) {
    if (fs::is_regular_file(entry.symlink_status()))
      all.push_back(entry.path().lexically_relative(folder));
  }
  return all;
}

/// Whether the file is one of a script's own as it was submitted, or compiled from one.
bool is_part_of_script(const run_task& task, const fs::path& folder, const fs::path& name) {
  if (!task.plan.has_script()) return false;
  if (name.parent_path().filename() == "__pycache__") return true;
  const auto submitted = task.folder() / "files" / name;
  return task.plan.files.contains(name) &&
         fs::file_size(submitted) == fs::file_size(folder / name) &&
         read_file(submitted) == read_file(folder / name);
}

void return_to_sandbox(const run_files& files) {
  for (const auto& name : regular_files_below(files.folder / "out")) {
    const auto inside = files.folder / "scratch/out" / name;
    make_folder(inside.parent_path());
    if (files.cipher) {
      write_file(inside, files.read("out" / name));
    } else {
      fs::rename(files.folder / "out" / name, inside);
    }
  }
  remove_tree(files.folder / "out");
}

}  // namespace

void prepare_working_folder(const run_task& task, const run_files& files) {
  const auto run = task.folder();
  fs::remove(run / "pid");
  end_sandboxes(run);
  if (task.plan.has_script() && fs::exists(run / "checkpoint")) {
    keep_written_files(task, files);
    if (task.is_isolated()) return_to_sandbox(files);
  } else {
    for (const auto* folder : {"out", "scratch", "sockets"}) remove_tree(run / folder);
  }
  fs::create_directories(run / "out");
  if (!task.plan.has_script()) return;
  for (const auto& entry : task.plan.files) {
    const auto copy = run / (task.is_isolated() ? "scratch/out" : "out") / entry.first;
    if (entry.first == start_model_file || (copy.extension() != ".py" && fs::exists(copy)))
      continue;
    make_folder(copy.parent_path());
    fs::copy_file(run / "files" / entry.first, copy, fs::copy_options::overwrite_existing);
  }
}

void keep_written_files(const run_task& task, const run_files& files) {
  const auto out = files.folder / "out";
  const auto written = files.folder / "scratch/out";
  for (const auto& name : regular_files_below(out)) {
    if (is_part_of_script(task, out, name)) fs::remove(out / name);
  }
  for (const auto& name : regular_files_below(written)) {
    if (is_part_of_script(task, written, name)) continue;
    if (files.cipher) {
      files.write("out" / name, read_file(written / name));
    } else {
      make_folder((out / name).parent_path());
      fs::rename(written / name, out / name);
    }
  }
  for (const auto* folder : {"scratch", "sockets"}) remove_tree(files.folder / folder);
}

names imports_of_plan(const run_plan& plan, const fs::path& folder) {
  std::set<std::string> all;
  for (const auto& entry : plan.files) {
    if (entry.first.ends_with(".py") && fs::exists(folder / entry.first))
      all.merge(imported_names(read_file(folder / entry.first)));
  }
  return {all.begin(), all.end()};
}

}  // namespace starling::deploy::federation
