using Contracts;
using FedActors.Core.Edges;

namespace FedActors.Storage.Tests.Sqlite;

public sealed class SqliteReceiptsTests : ReceiptStoreContract, IDisposable
{
    private readonly SqliteGround _ground = new();

    private protected override IReceiptStore Receipts => _ground.Store.Receipts;

    private protected override IReceiptStore Reopened => _ground.Reopen().Receipts;

    public void Dispose() => _ground.Dispose();
}
