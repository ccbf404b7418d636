using Contracts;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;

namespace FedActors.Storage.Tests.Sqlite;

public sealed class SqliteRunsTests : RunRegistryContract, IDisposable
{
    private readonly SqliteGround _ground = new();

    private protected override IRunRegistry Runs => _ground.Store.Runs;

    private protected override IRoundJournal JournalOf(SeedIncarnation seed) => _ground.Store.OpenJournal(seed);

    private protected override Epoch Lead(SeedIncarnation seed) => _ground.Lead(seed);

    public void Dispose() => _ground.Dispose();
}
