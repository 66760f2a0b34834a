// The switch that probes.py inserts into the build's copy of each function of the reader.
#include <cstdio>
#include <cstdlib>
#include <cstring>

/// Appends `id` to the file $BOOK_EXECUTED, and returns whether $BOOK_REPLACED lists it.
inline bool yoursFirstCall(unsigned long long id) {
  const char* executed = std::getenv("BOOK_EXECUTED");
  const char* replaced = std::getenv("BOOK_REPLACED");
  if (executed == nullptr || replaced == nullptr) return false;
  char name[24];
  std::snprintf(name, sizeof name, "%012llx", id);
  if (std::FILE* file = std::fopen(executed, "a")) {
    std::fprintf(file, "%s\n", name);
    std::fclose(file);
  }
  return std::strstr(replaced, name) != nullptr;
}

/// Returns whether this process runs the book's body of the function with this ID.
template <unsigned long long Id>
bool yoursIsReplaced() {
  static const bool isReplaced = yoursFirstCall(Id);
  return isReplaced;
}
