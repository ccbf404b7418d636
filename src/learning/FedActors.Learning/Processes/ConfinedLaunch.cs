using System.Diagnostics;

namespace FedActors.Learning.Processes;

/// <summary>Starts one confined trainer, and owns its processes, scratch folder and sandbox.</summary>
internal sealed class ConfinedLaunch(TrainerCommand command, Confinement needs, TimeProvider time) : IDisposable
{
    /// <summary>The trainer's descriptor of the shared memory. It is above those that a launcher's runtime opens.</summary>
    public const int SharedFile = 250;

    private Process? _process;

    public ScratchFolder Folder { get; } = new(ScratchFolder.DiskRoot, time);

    /// <summary>The part of <see cref="Folder"/> that the trainer can write to.</summary>
    public string Scratch => Path.Combine(Folder.Path, "tmp");

    /// <summary>The trainer's working directory.</summary>
    public string Work => needs.Copied is [] ? command.Directory ?? needs.Code : Path.Combine(Scratch, "work");

    /// <summary>The size of the code's copy, which does not count against the limit on scratch space.</summary>
    public long CopiedBytes { get; private set; }

    public BuiltInSandbox? Sandbox { get; private set; }

    public SharedVectors? Shared { get; private set; }

    /// <summary>Null on other systems than Linux.</summary>
    public ProcessGroup? Group { get; private set; }

    public Process Start()
    {
        Directory.CreateDirectory(Scratch);
        CopyCode();
        _process = TrainerStarter.Start(Prepare(Work));
        try
        {
            Group = SystemCalls.AreKnown ? new ProcessGroup(_process.Id) : null;
            Sandbox?.Confine(_process, Group!, Shared!.File, command.MemoryBytesMax);
            return _process;
        }
        catch (IOException error)
        {
            _process.WaitForExit(TimeSpan.FromSeconds(1));
            _process.Kill();
            string last = new TrainerLog(_process.StandardError, null, null).Last();
            throw new IOException(last.Length > 0 ? $"{error.Message} ({last})" : error.Message);
        }
    }

    /// <summary>Frees the files of a trainer that has ended. Its owner may not notice that before the next round.</summary>
    public void Clear()
    {
        if (Group is not null)
        {
            Group.Dispose();
            Folder.Clear();
            Sandbox?.Memory.Clear();
        }
    }

    public void Dispose()
    {
        Group?.Dispose();
        if (Group is not null && Environment.ProcessId == 1 && _process!.WaitForExit(TimeSpan.FromSeconds(1)))
        {
            Group.Reap();
        }

        Sandbox?.Dispose();
        Shared?.Dispose();
        Folder.Dispose();
    }

    /// <summary>A run's code starts from a copy, so that it can write beside its files. The approved ones stay.</summary>
    private void CopyCode()
    {
        foreach (string name in needs.Copied)
        {
            var copy = new FileInfo(Path.Combine(Work, name));
            copy.Directory!.Create();
            File.Copy(Path.Combine(needs.Code, name), copy.FullName);
            CopiedBytes += copy.Length;
        }
    }

    /// <summary>Redirects an argument that names one of the code's files to its copy.</summary>
    private string Redirect(string argument) =>
        needs.Copied.FirstOrDefault(name => Path.Combine(needs.Code, name) == argument) is { } name
            ? Path.Combine(Work, name) : argument;

    private ProcessStartInfo Prepare(string work)
    {
        Dictionary<string, string> variables = SandboxEnvironment.Prepare(needs.Options, Scratch, command.Environment);
        string[] prefix = [.. ((string[])["/usr/bin/setsid", "/bin/setsid"]).Where(File.Exists).Take(1)];
        if (needs.Options.Kind == SandboxKind.BuiltIn)
        {
            string address = Path.Combine(Folder.Path, "launcher");
            Shared = SharedVectors.CreateSealed(Math.Min(command.MemoryBytesMax, 4L << 30));
            Sandbox = new BuiltInSandbox(needs, address, Scratch, time);
            Sandbox.Listen();
            variables[SandboxLauncher.SharedVariable] = $"{SharedFile}";
            prefix = [.. needs.Launcher, address, work];
        }
        else if (needs.Options.Kind == SandboxKind.Wrapper)
        {
            // A container inherits no variables, and has its own PATH.
            prefix =
            [
                .. prefix,
                .. needs.Options.Wrapper.Select(word => word.Replace("{code}", needs.Code).Replace("{scratch}", Scratch)
                    .Replace("{work}", work).Replace("{program}", Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory))),
                "env", .. variables.Where(each => each.Key != "PATH").Select(each => $"{each.Key}={each.Value}"),
            ];
            variables = SandboxEnvironment.OfWrapper();
        }

        // Nothing that runs before the confinement may find the run's files in its working directory.
        string program = command.Program.IndexOf('/') > 0 ? Path.GetFullPath(command.Program) : command.Program;
        string[] words = [.. prefix, program, .. command.Arguments.Select(Redirect)];
        TrainerCommand whole = command with
        {
            Program = words[0], Arguments = words[1..], Environment = variables,
            Directory = needs.Options.Kind == SandboxKind.None ? work : Folder.Path,
        };
        return whole.ToStartInfo();
    }
}
