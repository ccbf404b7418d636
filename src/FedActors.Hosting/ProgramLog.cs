using FedActors.Daemon.Logging;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting;

/// <summary>Writes a member's log entries to the program's log, with a category chosen by event name.</summary>
internal sealed class ProgramLog(ILoggerFactory logs)
{
    private readonly ILogger
        _training = logs.CreateLogger("FedActors.Training"), _cluster = logs.CreateLogger("FedActors.Cluster"),
        _network = logs.CreateLogger("FedActors.Network"), _store = logs.CreateLogger("FedActors.Store");

    /// <summary>The logger for events without a specific category.</summary>
    public ILogger Other { get; } = logs.CreateLogger("FedActors");

    public void Write(LogEntry entry) => LogOf(entry.Name).Event(entry);

    private ILogger LogOf(string name) => name switch
    {
        "round" or "task" or "training" or "trained" or "trainer" or "trainer-trouble" or "model" or "run-started" or "run-ended" => _training,
        "cluster" => _cluster,
        "network" or "connected" or "disconnected" or "not-connected" or "redirected" => _network,
        "store-lost" or "store-unconfirmed" or "store-back" or "store-trouble" or "store-went-back" => _store,
        _ => Other,
    };
}
