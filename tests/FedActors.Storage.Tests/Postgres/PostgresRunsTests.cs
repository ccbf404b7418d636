using Contracts;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;

namespace FedActors.Storage.Tests.Postgres;

public sealed class PostgresRunsTests : RunRegistryContract, IDisposable
{
    private readonly PostgresGround _ground = new();

    private protected override IRunRegistry Runs => _ground.First.Runs;

    private protected override IRoundJournal JournalOf(SeedIncarnation seed) => _ground.StoreOf(seed).OpenJournal(seed);

    private protected override Epoch Lead(SeedIncarnation seed) => _ground.Lead(seed);

    public void Dispose() => _ground.Dispose();
}
