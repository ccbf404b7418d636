using System.CommandLine.Completions;
using System.CommandLine.Help;

namespace FedActors.Cli.Help;

/// <summary>The kind of path that shell completion suggests for a value.</summary>
internal enum PathKind
{
    None,
    File,
    Directory,

    /// <summary>A file path that follows <c>NAME=</c>.</summary>
    NamedFile,
}

/// <summary>The completions that a shell offers for the value of an option or argument: fixed words, paths, or nothing.</summary>
internal sealed record ValueCompletion(IReadOnlyList<string> Words, PathKind Paths)
{
    /// <param name="placeholder">The value's name in the help, such as DIR or FILE.conf.</param>
    public static ValueCompletion Of(Symbol symbol, string? placeholder) => new(
        [.. symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label)],
        placeholder switch
        {
            "DIR" => PathKind.Directory,
            "SITE[=FILE]" => PathKind.NamedFile,
            not null when placeholder.StartsWith("FILE", StringComparison.Ordinal) || placeholder.Contains('.') => PathKind.File,
            _ => PathKind.None,
        });
}

/// <summary>The shell completion data for an option.</summary>
/// <param name="Value">The completions for the option's value, or null for a flag.</param>
internal sealed record OptionCompletion(string Name, string Summary, ValueCompletion? Value, bool IsRepeatable);

/// <summary>The shell completion data for a command.</summary>
/// <param name="Path">The full command name, starting with "fedactors".</param>
internal sealed record CommandCompletion(string Path, Command Command)
{
    public IReadOnlyList<OptionCompletion> Options =>
    [
        .. Command.Options.Where(option => !option.Hidden && option is not HelpOption).Select(option => new OptionCompletion(
            option.Name,
            GroupedHelp.Summary(option),
            option.Arity.MinimumNumberOfValues == 0 ? null : ValueCompletion.Of(option, option.HelpName),
            option.Arity.MaximumNumberOfValues > 1)),
        new("--help", "Show help", null, IsRepeatable: false),
    ];

    /// <summary>The first positional argument, or null. Later ones get the same completions.</summary>
    public ValueCompletion? Argument => Command.Arguments.FirstOrDefault(argument => !argument.Hidden) is { } first
        ? ValueCompletion.Of(first, first.Name) : null;

    /// <summary>Returns the command and all its subcommands, recursively.</summary>
    public static IEnumerable<CommandCompletion> All(Command command, string path = "fedactors") =>
        command.Subcommands.SelectMany(inner => All(inner, $"{path} {inner.Name}")).Prepend(new CommandCompletion(path, command));
}
