using Contracts;
using FedActors.Core.Edges;

namespace FedActors.Storage.Tests.Sqlite;

public sealed class SqliteLeaseTests : LeaseStoreContract, IDisposable
{
    private readonly SqliteGround _ground = new();

    private protected override ILeaseStore Lease => _ground.Store.Lease;

    public void Dispose() => _ground.Dispose();

    private protected override ILeaseStore Another() => Lease;

    protected override void Pass(TimeSpan time) => _ground.Clock.Pass(time);
}
