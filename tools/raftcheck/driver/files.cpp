#include "raftcheck/driver/files.hpp"

#include <fnmatch.h>
#include <unistd.h>

#include <cctype>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <map>

#include "raftcheck/core/report.hpp"
#include "raftcheck/driver/embedded.hpp"
#include "raftcheck/driver/text.hpp"

namespace raftcheck {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxScheduleBytes = std::size_t{64} << 20U;

// The clone whose `./book raftcheck` started this program, or an empty path.
fs::path clonePath() {
  const char* path = std::getenv("RAFTCHECK_CLONE");
  return path ? path : "";
}

std::string fileUrl(const fs::path& path) {
  std::string url = "file://";
  for (char letter : path.string()) {
    const auto byte = static_cast<unsigned char>(letter);
    char escape[4];
    std::snprintf(escape, sizeof escape, "%%%02X", byte);
    url += std::isalnum(byte) || std::strchr("/-_.", byte) ? std::string{letter} : escape;
  }
  return url;
}

std::string replaced(std::string_view text, std::string_view from, std::string_view to) {
  std::string result;
  for (std::size_t at; (at = text.find(from)) != std::string_view::npos;) {
    result.append(text.substr(0, at)).append(to);
    text.remove_prefix(at + from.size());
  }
  return result.append(text);
}

// Returns what went wrong, or nothing. With the mode "wx", an existing file is an error.
std::string writeFile(const fs::path& path, std::string_view text, const char* mode) {
  std::error_code ignored;  // fopen reports the same problem
  fs::create_directories(path.parent_path(), ignored);
  if (std::FILE* file = std::fopen(path.c_str(), mode)) {
    const bool isWritten = std::fwrite(text.data(), 1, text.size(), file) == text.size();
    if (std::fclose(file) == 0 && isWritten) return "";
  }
  const std::string cause = std::strerror(errno);
  return "cannot write " + path.string() + ": " + cause;
}

struct Starter {
  std::string_view language, file, build, run, debug;
};

constexpr Starter kStarters[] = {
    {"cpp", "node.cpp", "make && ", "./raft",
     "gdb -ex 'run < raftcheck-out/n0-1.jsonl' ./raft"},
    {"python", "node.py", "", "python3 node.py",
     "RAFTCHECK_INPUT=raftcheck-out/n0-1.jsonl python3 -m pdb node.py"},
    {"go", "node.go", "go build && ", "./raft",
     "dlv debug -r stdin:raftcheck-out/n0-1.jsonl"},
    {"java", "Node.java", "javac *.java && ", "java Node",
     "jdb -launch Node raftcheck-out/n0-1.jsonl"},
};

}  // namespace

std::vector<std::string> ownCommand(const std::string& name, bool isForHere) {
  std::error_code ignored;
  if (const fs::path clone = clonePath(); !clone.empty()) {
    if (isForHere && fs::equivalent(clone, ".", ignored)) return {"./book", "raftcheck"};
    return {clone / "book", "raftcheck"};
  }
  if (isForHere || name.find('/') == std::string::npos) return {name};
  return {fs::weakly_canonical(name, ignored)};
}

std::string addressOfPage(std::string_view page) {
  std::error_code ignored;
  const std::string name(page);
  const fs::path clone = clonePath();
  const fs::path prefix =
      fs::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
  const fs::path site =
      clone.empty() ? prefix / "share/raft-step-by-step/book" : clone / "build/site";
  for (const fs::path& path : {site / (name + ".html"), clone / (name + ".rst")}) {
    if (path.is_absolute() && fs::exists(path, ignored)) return fileUrl(path);
  }
  return "";
}

std::optional<Schedule> readSchedule(const std::string& path, std::string& error) {
  std::error_code ignored;
  const std::string name = fs::is_directory(path, ignored) ? schedulePath(path) : path;
  std::FILE* file = std::fopen(name.c_str(), "r");
  if (!file) {
    const std::string cause = std::strerror(errno);
    error = "cannot read " + name + ": " + cause;
    return std::nullopt;
  }
  std::string text;
  char buffer[4096];
  while (const std::size_t count = std::fread(buffer, 1, sizeof buffer, file)) {
    text.append(buffer, count);
    if (text.size() > kMaxScheduleBytes) break;
  }
  std::fclose(file);
  std::optional<Schedule> schedule = loadSchedule(text, error);
  if (!schedule) error = "cannot replay " + name + ": " + error;
  return schedule;
}

std::string checkWritable(const std::string& directory) {
  std::error_code ignored;
  fs::path existing = fs::absolute(directory, ignored);
  while (existing.has_relative_path() && !fs::exists(existing, ignored)) {
    existing = existing.parent_path();
  }
  if (!fs::is_directory(existing, ignored))
    return existing.string() + " is not a directory";
  if (access(existing.c_str(), W_OK) != 0) return existing.string() + " is not writable";
  return "";
}

std::string schedulePath(const std::string& directory) {
  return fs::path(directory) / "schedule.json";
}

FailureFiles writeFailure(const std::string& directory, const Recording& recording,
                          const std::string& replayCommand) {
  const fs::path folder = directory;
  std::error_code ignored;
  for (fs::directory_iterator entry(folder, ignored), end; entry != end;
       entry.increment(ignored)) {
    const fs::path name = entry->path().filename();
    if (fnmatch("n[0-4]-+([0-9]).jsonl", name.c_str(), FNM_EXTMATCH) == 0) {
      fs::remove(entry->path(), ignored);
    }
  }

  FailureFiles files{.page = folder / "failure.html",
                     .schedule = schedulePath(directory),
                     .trace = folder / "trace.json"};
  auto write = [&](const std::string& path, std::string_view text) {
    if (files.error.empty()) files.error = writeFile(path, text, "w");
  };
  const TraceLinks links{
      .replay = replayCommand,
      .chapterUrl = addressOfPage(textOf(recording.failure->rule).chapter)};
  // Without "<", nothing that a node wrote can close the page's script element.
  const std::string trace = replaced(traceOf(recording, links), "<", "\\u003c");
  write(files.page, replaced(embeddedFiles().at("page/failure.html"), "@TRACE@", trace));
  write(files.schedule, saveSchedule(recording.schedule));
  write(files.trace, traceOf(recording));
  std::string printed;
  for (const RecordedStep& step : recording.steps) printed += step.printed;
  write(folder / "stderr.txt", printed);
  for (int node = 0; node < recording.schedule.nodes; ++node) {
    std::vector<std::string>& paths = files.inputs.emplace_back();
    for (const std::string& lines : inputsOf(recording, node)) {
      const std::string start = std::to_string(paths.size() + 1);
      paths.push_back(folder / ("n" + std::to_string(node) + "-" + start + ".jsonl"));
      write(paths.back(), lines);
    }
  }
  return files;
}

std::optional<std::string> writeStarter(const std::string& language,
                                        const std::string& directory,
                                        const std::string& raftcheck,
                                        std::string& error) {
  const Starter* starter = nullptr;
  for (const Starter& known : kStarters) {
    if (known.language == language) starter = &known;
  }
  if (!starter) {
    error = "there is no starter for " + language + "; choose cpp, python, go or java";
    return std::nullopt;
  }
  const std::string test = std::string(starter->build) + raftcheck +
                           " --until store -- " + std::string(starter->run);
  std::string readme(embeddedFiles().at("starters/README.md"));
  readme = replaced(replaced(readme, "@FILE@", starter->file), "@DEBUG@", starter->debug);
  readme = replaced(readme, "@TEST@", test);

  const fs::path folder = directory;
  std::map<fs::path, std::string_view> files = {{folder / "README.md", readme}};
  const std::string prefix = "starters/" + language + "/";
  for (const auto& [name, text] : embeddedFiles()) {
    if (name.starts_with(prefix)) files[folder / name.substr(prefix.size())] = text;
  }
  for (const auto& [path, text] : files) {
    std::error_code ignored;
    if (!fs::exists(fs::symlink_status(path, ignored))) continue;
    error =
        path.string() + " already exists, so nothing was written; name a new directory";
    return std::nullopt;
  }
  for (const auto& [path, text] : files) {
    error = writeFile(path, text, "wx");
    if (!error.empty()) return std::nullopt;
  }
  return test;
}

}  // namespace raftcheck
