using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace FedActors.Cli.Help;

/// <summary>A group of related commands, listed together in <c>fedactors --help</c>.</summary>
internal sealed record CommandGroup(string Title, params IReadOnlyList<Command> Commands);

/// <summary>Prints <c>--help</c>: the commands grouped by task, or one command's options and examples.</summary>
internal sealed class GroupedHelp(HelpAction help, IReadOnlyList<CommandGroup> groups) : SynchronousCommandLineAction
{
    private const int PipeColumns = 120, ColumnsMin = 50;

    // The first page in a terminal: each task with its commands.
    private static readonly (string Title, string[] Commands)[] FirstPage =
    [
        ("Get started", ["demo", "data", "init", "up", "predict"]),
        ("Run and watch a cluster", ["seed", "node", "invite", "join", "status", "page"]),
        ("Try stragglers and dropouts", ["simulate", "local"]),
    ];

    /// <summary>Returns the first sentence of a description, without its full stop.</summary>
    public static string Summary(Symbol symbol) => (symbol.Description ?? "").Split(". ")[0].TrimEnd('.');

    public override int Invoke(ParseResult parseResult)
    {
        TextWriter output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is RootCommand root)
        {
            output.WriteLine(string.Join(Environment.NewLine, Overview(root, parseResult.IsBrief)));
            return ExitCode.Done;
        }

        // System.CommandLine names the program after its assembly, but users know it as "fedactors".
        using var text = new StringWriter();
        parseResult.InvocationConfiguration.Output = text;
        int code = help.Invoke(parseResult);
        parseResult.InvocationConfiguration.Output = output;
        output.Write(text.ToString().Replace(RootCommand.ExecutableName, "fedactors", StringComparison.Ordinal));
        if (parseResult.CommandResult.Command is DocumentedCommand { Examples.Count: > 0 } command)
        {
            output.WriteLine(command.Examples.Count == 1 ? "Example:" : "Examples:");
            command.Examples.ToList().ForEach(example => output.WriteLine($"  {example}"));
            output.WriteLine();
        }

        return code;
    }

    private IEnumerable<string> Overview(RootCommand root, bool isBrief)
    {
        int columns = Console.IsOutputRedirected ? PipeColumns : Math.Max(ColumnsMin, Console.WindowWidth - 1);
        const string HelpOptions = "-?, -h, --help";
        int width = Math.Max(HelpOptions.Length, root.Subcommands.Max(command => command.Name.Length));
        IEnumerable<string> Entry(Command command) => SettingFile.Lines(Summary(command), columns - width - 4)
            .Select((line, index) => $"  {(index == 0 ? command.Name : "").PadRight(width)}  {line}")
            .Concat(command.Aliases.Select(alias => $"  {alias.PadRight(width)}  The earlier name of {command.Name}"));
        Command Find(string name) => root.Subcommands.First(command => command.Name == name);
        IEnumerable<CommandGroup> shown =
            isBrief ? FirstPage.Select(task => new CommandGroup(task.Title, Array.ConvertAll(task.Commands, Find))) : groups;
        string[] closing = isBrief
            ?
            [
                "fedactors --help --verbose lists all commands, and fedactors COMMAND --help explains one.",
                "fedactors settings WORD finds a setting.",
            ]
            :
            [
                "Options:",
                $"  {HelpOptions.PadRight(width)}  Show this help. After a command, show its options and examples",
                $"  {Options.Verbose.Name.PadRight(width)}  With --help, list all commands in a terminal too",
                $"  {"--version".PadRight(width)}  Show the version",
            ];
        return
        [
            .. SettingFile.Lines(root.Description!, columns),
            "",
            "Usage:",
            "  fedactors COMMAND [options]",
            .. shown.SelectMany(group => group.Commands.SelectMany(Entry).Prepend($"{group.Title}:").Prepend("")),
            "",
            .. closing,
        ];
    }
}
