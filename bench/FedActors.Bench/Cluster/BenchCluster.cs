using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>
/// A certificate authority, kits and seed node directories in a temporary directory that is deleted on disposal.
/// </summary>
internal sealed class BenchCluster : IDisposable
{
    private readonly TestFederation _federation = new("bench");
    private int _directories;
    private int _isDisposed;

    /// <summary>Creates the certificate authority. No seed node is created.</summary>
    public BenchCluster() => AppDomain.CurrentDomain.ProcessExit += OnExit;

    public string Path => _federation.Path;

    public IReadOnlyList<string> Kits(int count, string prefix = "node") => _federation.Nodes(count, prefix);

    /// <summary>Returns a seed node's kit, creating it on the first call.</summary>
    public string SeedKit(string name) => Directory.Exists(System.IO.Path.Combine(Path, "kits", name)) ? _federation.KitOf(name) : _federation.Seed(name);

    /// <summary>Creates an operator's kit.</summary>
    public string Operator() => _federation.Operator();

    /// <summary>Writes a seed node's configuration to a new directory.</summary>
    public string Configure(SeedPlan plan, string name = "seed-1") =>
        plan.Write(SeedKit(name), System.IO.Path.Combine(Path, $"{name}-{Interlocked.Increment(ref _directories)}"));

    /// <summary>Writes a file, and returns its path.</summary>
    public string Write(string name, string text)
    {
        string file = System.IO.Path.Combine(Path, name);
        File.WriteAllText(file, text);
        return file;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            AppDomain.CurrentDomain.ProcessExit -= OnExit;
            _federation.Dispose();
        }
    }

    /// <summary>
    /// Kills the seed nodes and deletes the files. Ctrl-C and SIGTERM end the process without running finally blocks.
    /// </summary>
    private void OnExit(object? sender, EventArgs happened)
    {
        SeedProcess.KillAll();
        Dispose();
    }
}
