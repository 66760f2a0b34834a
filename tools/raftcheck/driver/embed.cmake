# Writes the C++ file `out`, which defines embeddedFiles() with the contents of `files`.
set(rows "")
foreach(name IN LISTS files)
  file(READ ${name} bytes HEX)
  string(REGEX REPLACE ".." "\\\\x\\0" bytes "${bytes}")
  string(APPEND rows "      {\"${name}\", \"${bytes}\"sv},\n")
endforeach()
file(WRITE ${out} "#include \"raftcheck/driver/embedded.hpp\"
#pragma GCC diagnostic ignored \"-Woverlength-strings\"
const std::map<std::string_view, std::string_view>& raftcheck::embeddedFiles() {
  using namespace std::literals;
  static const std::map<std::string_view, std::string_view> files = {
${rows}  };
  return files;
}
")
