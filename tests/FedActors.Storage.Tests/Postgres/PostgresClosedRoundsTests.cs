using Contracts;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;

namespace FedActors.Storage.Tests.Postgres;

public sealed class PostgresClosedRoundsTests : ClosedRoundsContract, IDisposable
{
    private readonly PostgresGround _ground = new();

    public void Dispose() => _ground.Dispose();

    private protected override IClosedRounds ClosedOf(SeedIncarnation seed) => _ground.StoreOf(seed).OpenClosedRounds(seed);

    private protected override Epoch Lead(SeedIncarnation seed) => _ground.Lead(seed);
}
