using Contracts;
using FedActors.Core.Edges;

namespace FedActors.Storage.Tests.Sqlite;

public sealed class SqliteCentreReportsTests : CentreReportsContract, IDisposable
{
    private readonly SqliteGround _ground = new();

    private protected override ICentreReports Reports => _ground.Store.Reports;

    public void Dispose() => _ground.Dispose();
}
