using FedActors.Cli.Tests;
using FedActors.Runs.Messages;
using FedActors.Runs.Remote;
using FedActors.Runs.Runners;

namespace FedActors.EndToEnd.Tests;

public sealed class ClusterRunnerTests : RunnerContract
{
    private readonly Cluster _cluster = new(RunFile);
    private ClusterConnection? _connection;

    public override void Dispose()
    {
        _connection?.Dispose();
        _cluster.Dispose();
        base.Dispose();
    }

    private protected override Runner CreateRunner()
    {
        _cluster.Seed();
        _cluster.Node(0);
        _cluster.Node(1);
        _connection = ClusterConnection.OpenKit(_cluster.Operator(), MessageSink.None);
        return new ClusterRunner(_connection);
    }
}
