# Writes a program's manual page to `out`. Its options are those of its --help.
execute_process(COMMAND ${file} --help OUTPUT_VARIABLE help COMMAND_ERROR_IS_FATAL ANY)
if(NOT help MATCHES "\nOptions:(\n.*[^\n])")
  message(FATAL_ERROR "${program} --help lists no options")
endif()
string(REPLACE "\\" "\\e" options "${CMAKE_MATCH_1}")
string(REGEX REPLACE "([^ \n])  +" "\\1\n    " options "${options}")  # an option's text begins a line
string(REGEX REPLACE "\n    +" "\n\\\\&" options "${options}")
string(REGEX REPLACE "\n  (-[^ \n]*)([^\n]*)" "\n.TP\n\\\\fB\\1\\\\fR\\2" options "${options}")
string(REGEX REPLACE ",(-)" ", \\1" options "${options}")
string(REPLACE "-" "\\-" options "${options}")

set(raftkv "a replicated key\\-value store that answers HTTP")
set(raftwitness "a member of an etcd cluster that votes and serves no keys")
set(raftetcd "a replicated key\\-value store that answers etcd's clients")
set(summary ${${program}})
configure_file(${CMAKE_CURRENT_LIST_DIR}/manual.1.in ${out} @ONLY)
file(TOUCH ${out})
