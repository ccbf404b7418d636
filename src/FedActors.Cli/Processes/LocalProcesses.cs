using System.Diagnostics;
using FedActors.Export.OpenTelemetry;

namespace FedActors.Cli.Processes;

/// <summary>The child processes of <c>up</c>, <c>demo</c> and <c>simulate --live</c>. Disposal stops all of them.</summary>
/// <remarks>One thread may start and strike processes while another asks which have exited.</remarks>
/// <param name="heard">Receives each process's name and log entries, on other threads.</param>
internal sealed class LocalProcesses(LocalFederation federation, Action<string, JsonElement> heard) : IDisposable
{
    private readonly Lock _gate = new();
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

    /// <summary>
    /// Whether the terminal's signals do not reach the processes, and a node with a process of its own accepts
    /// <see cref="ChildProcess.SetSpeed"/>.
    /// </summary>
    public bool ControlsNodes { get; init; }

    /// <summary>Whether the processes end with their run, before recompiling most of their code would pay.</summary>
    public bool AreShortLived { get; init; }

    private string[] Control => ControlsNodes ? [ParentControl.Argument] : [];

    public bool IsRunning(string name) => Find(name) is not null;

    /// <summary>Returns the process of the seed node or a node, unless it was never started, was killed or is stopping.</summary>
    public ChildProcess? Find(string name)
    {
        lock (_gate)
        {
            return _running.Values.FirstOrDefault(process => process.Names.Contains(name));
        }
    }

    /// <summary>Starts the seed node or a site's node.</summary>
    public void Start(string name, params IEnumerable<string> settings)
    {
        (string program, string section) = name == LocalFederation.SeedName
            ? ("FedActors.Seed", "seed-node") : ("FedActors.Node", "node");
        End(_leaving.FindAll(process => process.Names.Contains(name)));
        IEnumerable<string> set = settings.Append($"{section}.log.format=json").SelectMany(setting => new[] { "--set", setting });
        ProcessStartInfo start = HostProgram.Start(program, [.. Control, "--kit", federation.KitOf(name), .. set]);
        start.Environment[LocalNodes.Variable] = ControlsNodes ? Path.GetFullPath(federation.Root) : null;
        Launch(start, name);
    }

    /// <param name="sharesProcess">
    /// Whether all nodes run in one process, which starts much faster than a process for each. They then stop only together.
    /// </param>
    public void StartAllSites(bool sharesProcess)
    {
        string[] sites = [.. federation.Sites];

        // OpenTelemetry exports a whole process under one site's name.
        if (!sharesProcess || sites.Length < 2 || Telemetry.IsConfigured(Environment.GetEnvironmentVariable))
        {
            Array.ForEach(sites, site => Start(site));
            return;
        }

        Launch(HostProgram.StartNodes(Control, Array.ConvertAll(sites, federation.KitOf)), sites);
    }

    /// <summary>Kills a process, and waits until its last output is read.</summary>
    public void Kill(string name)
    {
        Remove(name)?.Dispose();
    }

    public void AskToStop(string name)
    {
        if (Remove(name) is { } process)
        {
            process.AskToStop();
            _leaving.Add(process);
        }
    }

    /// <summary>Returns a failure message if a process has exited by itself; otherwise null.</summary>
    /// <param name="revoked">The sites whose nodes have reason to exit.</param>
    public string? FindFailure(params IReadOnlyList<string> revoked)
    {
        lock (_gate)
        {
            return _running.Values.Select(process => process.FindExit(revoked)).FirstOrDefault(exit => exit is not null);
        }
    }

    public string[] ListExited()
    {
        lock (_gate)
        {
            return [.. _running.Values.SelectMany(process => process.ListExited())];
        }
    }

    /// <summary>Returns the sites whose nodes were killed or are frozen.</summary>
    public string[] ListStruck() => [.. federation.Sites.Where(site => Find(site) is null or { IsFrozen: true })];

    public void Dispose()
    {
        Closing?.Invoke();

        // Stop the nodes first, so that they can leave the cluster cleanly.
        _running.Keys.Except([LocalFederation.SeedName]).ToList().ForEach(AskToStop);
        End([.. _leaving]);
        AskToStop(LocalFederation.SeedName);
        End([.. _leaving]);
    }

    /// <summary>Starts a process, which is then known by its first name.</summary>
    private void Launch(ProcessStartInfo start, params string[] names)
    {
        if (AreShortLived)
        {
            // See decision 109.
            start.Environment.TryAdd("DOTNET_TC_CallCountThreshold", "0x4000");
        }

        ChildLog[] logs =
            [.. names.Select(name => new ChildLog(name, federation.LogOf(name), entry => heard(name, entry), Format))];
        var process = new ChildProcess(start, logs);
        lock (_gate)
        {
            _running.Add(names[0], process);
        }

        process.KillOn(Abort);
    }

    private ChildProcess? Remove(string name)
    {
        lock (_gate)
        {
            return _running.Remove(name, out ChildProcess? process) ? process : null;
        }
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
