using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace FedActors.Cli;

/// <summary>Parses the command line, runs one command, and turns any failure into one message and an exit code.</summary>
internal static class CommandLine
{
    private const string Description =
        "Federated learning and analysis: train a model or compute statistics across sites that cannot share their data.";

    // Built once, because the shared options keep a reference to every command that they are added to.
    private static readonly Lazy<RootCommand> Root = new(Build);
    private static readonly Lazy<RootCommand> StartOnly = new(() => [StartCommand.Build()]);

    /// <returns>The exit code; see <see cref="ExitCode"/>.</returns>
    public static int Run(string[] arguments)
    {
        if (arguments is ["seed" or "node", ..])
        {
            return AbsentCommands.RunHost(arguments[0], arguments[1..]);
        }

        if (arguments is [] or ["help", ..])
        {
            arguments = [.. arguments.Skip(1), "--help"];
        }

        ParseResult parsed = ParseStart(arguments) ?? Root.Value.Parse(arguments);
        if (parsed.Errors.Count > 0 && parsed.Action is not GroupedHelp)
        {
            ErrorLine.Print(Mistake(parsed));
            return ExitCode.Usage;
        }

        try
        {
            return parsed.Invoke(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
        }
        catch (Exception error)
        {
            return ErrorLine.Report(error);
        }
    }

    internal static RootCommand Build()
    {
        CommandGroup[] groups = Groups();
        var root = new RootCommand(Description) { Options.Verbose };
        foreach (Command command in groups.SelectMany(group => group.Commands))
        {
            root.Add(command);
        }

        HelpOption help = root.Options.OfType<HelpOption>().First();
        help.Action = new GroupedHelp((HelpAction)help.Action!, groups);
        return root;
    }

    /// <summary>Parses a valid <c>start</c> without loading the other commands. Returns null for anything else.</summary>
    private static ParseResult? ParseStart(string[] arguments)
    {
        if (arguments is not ["start", ..])
        {
            return null;
        }

        Cluster.Preload.ForStart();
        return StartOnly.Value.Parse(arguments) is { Errors: [], Action: not HelpAction } parsed ? parsed : null;
    }

    private static CommandGroup[] Groups() =>
    [
        new("Get started", DemoCommand.Build(), InitCommand.Build(), UpCommand.Build(), LocalCommand.Build()),
        new("Prepare data and settings",
            DatasetCommand.Build(), Checks.CheckCommand.Build(), PartitionCommand.Build(), PrivacyCommand.Build(),
            SettingsCommand.Build(), CatalogueCommands.Build(), CountCommand.Build()),
        new("Experiment without a cluster",
            RunCommand.Build(), SimulateCommand.Build(Live.LiveSimulation.Execute), SweepCommand.Build(), ChaosCommand.Build(),
            AttackCommands.Build()),
        new("Deploy on several machines", ProvisionCommand.Build(Joining.AuthorityCommands.BuildPublish()),
            Joining.InviteCommand.Build(), Joining.JoinCommand.Build(), Joining.AuthorityCommands.BuildRevoke(),
            InstallTrainerCommand.Build(), AbsentCommands.BuildSeed(), AbsentCommands.BuildNode()),
        new("Control a cluster's runs",
            StartCommand.Build(), RetrainCommand.Build(), RunControlCommands.BuildPause(), RunControlCommands.BuildResume(),
            RunControlCommands.BuildStop(),
            SteerCommand.Build(), ScenarioCommand.Build()),
        new("Watch a cluster",
            PageCommand.Build(), StatusCommand.Build(), RunsCommand.Build(), ClusterTables.BuildRounds(),
            ClusterTables.BuildMembers(), CentresCommand.Build()),
        new("Use results", ResultsCommand.Build(), ModelCommand.Build(), PredictCommand.Build()),
        new("Approve and audit",
            ProjectCommand.Build(), SiteCommand.Build(), AuditCommand.Build(), ReceiptCommand.Build(), VerifyCommand.Build()),
        new("Develop FedActors (run ./fedactors in a clone of the repository)",
            AbsentCommands.BuildForLauncher("test", "Run the default tests, or named groups of tests."),
            AbsentCommands.BuildForLauncher("bench", "Run benchmarks, and compare the results with those of other tools."),
            AbsentCommands.BuildForLauncher("pack", "Build the NuGet packages and the Python wheel."),
            AbsentCommands.BuildForLauncher("build-trainer", "Install libtorch in the clone's build output in advance."),
            AbsentCommands.BuildForLauncher("clean", "Remove the build output.")),
        new("Other", CompletionCommand.Build(), VersionCommand.Build()),
    ];

    /// <summary>Describes the first parse error, and suggests a similar name if there is one.</summary>
    private static string Mistake(ParseResult parsed)
    {
        CommandResult at = parsed.CommandResult;
        string help = $"See {CommandPath(at)} --help.";
        if (parsed.UnmatchedTokens is [{ } unknown, ..])
        {
            bool isOption = unknown.StartsWith('-');
            IEnumerable<string> names = isOption
                ? Ancestors(at).SelectMany(command => command.Options).Where(o => !o.Hidden).SelectMany(o => o.Aliases.Append(o.Name)).Where(n => n.StartsWith("--", StringComparison.Ordinal))
                : at.Command.Subcommands.Select(command => command.Name);
            string kind = isOption ? "option" : at.Command.Subcommands.Count > 0 ? "command" : "argument";
            string? meant = at.Command is RootCommand root ? UsualCommands.Find(root, unknown) : null;
            string nearest = (meant ?? Names.Nearest(unknown.Split('=')[0], names)) is { } name ? $" Did you mean {name}?" : "";
            return $"unknown {kind} '{Passwords.Hide(unknown)}'.{nearest} {help}";
        }

        if (at.Command is { Subcommands.Count: > 0, Action: null })
        {
            return $"{CommandPath(at)} needs one of: "
                + $"{string.Join(", ", at.Command.Subcommands.Select(command => command.Name))}. {help}";
        }

        if (at.Command.Arguments.FirstOrDefault(argument => at.GetResult(argument) is not { Tokens.Count: > 0 }) is { Arity.MinimumNumberOfValues: > 0 } missing)
        {
            return $"{CommandPath(at)} needs {missing.Name}. {help}";
        }

        return $"{string.Join(' ', parsed.Errors.Select(error => error.Message).Distinct())} {help}";
    }

    private static IEnumerable<Command> Ancestors(CommandResult at)
    {
        for (SymbolResult? result = at; result is not null; result = result.Parent)
        {
            if (result is CommandResult command)
            {
                yield return command.Command;
            }
        }
    }

    private static string CommandPath(CommandResult at) =>
        string.Join(' ', Ancestors(at).Reverse().Select(command => command is RootCommand ? "fedactors" : command.Name));
}

/// <summary><c>fedactors version</c>: prints the details that a bug report should include.</summary>
internal static class VersionCommand
{
    public static Command Build() => new DocumentedCommand("version", "Print version, runtime and machine "
        + "information.", "fedactors version").Does(_ =>
        Console.Out.WriteLine($"{HostSoftware.Name} ({RuntimeInformation.FrameworkDescription}, {RuntimeInformation.RuntimeIdentifier}, {Environment.ProcessorCount} cores)"));
}
