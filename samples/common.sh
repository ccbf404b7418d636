# Shared by the samples' scripts. They do not change directory, so that the commands they print work from the caller's folder.
set -euo pipefail
here="$(dirname "$0")"
launcher="$here/../../fedactors"
[[ ! ./fedactors -ef "$launcher" ]] || launcher=./fedactors
# Set FEDACTORS to use a command other than the clone's launcher, such as the installed tool: FEDACTORS=fedactors
if [[ -n "${FEDACTORS:-}" ]]; then read -ra program <<<"$FEDACTORS"; else program=("$launcher"); fi
port="${PORT:-7443}"

fedactors() { command "${program[@]}" "$@"; }

# make_data FILE: runs Data.cs if FILE is missing or older than Data.cs.
make_data() { [[ "$here/$1" -nt "$here/Data.cs" ]] || (cd "$here" && dotnet run Data.cs); }

# issue ROLE NAME [OPTION...]: issues the kit kits/NAME.
issue() {
  local said
  said="$(fedactors provision issue --ca "$here/ca" --role "$1" --name "$2" --to "$here/kits/$2" "${@:3}" 2>&1)" || { echo "$said" >&2; exit 1; }
}

# start_seed FEDERATION [OPTION...]: creates a certificate authority and starts a seed node, which exits with this script.
start_seed() {
  rm -rf "$here/ca" "$here/kits"
  fedactors provision init "$here/ca" --federation "$1" >/dev/null
  issue seed seed-1 --host localhost --run "$here/run.conf"
  trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
  # Use exec so that the trap stops the process itself instead of a subshell.
  (exec "${program[@]}" seed --kit "$here/kits/seed-1" --listen "127.0.0.1:$port" "${@:2}") &
  seed=$!
}

require_seed() {
  kill -0 "$seed" 2>/dev/null && return
  echo "The seed node has exited. If port $port is in use, choose another: PORT=$((port + 1)) $0" >&2
  exit 1
}

# run_nodes NAME...: starts the nodes and waits for the run to end. It exits if any process fails, or the rest would wait for ever.
run_nodes() {
  local names=("$@") nodes=() name i
  for name in "$@"; do
    require_seed
    (exec "${program[@]}" node --kit "$here/kits/$name" --set node.exit-when-run-ends=true >"$here/kits/$name/log" 2>&1) &
    nodes+=($!)
  done
  while (( ${#nodes[@]} )); do
    sleep 0.2
    require_seed
    for i in "${!nodes[@]}"; do
      kill -0 "${nodes[i]}" 2>/dev/null && continue
      wait "${nodes[i]}" || { echo "Node ${names[i]} has failed:" >&2; tail -n 3 "$here/kits/${names[i]}/log" >&2; exit 1; }
      unset 'nodes[i]'
    done
  done
}
