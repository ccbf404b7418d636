# Shared by the samples' scripts. They stay in the caller's folder, so that the commands they print work there.
set -euo pipefail
here="$(dirname "$0")"
launcher="$here/../../fedactors"
[[ ! ./fedactors -ef "$launcher" ]] || launcher=./fedactors
# FEDACTORS names another command than the clone's, such as the installed tool: FEDACTORS=fedactors
if [[ -n "${FEDACTORS:-}" ]]; then read -ra program <<<"$FEDACTORS"; else program=("$launcher"); fi
port="${PORT:-7443}"

fedactors() { command "${program[@]}" "$@"; }

# make_data FILE: runs Data.cs where FILE is missing or older than it.
make_data() { [[ "$here/$1" -nt "$here/Data.cs" ]] || (cd "$here" && dotnet run Data.cs); }

# issue ROLE NAME [OPTION...]: makes kits/NAME.
issue() {
  local said
  said="$(fedactors provision issue --ca "$here/ca" --role "$1" --name "$2" --to "$here/kits/$2" "${@:3}" 2>&1)" || { echo "$said" >&2; exit 1; }
}

# start_seed FEDERATION [OPTION...]: makes a new authority and starts its seed, which ends with this script.
start_seed() {
  rm -rf "$here/ca" "$here/kits"
  fedactors provision init "$here/ca" --federation "$1" >/dev/null
  issue seed seed-1 --host localhost --run "$here/run.conf"
  trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT
  # With exec the trap ends the process, and not a shell around it.
  (exec "${program[@]}" seed --kit "$here/kits/seed-1" --listen "127.0.0.1:$port" "${@:2}") &
  seed=$!
}

require_seed() {
  kill -0 "$seed" 2>/dev/null && return
  echo "The seed has ended. If port $port is taken, name another: PORT=$((port + 1)) $0" >&2
  exit 1
}

# run_nodes NAME...: starts these nodes and waits for the run's end. They would wait for ever for a seed or node that has failed.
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
