# Sets BOOK_VERSION to the release that the programs report.
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/../../code/raftdaemon/help.hpp BOOK_VERSION
     REGEX " kRelease = ")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" BOOK_VERSION "${BOOK_VERSION}")
