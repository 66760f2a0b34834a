#!/bin/bash
# service.sh FOLDER [PREFIX...] stands in for a service manager. It runs FOLDER/etcd with the lines
# of FOLDER/flags and FOLDER/variables, through PREFIX, and runs it again whenever it exits.
# SIGTERM stops the service, and SIGUSR1 stops it as in a crash.
cd "$1" && shift || exit
stop=
trap 'stop=TERM' TERM
trap 'stop=KILL' USR1
until [ "$stop" ]; do
  mapfile -t flags < flags
  mapfile -t variables < variables
  "$@" env -i "${variables[@]}" ./etcd "${flags[@]}" &
  [ "$stop" ] || wait $!
  # The signal is repeated, because the child can miss it before it has become etcd.
  while [ "$stop" ] && kill -s "$stop" $! 2> /dev/null; do sleep 0.2; done
  [ "$stop" ] || sleep 1
done
