using System.Diagnostics;
using System.Text.Json;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>A seed node or node in a separate process that logs JSON lines. It exits when the test process exits.</summary>
internal sealed class HostProcess : Site
{
    private readonly WatchedProcess _process;

    private HostProcess(ClusterLog log, string name, ProcessStartInfo start)
        : base(log, name)
    {
        _process = new WatchedProcess(start, ReadLine);
        log.Note($"test: {name} started as process {Id}");
        _process.OutputEnd.ContinueWith(_ => log.NoteEnd(name, _process.Errors), TaskScheduler.Default);
    }

    /// <summary>The process ID.</summary>
    public int Id => _process.Id;

    /// <inheritdoc/>
    public override bool IsRunning => !_process.HasExited;

    /// <inheritdoc/>
    protected override bool IsSilent => _process.OutputEnd.IsCompleted;

    /// <summary>Starts a seed node with the configuration of a kit.</summary>
    public static HostProcess Seed(ClusterLog log, string name, string kit, params string[] settings) =>
        new(log, name, DescribeStart("FedActors.Seed", kit, ["seed-node.log.format=json", .. settings]));

    /// <summary>Starts a seed node with a resource limit, which is an environment variable of the .NET runtime.</summary>
    public static HostProcess PoorSeed(ClusterLog log, string name, string kit, string variable, string value)
    {
        ProcessStartInfo start = DescribeStart("FedActors.Seed", kit, ["seed-node.log.format=json"]);
        start.Environment[variable] = value;
        return new(log, name, start);
    }

    /// <summary>Starts a node with the configuration of a kit.</summary>
    public static HostProcess Node(ClusterLog log, string name, string kit, params string[] settings) =>
        new(log, name, DescribeStart("FedActors.Node", kit, ["node.log.format=json", .. settings]));

    /// <summary>Sends SIGKILL and waits until all output has been read.</summary>
    public void Kill()
    {
        Log.Note($"test: SIGKILL to {Name}");
        _process.Kill();
        _process.AwaitExit();
    }

    /// <summary>Sends SIGTERM.</summary>
    public override void Terminate() => Signal(ProcessSignal.Terminate);

    public void Signal(ProcessSignal signal)
    {
        Log.Note($"test: signal {signal} to {Name}");
        _process.Signal(signal);
    }

    /// <inheritdoc/>
    public override (int Code, string Errors) End() => (_process.AwaitExit(), _process.Errors);

    /// <inheritdoc/>
    public override void Dispose() => _process.Dispose();

    private static ProcessStartInfo DescribeStart(string program, string kit, string[] settings)
    {
        IEnumerable<string> options = settings.SelectMany(setting => new[] { "--set", setting });
        var start = new ProcessStartInfo("dotnet", [BuiltProgram.PathOf(program), "--kit", kit, .. options, "--with-parent"]);

        // A federation trusts only its own authority, and loading the system's roots takes each process a tenth of a second.
        start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        return start;
    }

    private void ReadLine(string line)
    {
        try
        {
            Log.Add(this, JsonDocument.Parse(line).RootElement);
        }
        catch (JsonException)
        {
            // The last line of a killed process may be incomplete.
            Log.Note($"{Name} said: {line}");
        }
    }
}
