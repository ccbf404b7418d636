namespace FedActors.Cli.Processes;

/// <summary>The child processes of <c>up</c>, <c>demo</c> and <c>simulate --live</c>. Disposal stops all of them.</summary>
/// <param name="heard">Receives each process's name and log entries, on other threads.</param>
internal sealed class LocalProcesses(LocalFederation federation, Action<string, JsonElement> heard) : IDisposable
{
    private readonly Dictionary<string, ChildProcess> _running = [];
    private readonly List<ChildProcess> _leaving = [];

    /// <summary>A seed node or node exits at most 10 s after it is asked to stop.</summary>
    public TimeSpan StopMax { get; init; } = TimeSpan.FromSeconds(12);

    /// <summary>Formats an entry for the log file; null keeps the JSON.</summary>
    public Func<JsonElement, string>? Format { get; init; } = UpProgress.LogLine;

    /// <summary>Called before the processes are stopped.</summary>
    public Action? Closing { get; init; }

    /// <summary>Kills all processes at once, for a federation whose state is not kept.</summary>
    public CancellationToken Abort { get; init; }

    public bool IsRunning(string name) => _running.ContainsKey(name);

    /// <summary>Starts the seed node or a site's node.</summary>
    public void Start(string name, params IEnumerable<string> settings)
    {
        (string program, string section) = name == LocalFederation.SeedName
            ? ("FedActors.Seed", "seed-node") : ("FedActors.Node", "node");
        End(_leaving.FindAll(process => process.Name == name));
        IEnumerable<string> set = settings.Append($"{section}.log.format=json").SelectMany(setting => new[] { "--set", setting });
        _running.Add(name, new ChildProcess(
            name, HostProgram.Start(program, ["--kit", federation.KitOf(name), .. set]), federation.LogOf(name),
            (_, entry) => heard(name, entry), Format));
        _running[name].KillOn(Abort);
    }

    /// <summary>Kills a process, and waits until its last output is read.</summary>
    public void Kill(string name)
    {
        if (_running.Remove(name, out ChildProcess? process))
        {
            process.Dispose();
        }
    }

    public void AskToStop(string name)
    {
        if (_running.Remove(name, out ChildProcess? process))
        {
            process.AskToStop();
            _leaving.Add(process);
        }
    }

    /// <summary>Returns a failure message if a process has exited by itself; otherwise null.</summary>
    /// <param name="revoked">The sites whose nodes have reason to exit.</param>
    public string? FindFailure(params IReadOnlyList<string> revoked) =>
        _running.Values.FirstOrDefault(process => !process.IsRunning && !revoked.Contains(process.Name)) is { } exited
            ? exited.DescribeExit(federation.LogOf(exited.Name)) : null;

    public void Dispose()
    {
        Closing?.Invoke();

        // Stop the nodes first, so that they can leave the cluster cleanly.
        _running.Keys.Except([LocalFederation.SeedName]).ToList().ForEach(AskToStop);
        End([.. _leaving]);
        AskToStop(LocalFederation.SeedName);
        End([.. _leaving]);
    }

    private void End(List<ChildProcess> processes)
    {
        foreach (ChildProcess process in processes)
        {
            process.End(StopMax);
            process.Dispose();
            _leaving.Remove(process);
        }
    }
}
