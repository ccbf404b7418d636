# Runs one test program and reports on it. The test runner sets the variables and then sources this file.

# run_job NAME [ARGUMENT...]: runs a project's tests in $groups, prints the outcome, and writes the counts to $results.
# PROJECT-1 is the classes whose names start with A to R, and PROJECT-2 is all other classes.
run_job() {
  local name="$1" project="${1%-[12]}" out="$results/$1" entry code total good bad passed_over seconds user system
  local start=$(( $(date +%s) - began )) TIMEFORMAT='%1R %1U %1S'
  shift
  case "$name" in
    *-1) set -- --filter-class "$project".{A..R}'*' ;;
    *-2) set -- --filter-not-class "$project".{A..R}'*' ;;
  esac
  while IFS= read -r entry; do set -- "$@" "$entry"; done < <(list_filters "$project" "$groups")
  if [[ "$name" == Python ]]; then set -- "$FEDACTORS_PYTHON" -B "$root/python/tests/run.py" "$@"
  else set -- dotnet "$root/artifacts/bin/$project/release/$project.dll" --no-ansi --no-progress --output Detailed "$@"; fi
  { time "$@" >"$out" 2>&1; } 2>"$out.time"
  code=$?
  read -r seconds user system <<<"$(tail -n 1 "$out.time")"
  printf '%s\t%s\t%s\t%s\t%s\n' "$name" "$start" "$seconds" "$user" "$system" >>"$root/$test_logs/times.tsv"
  cp "$out" "$root/$test_logs/$name.log"
  count() { sed -nE "s/^  $1: ([0-9]+).*/\1/p" "$out" | tail -1; }
  total="$(count total)"; bad="$(count failed)"; passed_over="$(count skipped)"; good="$(count succeeded)"
  # Exit code 8 means that no test has run. That includes a selection whose tests were all skipped.
  if (( code == 8 )); then code=0 total="${total:-0}"; fi
  if [[ "$total" == 0 && "$code" == 0 ]]; then
    echo 0 0 0 >"$out.counts"
    return 0
  fi
  # A crash counts as a failure, even if the summary is missing or reports none.
  if [[ -z "$total" ]] || (( code != 0 && bad == 0 )); then (( bad = ${bad:-0} + 1 )); fi
  echo "${good:-0} $bad ${passed_over:-0}" >"$out.counts"
  # Print with a single write, because another job may finish at the same time.
  printf '%s\n' "$(
    printf '%-28s %5d passed  %3d failed  %3d skipped  %s s\n' "$name" "${good:-0}" "$bad" "${passed_over:-0}" "$seconds"
    show_skips "$out"
  )"
  (( bad > 0 )) || return 0
  show_failures "$out" 200 >&2
  { show_failures "$out" 10 | cut -c 1-300; printf 'all output of %s (exit code %d): %s\n' "$name" "$code" "$test_logs/$name.log"; } >"$out.failures"
  return 0
}

# show_failures OUTPUT LINES: prints the first lines of each failed test, and the end of the output after a crash.
show_failures() {
  awk -v most="$2" '/^(passed|failed|skipped) /{ left = /^failed / ? most : 0 } /^Test run summary/{ left = 0 } left-- > 0' "$1"
  { grep -q '^failed ' "$1" && grep -q '^Test run summary' "$1"; } || tail -n "$2" "$1"
}

# show_skips OUTPUT: counts the skipped tests by class and reason. The file of known gaps has the reasons of those.
# It also counts the common checks that have no good model, and pass because a message names the cause.
show_skips() {
  awk '
    /^skipped / {
      class = $2; sub(/[(<].*/, "", class); sub(/\.[^.]*$/, "", class)
      getline reason; sub(/^ +/, "", reason)
      if (reason ~ /^known gap: /) gaps++
      else if (!counts[class ": " reason]++) order[++kinds] = class ": " reason
    }
    /^(passed|failed|skipped) / { is_common_check = /^passed .*The_promise_holds/ }
    is_common_check && /^ *passes only through a warning: / { warned++ }
    END {
      for (i = 1; i <= kinds; i++) print "  skipped " counts[order[i]] " in " order[i]
      if (gaps) print "  skipped as known gaps, which tests/gaps.txt lists: " gaps
      if (warned) print "  passed only through a warning, as the log shows: " warned
    }' "$1"
}

# show_slowest_classes COUNT LOG...: adds up the durations of each class's tests, such as "(1m 02s 345ms)" or "(2.5s)".
show_slowest_classes() {
  awk '
    BEGIN { unit["h"] = 3600; unit["m"] = 60; unit["s"] = 1; unit["ms"] = 0.001 }
    /^(passed|failed|skipped) / && match($0, / \([0-9][0-9hms. ]*\)$/) {
      count = split(substr($0, RSTART + 2, RLENGTH - 3), parts, " ")
      class = $2; sub(/[(<].*/, "", class); sub(/\.[^.]*$/, "", class)
      for (i = 1; i <= count; i++) { suffix = parts[i]; sub(/^[0-9.]+/, "", suffix); seconds[class] += parts[i] * unit[suffix] }
    }
    END { for (class in seconds) if (seconds[class] >= 1) printf "%7.0f s  %s\n", seconds[class], class }' "${@:2}" |
    sort -rn | awk -v most="$1" 'NR == 1 { print "The slowest classes, including their waits for a core:" } NR <= most'
}
