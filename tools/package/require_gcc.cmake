# Stops with one line if the compiler uses the C++ library of a GCC before `version`. `script` names
# tools/toolchain.sh. The installed package includes this file too.
function(raft_step_by_step_require_gcc version script)
  include(CheckCXXSourceCompiles)
  set(CMAKE_REQUIRED_QUIET ON)
  set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
  check_cxx_source_compiles("#include <cstddef>
    #if defined(_GLIBCXX_RELEASE) && _GLIBCXX_RELEASE < ${version}
    #error
    #endif
    int main() {}" RAFT_STEP_BY_STEP_HAS_GCC_${version})
  if(RAFT_STEP_BY_STEP_HAS_GCC_${version})
    return()
  endif()
  unset(RAFT_STEP_BY_STEP_HAS_GCC_${version} CACHE)
  set(flags "")
  if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    set(folder "$(dirname $(g++ -print-libgcc-file-name))")
    set(flags " -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} -DCMAKE_CXX_FLAGS=--gcc-install-dir=${folder}")
    string(APPEND flags " -DCMAKE_BUILD_RPATH=${folder}")
  endif()
  message(FATAL_ERROR " GCC ${version} is needed, but ${CMAKE_CXX_COMPILER} uses an older C++ library"
                      " — run: sudo sh ${script} gcc, and configure again with --fresh${flags}")
endfunction()
