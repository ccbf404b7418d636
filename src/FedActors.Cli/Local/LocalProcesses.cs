namespace FedActors.Cli.Local;

/// <summary>The child processes of <c>fedactors up</c>. Disposal stops all of them.</summary>
internal sealed class LocalProcesses(LocalFederation federation, UpProgress progress) : IDisposable
{
    // A seed node or node exits at most 10 s after it is asked to stop.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(12);

    private readonly List<ChildProcess> _nodes = [], _seeds = [];

    public bool IsRunFileChanged => progress.IsRunFileChanged;

    public void Start()
    {
        _seeds.Add(Start(LocalFederation.SeedName, "FedActors.Seed", "seed-node"));
        foreach (string site in federation.Sites)
        {
            _nodes.Add(Start(site, "FedActors.Node", "node"));
        }
    }

    /// <summary>
    /// Returns a failure message if a process has exited, or if the seed node cannot lead and has no standby; otherwise null.
    /// </summary>
    /// <param name="revoked">The sites whose nodes have reason to exit.</param>
    public string? FindFailure(IReadOnlyList<string> revoked) =>
        _seeds.Concat(_nodes).FirstOrDefault(process => !process.IsRunning && !revoked.Contains(process.Name)) is { } exited
        ? exited.DescribeExit(federation.LogOf(exited.Name))
        : progress.Resignation;

    public void Dispose()
    {
        progress.Close();

        // Stop the nodes first, so that they can leave the cluster cleanly.
        Stop(_nodes);
        Stop(_seeds);
    }

    private static void Stop(List<ChildProcess> processes)
    {
        processes.ForEach(process => process.AskToStop());
        foreach (ChildProcess process in processes)
        {
            process.End(StopMax);
            process.Dispose();
        }
    }

    private ChildProcess Start(string name, string program, string section) => new(
        name,
        HostProgram.Start(program, "--kit", federation.KitOf(name), "--set", $"{section}.log.format=json"),
        federation.LogOf(name),
        (process, entry) => progress.Show(process.Name, entry),
        UpProgress.LogLine);
}
