using Contracts;
using FedActors.Core.Edges;

namespace FedActors.Storage.Tests.Postgres;

public sealed class PostgresReceiptsTests : ReceiptStoreContract, IDisposable
{
    private readonly PostgresGround _ground = new();

    private protected override IReceiptStore Receipts => _ground.First.Receipts;

    private protected override IReceiptStore Reopened => _ground.Second.Receipts;

    public void Dispose() => _ground.Dispose();
}
