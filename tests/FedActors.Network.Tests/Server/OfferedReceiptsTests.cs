using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Receipts;
using FedActors.Core.SecureAggregation;
using FedActors.Network.Server;
using FedActors.Security.Keys;

namespace FedActors.Network.Tests.Server;

public sealed class OfferedReceiptsTests : IDisposable
{
    private static readonly ClientId Client = new(7);
    private static readonly TaskKey Key = new(new RoundNumber(2), 1, 0);

    private readonly LocalSites _sites = new();
    private readonly OfferedReceipts _offered;
    private int _books;

    public OfferedReceiptsTests() => _offered = new OfferedReceipts("run-1", () =>
    {
        _books++;
        return _sites.OpenBook();
    });

    public void Dispose() => _sites.Dispose();

    [Fact]
    public void What_was_checked_as_it_came_is_not_checked_again()
    {
        AggregatorMessage.UpdateReady offer = Offer(60);
        _offered.Check(Client, offer);
        Assert.Equal(1, _books);

        Assert.Null(_offered.Validate(ReceiptOf(offer)));
        Assert.Equal(1, _books);
    }

    [Fact]
    public void A_false_receipt_is_found_where_it_comes_in()
    {
        AggregatorMessage.UpdateReady offer = Offer(60);
        offer = offer with { Note = offer.Note with { Examples = 61 } };
        _offered.Check(Client, offer);

        Assert.Contains("signature does not match", _offered.Validate(ReceiptOf(offer)), StringComparison.Ordinal);
        Assert.Equal(1, _books);
    }

    [Fact]
    public void Another_receipt_than_the_one_that_was_checked_has_no_part_in_its_verdict()
    {
        AggregatorMessage.UpdateReady good = Offer(60), changed = good with { Note = good.Note with { Body = Sha256Digest.Of("other"u8) } };
        _offered.Check(Client, good);

        Assert.NotNull(_offered.Validate(ReceiptOf(changed)));
        Assert.Null(_offered.Validate(ReceiptOf(good)));
        Assert.Equal(3, _books);
    }

    private static SignedReceipt ReceiptOf(AggregatorMessage.UpdateReady offer) =>
        new(offer.Note.Seal!.ReceiptOf("run-1", offer.Key, Client, offer.Note), offer.Note.Seal);

    private AggregatorMessage.UpdateReady Offer(int examples)
    {
        var note = new UpdateNote(Sha256Digest.Of("body"u8), examples, 12, null, null, null);
        var seal = ReceiptSeal.Sign("run-1", Key, Client, Sha256Digest.Of("model"u8), note, new SeededSecrets(1, 2, 0), _sites.Of(Client));
        return new AggregatorMessage.UpdateReady(Key, note with { Seal = seal });
    }
}
