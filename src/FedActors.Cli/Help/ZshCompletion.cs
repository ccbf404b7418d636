namespace FedActors.Cli.Help;

/// <summary>Generates the completion script for zsh, with a description for each command and option.</summary>
internal static class ZshCompletion
{
    public static string Script(IEnumerable<CommandCompletion> commands) => $$"""
        #compdef fedactors
        # Completion of fedactors for zsh. After compinit, load it with: eval "$(fedactors completion zsh)"
        # It can also be saved as _fedactors in a directory of $fpath.

        __fedactors_named_file() {
          if compset -P 1 '*='; then _files; else _message -e sites 'SITE or SITE=FILE'; fi
        }

        {{string.Join('\n', commands.Select(Function))}}
        if [[ "${funcstack[1]}" == _fedactors ]]; then _fedactors "$@"; else compdef _fedactors fedactors; fi

        """;

    private static string Function(CommandCompletion command)
    {
        string name = $"_{command.Path.Replace(' ', '_')}";
        IEnumerable<string> specs = command.Options.Select(Spec);
        if (command.Command.Subcommands.Count == 0)
        {
            bool isRepeatable = command.Command.Arguments is [{ Arity.MaximumNumberOfValues: > 1 }];
            specs = command.Argument is not { } argument ? specs
                : specs.Append($"{(isRepeatable ? "*" : "1")}:argument:{Action(argument)}");
            return $"{name}() {{\n  _arguments{Continued(specs)}\n}}\n";
        }

        return $$"""
            {{name}}() {
              local context state state_descr line
              local -A opt_args
              local -a subcommands
              subcommands=({{Continued(command.Command.Subcommands.Select(inner => $"{inner.Name}:{GroupedHelp.Summary(inner)}"))}})
              _arguments{{Continued([.. specs, "1:command:->command", "*::argument:->argument"])}} && return
              case "$state" in
                command) _describe command subcommands ;;
                argument) (( $+functions[{{name}}_$words[1]] )) && {{name}}_$words[1] ;;
              esac
            }

            """;
    }

    private static string Spec(OptionCompletion option)
    {
        string summary =
            string.Concat(option.Summary.Select(letter => letter is '[' or ']' or '\\' ? $"\\{letter}" : $"{letter}"));
        string name = option.IsRepeatable ? $"*{option.Name}" : option.Name;
        return option.Value is { } value ? $"{name}=[{summary}]:value:{Action(value)}" : $"{name}[{summary}]";
    }

    private static string Action(ValueCompletion value) => value switch
    {
        { Words.Count: > 0 } => $"({string.Join(' ', value.Words)})",
        { Paths: PathKind.File } => "_files",
        { Paths: PathKind.Directory } => "_files -/",
        { Paths: PathKind.NamedFile } => "__fedactors_named_file",
        _ => " ",
    };

    /// <summary>Quotes each word and puts it on a continuation line.</summary>
    private static string Continued(IEnumerable<string> words) =>
        string.Concat(words.Select(word => $" \\\n    '{word.Replace("'", "'\\''", StringComparison.Ordinal)}'"));
}
