namespace FedActors.Storage.Tests.Postgres;

public sealed class PostgresRunRecordsTests : RunRecordsContract, IDisposable
{
    private readonly PostgresGround _ground = new();

    private protected override FederationStore StoreOfA => _ground.First;

    private protected override FederationStore StoreOfB => _ground.Second;

    public void Dispose() => _ground.Dispose();
}
