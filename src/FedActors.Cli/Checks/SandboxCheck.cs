using FedActors.Learning.Processes;
using FedActors.Learning.Sandbox;

namespace FedActors.Cli.Checks;

/// <summary>What confines the code that a run brings to a site.</summary>
/// <param name="Kind">The value of trainer.sandbox.kind.</param>
/// <param name="IsAvailable">False if the site cannot run such code.</param>
/// <param name="HasPassed">Whether a trial process has started, and was confined as promised.</param>
internal sealed record CheckedSandbox(string Kind, bool IsAvailable, bool HasPassed, IReadOnlyList<string> Notes);

/// <summary>Describes a site's sandbox, and starts a process in it.</summary>
internal static class SandboxCheck
{
    private const string Trial = """
        import os, sys
        try:
            os.listdir(sys.argv[1])
            print(True)
        except OSError:
            print(False)
        """;

    public static Option<bool> Alone { get; } = new("--sandbox")
    {
        Description = "Test only the sandbox of a node.conf, which needs no data and no run.",
    };

    public static int Run(string file, ParseResult parsed)
    {
        CheckedSandbox found = Of(
                TabularSettings.Reader.ReadNode(ConfigurationLoader.Load(ConfigurationFile.Require(file), parsed.Settings)));
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(found, CheckJson.Default.CheckedSandbox);
        }
        else
        {
            Console.Out.WriteLine(Screen.Printable(string.Join('\n', CheckText.Section("sandbox", found.Notes))));
        }

        return found.HasPassed ? ExitCode.Done : ExitCode.Failed;
    }

    public static CheckedSandbox Of(NodeOptions node)
    {
        TrainerOptions trainer = node.Federation.Trainer;
        SandboxOptions options = trainer.Sandbox;
        string kind = SettingType.Kebab(options.Kind);
        var command = new TrainerCommand { Program = trainer.Interpreter, Arguments = ["-c", Trial, Path.GetFullPath(node.Kit)] };
        (bool works, bool hasPassed, string trial) = options.Flaw() is { } flaw ? (false, false, flaw)
            : Directory.Exists(node.Kit) ? Try(command, options) : (true, false, $"no trial, because {node.Kit} does not exist");
        if (!works)
        {
            return new(kind, false, false, [$"this site declines the code that a run brings: {trial}"]);
        }

        long memory = trainer.MemoryBytesMax ?? command.MemoryBytesMax;
        string limits = !SystemCalls.AreKnown ? $"limit of the first process: {memory >> 20} MB of memory"
            : $"limits of {(options.Kind == SandboxKind.BuiltIn ? "all its processes" : "its process group only")}: "
                + $"{memory >> 20} MB of memory, {options.ProcessesMax} processes, "
                + $"{options.DiskBytesMax >> 20} MB of scratch space";
        return new(kind, true, hasPassed,
        [
            $"{options.Summary} for the code that a run brings"
                + (options.InstalledCode ? " and for installed code" : "; installed code is not confined"),
            .. Enforced(options), .. DescribeVariables(options), limits, trial,
        ]);
    }

    private static string[] Enforced(SandboxOptions options) => options.Kind switch
    {
        SandboxKind.BuiltIn =>
        [
            $"enforced by Landlock {options.LandlockVersion} and seccomp, without capabilities",
            $"readable: {string.Join(", ", options.Files.Prepend("the runtime, its packages, the code's own files"))}",
            "writable: its own scratch folder and shared memory",
            "denied: the kit, the node's state and environment, other files, other runs, other processes, the network",
        ],
        SandboxKind.Wrapper => ["files, processes and the network are protected only as far as the wrapper protects them"],
        _ => ["the code can read the node's key, change its approvals and use the network"],
    };

    private static IEnumerable<string> DescribeVariables(SandboxOptions options)
    {
        if (options.Variables is not [])
        {
            yield return $"passed on: the variables {string.Join(", ", options.Variables)}";
        }

        foreach (DownloadCache cache in options.Kind == SandboxKind.BuiltIn ? options.FindCaches() : [])
        {
            yield return options.ResolveFiles().Reaches(cache.Folder)
                ? $"{cache.Variable}: a private view of {cache.Folder}, without its token files"
                : $"{cache.Variable}: the downloads in {cache.Folder} are unusable until trainer.sandbox.files lists them";
        }
    }

    private static (bool Works, bool HasPassed, string Text) Try(TrainerCommand command, SandboxOptions options)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var needs = new Confinement(options, Path.Combine(AppContext.BaseDirectory, "python"))
        {
            Readable = SandboxEnvironment.Libraries, Ended = patience.Token,
        };
        try
        {
            command = options.Kind == SandboxKind.Wrapper ? command with { Confinement = needs }
                : TrainerRuntimes.OfPython(command, needs);
            using var process = ConfinedProcess.Start(command, command.Confinement!, TimeProvider.System);
            var errors = new TrainerLog(process.Errors, null, null);
            process.Input.Close();
            return bool.TryParse(new StreamReader(process.Output).ReadToEnd(), out bool opens)
                ? (true, !opens || options.Kind != SandboxKind.BuiltIn,
                    $"trial: Python starts, and {(opens ? "CAN" : "cannot")} open the kit")
                : (false, false, $"Python does not start with {options.Summary}: {errors.Last()}");
        }
        catch (MalformedInputException)
        {
            return (true, false, $"no trial, because {command.Program} (trainer.python) does not start");
        }
        catch (TrainerException error)
        {
            return (false, false, error.Message);
        }
    }
}
