using Contracts;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;

namespace FedActors.Storage.Tests.Sqlite;

public sealed class SqliteClosedRoundsTests : ClosedRoundsContract, IDisposable
{
    private readonly SqliteGround _ground = new();

    public void Dispose() => _ground.Dispose();

    private protected override IClosedRounds ClosedOf(SeedIncarnation seed) => _ground.Store.OpenClosedRounds(seed);

    private protected override Epoch Lead(SeedIncarnation seed) => _ground.Lead(seed);
}
