using System.ComponentModel;
using System.Diagnostics;

namespace FedActors.Federation.Programs;

/// <summary>Adds a trainer's runtime and packages to its sandbox, wherever they are installed.</summary>
internal static class TrainerRuntimes
{
    // The first entry of sys.path is the working directory, which must supply no module.
    private const string Question = "import sys; sys.path[:] = filter(None, sys.path); import site; print('', sys.executable, "
        + "site.getusersitepackages(), site.getuserbase(), sys.prefix, sys.base_prefix, *sys.path, '', sep=chr(0))";

    // An environment's own folder can also hold a project with its data.
    private static readonly string[] EnvironmentParts = ["bin", "lib", "lib64", "libexec", "include", "ssl", "pyvenv.cfg"];

    private static readonly ConcurrentDictionary<(string, string?), (string[] Paths, DateTime[] Written)> Answers = new();

    /// <exception cref="MalformedInputException">The interpreter does not start.</exception>
    public static TrainerCommand OfPython(TrainerCommand command, Confinement needs)
    {
        // Ask the interpreter, because its command may be a shim that needs the node's environment.
        if (Recall(command) is not [_, var python, _, var userBase, var prefix, var basePrefix, .. var modules, _])
        {
            string reason = $"\"{command.Program}\" does not start. Set trainer.python to a Python interpreter.";
            throw new MalformedInputException("trainer.python", reason)
            {
                Data = { [typeof(TrainerProcesses)] = new TrainerException(reason, true) { Kind = TrainerFailure.Sandbox } },
            };
        }

        var environment = new Dictionary<string, string>(command.Environment) { ["PYTHONUSERBASE"] = userBase };
        if (needs.Options.Kind == SandboxKind.None)
        {
            return command with { Environment = environment, Confinement = needs };
        }

        // joblib's worker processes fail without their entries in /proc.
        environment["JOBLIB_MULTIPROCESSING"] = "0";
        return command with
        {
            Program = python,
            Environment = environment,
            Confinement = needs with
            {
                Launcher = [python, "-I", "-S", Path.Combine(AppContext.BaseDirectory, "python", "fedactors", "_confine.py")],
                Readable =
                [
                    .. needs.Readable, python, .. modules, .. modules.Select(folder => Path.Combine(folder, "sitecustomize.py")),
                    .. EnvironmentParts.SelectMany(part => new[] { Path.Combine(prefix, part), Path.Combine(basePrefix, part) }),
                ],
            },
        };
    }

    public static TrainerCommand OfTorch(TrainerCommand command, Confinement needs)
    {
        string assembly = TorchProgram.Find()!, folder = Path.GetDirectoryName(assembly)!;
        string[] start = OwnPrograms.CommandOf(assembly);
        start[0] = SandboxEnvironment.FindProgram(start[0]) ?? start[0];
        string runtime = Path.GetDirectoryName(SandboxOptions.Resolve(start[0]))!;

        // A program that hosts a node keeps its settings in its folder, so only the code there is readable.
        IEnumerable<string> code = Directory.GetFiles(folder).Where(file => Path.GetExtension(file) is ".dll" or ".so"
            || file.StartsWith(Path.ChangeExtension(assembly, null), StringComparison.Ordinal));
        return command with
        {
            Program = start[0],
            Confinement = needs with
            {
                Launcher = [.. start, SandboxLauncher.Flag],
                Listable = [folder],
                Readable =
                [
                    .. needs.Readable, start[0], .. code, Path.Combine(folder, "torchsharp"), Path.Combine(folder, "runtimes"),
                    Path.Combine(runtime, "host", "fxr"), Path.Combine(runtime, "shared", "Microsoft.NETCore.App"),
                    Path.Combine(runtime, "shared", "Microsoft.AspNetCore.App"),
                    .. WithFiles(LibtorchFolders.LibrariesIn(command.Environment[LibtorchFolders.Variable])),
                ],
            },
        };
    }

    /// <summary>Names each file too, because it may be a link to another folder.</summary>
    private static string[] WithFiles(string folder) => Directory.Exists(folder) ? [folder, .. Directory.GetFiles(folder)] : [];

    /// <summary>Asks an interpreter again only if one of its folders has changed, for example by a new package.</summary>
    private static string[] Recall(TrainerCommand command)
    {
        static DateTime[] Written(string[] paths) => [.. paths.Where(Path.Exists).Select(File.GetLastWriteTimeUtc)];
        (string, string?) key = (command.Program, command.Environment.GetValueOrDefault("PYTHONPATH"));
        if (Answers.TryGetValue(key, out var known)
            && known.Paths.Length > 1 && known.Written.SequenceEqual(Written(known.Paths)))
        {
            return known.Paths;
        }

        string[] found = Ask(command);
        Answers[key] = (found, Written(found));
        return found;
    }

    private static string[] Ask(TrainerCommand command)
    {
        ProcessStartInfo start = (command with { Arguments = ["-c", Question], Directory = null }).ToStartInfo();

        // An empty or relative entry would make the node's working directory readable.
        string[] folders = command.Environment.GetValueOrDefault("PYTHONPATH", "").Split(Path.PathSeparator);
        start.Environment["PYTHONPATH"] = string.Join(Path.PathSeparator, folders.Where(Path.IsPathFullyQualified));
        start.Environment["PYTHONIOENCODING"] = "utf-8";
        start.StandardOutputEncoding = Encoding.UTF8;
        try
        {
            using Process python = Process.Start(start)!;
            using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
            using CancellationTokenRegistration late = patience.Token.Register(() => python.Kill(entireProcessTree: true));
            python.StandardInput.Close();
            python.BeginErrorReadLine();
            return python.StandardOutput.ReadToEnd().Split('\0');
        }
        catch (Win32Exception)
        {
            return [];
        }
    }
}
