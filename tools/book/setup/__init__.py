"""Lists the dependencies of each command, and installs the missing ones."""
