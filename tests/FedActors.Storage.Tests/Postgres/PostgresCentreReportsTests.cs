using Contracts;
using FedActors.Core.Edges;

namespace FedActors.Storage.Tests.Postgres;

public sealed class PostgresCentreReportsTests : CentreReportsContract, IDisposable
{
    private readonly PostgresGround _ground = new();

    private protected override ICentreReports Reports => _ground.First.Reports;

    public void Dispose() => _ground.Dispose();
}
