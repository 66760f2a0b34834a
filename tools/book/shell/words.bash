# Defines the words of `./book shell`. Bash reads this file before its first prompt.

help() {
  if (($#)); then builtin help "$@"; return; fi
  cat <<'END'
This is Bash, in a temporary directory. The members' files and logs are in data/.

  etcdctl ...            talks to a; for another member, add --endpoints $client_b
  curl $client_a/health  sends an HTTP request
  stop b c               shuts members down
  crash a                kills members without warning
  start b c              restarts members, or starts one after etcdctl member add
  leader                 waits for a leader, and prints its name
  log a [TEXT]           prints a member's last log lines, or those that contain TEXT
  retry COMMAND          repeats a command until it succeeds, at most 30 times
  authenticate USER:PW   gets a token, and sets $token
  fill KEY COUNT         overwrites KEY COUNT times, with 100 kB each time
  exit                   stops the members, and deletes the directory

$client_a and $peer_a are the URLs of a, and $id_a is its member ID.
$lease is the ID from the last etcdctl lease grant.
Ctrl-C ends a command. COMMAND & runs in the background, until kill %1.
raftkv serves only HTTP, so use curl with it instead of etcdctl.
END
}

# Sends a word to words.py, and runs the reply.
_ask() {
  local reply
  reply=$(
    exec 3<>"/dev/tcp/127.0.0.1/$BOOK_PORT" &&
      { printf '%s\0' "$BOOK_KEY" "${@//$'\n'/ }" && echo; } >&3 && cat <&3
  ) && eval "$reply"
}
start() { _ask start "$@"; }
stop() { _ask stop "$@"; }
crash() { _ask crash "$@"; }
leader() { _ask leader; }
log() { _ask log "$@"; }
authenticate() { _ask authenticate "$@"; }

retry() (
  for attempt in {1..30}; do
    output=$("$@" 2>&1)
    status=$?
    ((status == 0 || status == 127 || attempt == 30)) && break
    sleep 1
  done
  [[ -z $output ]] || printf '%s\n' "$output"
  exit $status
)

fill() (
  [[ $# == 2 && $2 =~ ^[1-9][0-9]*$ ]] ||
    { echo 'fill: name a key and a count, as in: fill color 30' >&2; exit 1; }
  for ((n = 1; n <= $2; n++)); do
    printf %100000d $n | etcdctl put -- "$1" >/dev/null || exit
  done
  echo "Wrote $2 values of 100 kB."
)

set +o histexpand
unset HISTFILE
_ask ids
# The script `etcdctl` cannot set this shell's variables, so it leaves the assignments in a file.
trap 'if [[ -s ~/.pending ]]; then . ~/.pending; : >~/.pending; fi' DEBUG
# A screen's width of spaces wraps only if the last output has not ended its line.
PROMPT_COMMAND='printf "%${COLUMNS}s\r"'
export -n PROMPT_COMMAND PS1
