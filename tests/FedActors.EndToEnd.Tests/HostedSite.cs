using System.Text.Json;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Core.Edges;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using FedActors.Node;
using FedActors.Node.Hosting;
using FedActors.Seed;
using FedActors.Seed.Hosting;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// A seed node or node hosted in the test process, which avoids a second or more of JIT compilation. To kill, suspend or
/// restrict a site, use <see cref="HostProcess"/>.
/// </summary>
internal sealed class HostedSite : Site
{
    private readonly StopRequest _stop = new();
    private readonly Task<(int, string)> _ended;

    private HostedSite(ClusterLog log, string name, Func<TextWriter, StopRequest, HostExit> run)
        : base(log, name)
    {
        log.Note($"test: {name} started");
        _ended = Task.Factory.StartNew(() => Run(run), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <inheritdoc/>
    public override bool IsRunning => !_ended.IsCompleted;

    /// <inheritdoc/>
    protected override bool IsSilent => _ended.IsCompleted;

    /// <summary>Starts a seed node with the configuration of a kit, and waits until it accepts connections.</summary>
    public static HostedSite Seed(ClusterLog log, string name, string kit, params string[] settings)
    {
        var seed = new HostedSite(log, name, (lines, stop) =>
        {
            SeedOptions options = SeedProgram.Read(Path.Combine(kit, "seed.conf"), ["seed-node.log.format=json", .. settings]);
            using var said = new HostLog(options.Log, lines, TimeProvider.System);
            return SeedProgram.RunAsync(new SeedNodeSetup(options, said, stop)).GetAwaiter().GetResult();
        });
        seed.Await("serving");
        return seed;
    }

    /// <summary>Starts a node with the configuration of a kit.</summary>
    /// <param name="trainer">A custom trainer, or null for the trainer that the configuration describes.</param>
    public static HostedSite Node(ClusterLog log, string name, string kit, string[] settings, ITrainer? trainer = null) => new(log, name, (lines, stop) =>
    {
        NodeOptions options = NodeProgram.Read(Path.Combine(kit, "node.conf"), ["node.log.format=json", .. settings], trainer is not null);
        using var said = new HostLog(options.Log, lines, TimeProvider.System);
        return NodeProgram.RunAsync(new NodeSetup(options, said, stop) { Trainer = trainer }).GetAwaiter().GetResult();
    });

    /// <inheritdoc/>
    public override void Terminate()
    {
        Log.Note($"test: {Name} is asked to stop");
        _stop.Ask("the test asks for it", HostExit.Done);
    }

    /// <inheritdoc/>
    public override (int Code, string Errors) End()
    {
        Assert.True(_ended.Wait(WatchedProcess.Patience), $"{Name} still runs.");
        return _ended.Result;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        if (IsRunning)
        {
            Terminate();
        }

        End();
        _stop.Dispose();
    }

    private (int, string) Run(Func<TextWriter, StopRequest, HostExit> run)
    {
        using var lines = new Lines(line => Log.Add(this, JsonDocument.Parse(line).RootElement));
        string errors = "";
        HostExit exit;
        try
        {
            exit = run(lines, _stop);
        }
        catch (Exception error)
        {
            (exit, errors) = (HostFailure.Report(error), error.Message);
        }

        Log.NoteEnd(Name, errors);
        return ((int)exit, errors);
    }

    private sealed class Lines(Action<string> take) : StringWriter
    {
        public override void WriteLine(string? value) => take(value!);
    }
}
