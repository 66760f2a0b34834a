# WebAssembly with WASI's system calls, from Debian's packages: see ./book test --only wasm.
set(CMAKE_SYSTEM_NAME Generic)
set(CMAKE_SYSTEM_PROCESSOR wasm32)
set(CMAKE_CXX_COMPILER clang++-19)
set(CMAKE_CXX_COMPILER_TARGET wasm32-wasi)
# This linker needs no index in an archive, so the system's ar will do, and LLVM's 120 MB of tools
# stay away.
set(CMAKE_CXX_CREATE_STATIC_LIBRARY "rm -f <TARGET> && ar qcS <TARGET> <OBJECTS>")
set(CMAKE_SYSROOT /usr)
# Debian's clang does not look for libc++ where Debian's package puts it.
set(CMAKE_CXX_FLAGS_INIT "-isystem /usr/lib/llvm-19/include/wasm32-wasi/c++/v1 -fno-exceptions -fno-rtti -D_WASI_EMULATED_SIGNAL")
set(CMAKE_EXE_LINKER_FLAGS_INIT "-lwasi-emulated-signal")
set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
# Without threads there is the pure core only, and no test.
foreach(package Threads GTest benchmark)
  set(CMAKE_DISABLE_FIND_PACKAGE_${package} ON)
endforeach()
set(BOOK_COMMON_HEADERS <algorithm> <array> <deque> <functional> <map> <memory> <optional> <set> <string> <system_error> <utility> <vector>)
