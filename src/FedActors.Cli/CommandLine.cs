using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;

namespace FedActors.Cli;

/// <summary>Parses the command line, runs one command, and turns any failure into one message and an exit code.</summary>
internal static class CommandLine
{
    private const string Description =
        "Federated learning and analysis: train a model or compute statistics across sites that cannot share their data.";

    /// <returns>The exit code; see <see cref="ExitCode"/>.</returns>
    public static int Run(string[] arguments)
    {
        if (arguments is ["seed" or "node", ..])
        {
            return AbsentCommands.RunHost(arguments[0], arguments[1..]);
        }

        RootCommand root = Build();
        if (arguments.Length == 0)
        {
            arguments = ["--help"];
        }

        ParseResult parsed = root.Parse(arguments);
        if (parsed.Errors.Count > 0 && parsed.Action is not HelpWithExamples)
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
        var root = new RootCommand(Description)
        {
            SimulateCommand.Build(),
            SweepCommand.Build(),
            RunCommand.Build(),
            Checks.CheckCommand.Build(),
            DemoCommand.Build(),
            ChaosCommand.Build(),
            DatasetCommand.Build(),
            PartitionCommand.Build(),
            AttackCommands.Build(),
            ModelCommand.Build(),
            PredictCommand.Build(),
            PrivacyCommand.Build(),
            ProvisionCommand.Build(),
            SettingsCommand.Build(),
            VersionCommand.Build(),
            StatusCommand.Build(),
            PageCommand.Build(),
            SiteCommand.Build(),
            ClusterTables.BuildMembers(),
            ClusterTables.BuildRuns(),
            ClusterTables.BuildRounds(),
            CentresCommand.Build(),
            StartCommand.Build(),
            ResultsCommand.Build(),
            RunControlCommands.BuildPause(),
            RunControlCommands.BuildResume(),
            RunControlCommands.BuildStop(),
            VerifyCommand.Build(),
            ReceiptCommand.Build(),
            AbsentCommands.BuildForHost("seed", "Run a seed node, which serves the sites' nodes as leader or standby."),
            AbsentCommands.BuildForHost("node", "Run a site's node."),
            AbsentCommands.BuildForLauncher("build-trainer", "Download and build the libtorch trainer in advance."),
            AbsentCommands.BuildForLauncher("test", "Build everything and run the tests."),
            AbsentCommands.BuildForLauncher("bench", "Run benchmarks against a hardware limit or another tool."),
            AbsentCommands.BuildForLauncher("pack", "Build the NuGet packages and the Python wheel."),
            AbsentCommands.BuildForLauncher("clean", "Remove the build output."),
        };
        HelpOption help = root.Options.OfType<HelpOption>().First();
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
        return root;
    }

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
            string nearest = Names.Nearest(unknown.Split('=')[0], names) is { } name ? $" Did you mean {name}?" : "";
            return $"unknown {kind} '{unknown}'.{nearest} {help}";
        }

        if (at.Command.Subcommands.Count > 0)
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

internal sealed class HelpWithExamples(HelpAction help) : SynchronousCommandLineAction
{
    public override int Invoke(ParseResult parseResult)
    {
        // System.CommandLine names the program after its assembly, but users know it as "fedactors".
        TextWriter output = parseResult.InvocationConfiguration.Output;
        using var text = new StringWriter();
        parseResult.InvocationConfiguration.Output = text;
        int code = help.Invoke(parseResult);
        parseResult.InvocationConfiguration.Output = output;
        output.Write(text.ToString().Replace(RootCommand.ExecutableName, "fedactors", StringComparison.Ordinal));
        if (parseResult.CommandResult.Command is DocumentedCommand { Examples.Count: > 0 } command)
        {
            output.WriteLine(command.Examples.Count == 1 ? "Example:" : "Examples:");
            foreach (string example in command.Examples)
            {
                output.WriteLine($"  {example}");
            }

            output.WriteLine();
        }

        return code;
    }
}

/// <summary><c>fedactors version</c>: prints the details that a bug report should include.</summary>
internal static class VersionCommand
{
    public static Command Build() => new DocumentedCommand("version", "Print the version, the runtime and the machine.", "fedactors version").Does(_ =>
        Console.Out.WriteLine($"{HostSoftware.Name} ({RuntimeInformation.FrameworkDescription}, {RuntimeInformation.RuntimeIdentifier}, {Environment.ProcessorCount} cores)"));
}
