# Reads tests/groups.txt. The test runner sets $root and then sources this file.
groups_file="$root/tests/groups.txt"

# read_section NAME: prints the entries of a section of the file, without comments.
read_section() { awk -v section="[$1]" '/^\[/ { inside = $1 == section; next } inside && /^[A-Za-z]/' "$groups_file"; }

list_groups() { read_section groups | awk '{ print $1 }'; }

# contains LIST WORD: whether a list, separated by spaces, has the word.
contains() { [[ " $1 " == *" $2 "* ]]; }

# describe_groups_except GROUPS: prints the name and the description of every other group.
describe_groups_except() {
  local name description
  read_section groups | while read -r name description; do
    contains "$1" "$name" || printf '  %-10s %s\n' "$name" "$description"
  done
}

# list_filters PROJECT GROUPS: prints the runner's arguments that select the project's tests in these groups, one on each line.
# Fails if the project has no such tests.
list_filters() {
  read_section "$1" | awk -v chosen=" $2 " '
    function is_chosen(group) { return index(chosen, " " group " ") > 0 }
    BEGIN { rest = "default" }
    $2 == "all" { rest = $1; next }
    { groups[++count] = $1; patterns[count] = "*." $2 (index($2, ".") ? "*" : ".*") }
    END {
      option = is_chosen(rest) ? "--filter-not-method" : "--filter-method"
      for (entry = 1; entry <= count; entry++) {
        if (is_chosen(groups[entry]) != is_chosen(rest)) { print option; print patterns[entry]; printed = 1 }
      }
      exit !(is_chosen(rest) || printed)
    }'
}
