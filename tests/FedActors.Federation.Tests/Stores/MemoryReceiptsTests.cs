using Contracts;
using FedActors.Core.Edges;
using FedActors.Federation.InProcess;

namespace FedActors.Federation.Tests.Stores;

public sealed class MemoryReceiptsTests : ReceiptStoreContract
{
    private protected override IReceiptStore Receipts { get; } = new MemoryJournal().Receipts;
}
