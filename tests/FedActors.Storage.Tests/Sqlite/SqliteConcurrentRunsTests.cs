namespace FedActors.Storage.Tests.Sqlite;

public sealed class SqliteRunRecordsTests : RunRecordsContract, IDisposable
{
    private readonly SqliteGround _ground = new();

    private protected override FederationStore StoreOfA => _ground.Store;

    private protected override FederationStore StoreOfB => _ground.Store;

    public void Dispose() => _ground.Dispose();
}
