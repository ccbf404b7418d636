using System.Diagnostics;

namespace FedActors.Learning.Processes;

/// <summary>
/// Starts all trainer processes from one long-lived thread. A trainer asks Linux to kill it when its parent ends, and Linux
/// treats the starting thread, not the process, as the parent.
/// </summary>
internal static class TrainerStarter
{
    private static readonly BlockingCollection<Action> Waiting = Begin();

    /// <summary>Starts a process.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The program does not exist or is not executable.</exception>
    public static Process Start(ProcessStartInfo start)
    {
        var started = new TaskCompletionSource<Process>(TaskCreationOptions.RunContinuationsAsynchronously);
        Waiting.Add(() =>
        {
            try
            {
                started.SetResult(Process.Start(start)!);
            }
            catch (Exception error)
            {
                started.SetException(error);
            }
        });
        return started.Task.GetAwaiter().GetResult();
    }

    private static BlockingCollection<Action> Begin()
    {
        var waiting = new BlockingCollection<Action>();
        new Thread(() =>
        {
            foreach (Action start in waiting.GetConsumingEnumerable())
            {
                start();
            }
        }) { IsBackground = true, Name = "trainer-starter" }.Start();
        return waiting;
    }
}

internal sealed record TrainerCommand
{
    public required string Program { get; init; }

    public IReadOnlyList<string> Arguments { get; init; } = [];

    public string? Directory { get; init; }

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>The maximum time that a process may send nothing during a request before it is terminated.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The maximum memory that a process may use, in bytes, before it is terminated.</summary>
    public long MemoryBytesMax { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4 * 3;

    /// <summary>The name of the trainer in messages; null to show the command line.</summary>
    public string? Title { get; init; }

    /// <summary>If it is set, the trainer runs in this process, and the members that describe a process are unused.</summary>
    public CallerProgram? Caller { get; init; }

    /// <summary>Null if the process has the node's own rights and environment.</summary>
    public Confinement? Confinement { get; init; }

    /// <inheritdoc cref="Confinement.IsCarried"/>
    public bool IsCarried => Confinement is { IsCarried: true };

    public ProcessStartInfo ToStartInfo()
    {
        var start = new ProcessStartInfo(Program, Arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false,
            WorkingDirectory = Directory ?? "",
        };
        if (Confinement is not null)
        {
            start.Environment.Clear();
        }

        foreach ((string name, string value) in Environment)
        {
            start.Environment[name] = value;
        }

        return start;
    }

    public override string ToString() => Title ?? string.Join(' ', [Program, .. Arguments]);
}
