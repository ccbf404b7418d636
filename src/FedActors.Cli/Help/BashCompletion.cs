namespace FedActors.Cli.Help;

/// <summary>
/// Generates the completion script for bash. At run time, the script needs neither the bash-completion package nor this
/// program.
/// </summary>
internal static class BashCompletion
{
    public static string Script(IEnumerable<CommandCompletion> commands) => $$"""
        # Completion of fedactors for bash. Load it with: eval "$(fedactors completion bash)"

        # _fedactors_lookup COMMAND [OPTION]: sets words and paths for the option's value, or for the command's argument.
        # Fails if the option takes no value.
        _fedactors_lookup() {
          words='' paths=''
          case "$1:${2-}" in
        {{string.Concat(commands.SelectMany(Cases).Select(line => $"    {line} ;;\n"))}}    *) return 1 ;;
          esac
        }

        _fedactors() {
          local command=fedactors option='' words paths options word index current="${COMP_WORDS[COMP_CWORD]}"
          for ((index = 1; index < COMP_CWORD; index++)); do
            word="${COMP_WORDS[index]}"
            if [[ -n "$option" ]]; then [[ "$word" == = ]] || option=''
            elif [[ "$word" == -* ]]; then _fedactors_lookup "$command" "$word" && option="$word"
            elif _fedactors_lookup "$command $word"; then command="$command $word"
            fi
          done
          _fedactors_lookup "$command" "$option"
          # Bash splits --option=value and SITE=FILE at the equals sign.
          if [[ "$paths" == named && ( "$current" == = || "$word" == = ) ]]; then paths=default; fi
          [[ "$current" != = ]] || current=''
          if [[ -z "$option" && ( "$current" == -* || -z "$words$paths" ) ]]; then words="$options" paths=''; fi
          COMPREPLY=($(compgen -W "$words" -- "$current"))
          if [[ "$paths" == default || "$paths" == dirnames ]]; then compopt -o "$paths" 2>/dev/null; fi
          return 0
        }

        complete -F _fedactors fedactors

        """;

    private static IEnumerable<string> Cases(CommandCompletion command)
    {
        ValueCompletion argument =
            command.Argument ?? new([.. command.Command.Subcommands.Select(inner => inner.Name)], PathKind.None);
        yield return $"'{command.Path}:') options='{string.Join(' ', command.Options.Select(option => option.Name))}'{Set(argument)}";
        foreach (IGrouping<string, OptionCompletion> alike in command.Options.Where(option => option.Value is not null)
            .GroupBy(option => Set(option.Value!)))
        {
            yield return $"{string.Join('|', alike.Select(option => $"'{command.Path}:{option.Name}'"))}){alike.Key}";
        }
    }

    private static string Set(ValueCompletion value) => value switch
    {
        { Words.Count: > 0 } => $" words='{string.Join(' ', value.Words)}'",
        { Paths: PathKind.File } => " paths=default",
        { Paths: PathKind.Directory } => " paths=dirnames",
        { Paths: PathKind.NamedFile } => " paths=named",
        _ => "",
    };
}
