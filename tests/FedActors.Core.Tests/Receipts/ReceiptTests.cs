using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Receipts;
using FedActors.Core.Records;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Keys;

namespace FedActors.Core.Tests.Receipts;

public sealed class ReceiptTests : IDisposable
{
    private static readonly Sha256Digest Model = Sha256Digest.Of("model"u8), Record = Sha256Digest.Of("record"u8);
    private static readonly UpdateNote Note = new(Sha256Digest.Of("body"u8), 60, 12, 0.5, null, null);

    private readonly LocalSites _sites = new();

    [Fact]
    public void A_sealed_update_is_the_receipt_of_its_site_and_of_nobody_else()
    {
        SignedReceipt receipt = Receipt(3);

        Assert.Null(receipt.Validate(_sites.OpenBook()));
        Assert.Contains("client-3", (receipt with { Receipt = receipt.Receipt with { Client = new ClientId(4) } }).Validate(_sites.OpenBook()), StringComparison.Ordinal);
        Assert.Contains("signature", (receipt with { Receipt = receipt.Receipt with { Examples = 61 } }).Validate(_sites.OpenBook()), StringComparison.Ordinal);
        Assert.Contains("signature", (receipt with { Receipt = receipt.Receipt with { RunId = "other" } }).Validate(_sites.OpenBook()), StringComparison.Ordinal);
        Assert.Contains("certificate", (receipt with { Seal = receipt.Seal with { Certificate = [] } }).Validate(_sites.OpenBook()), StringComparison.Ordinal);
    }

    [Fact]
    public void Countersigned_receipts_prove_that_they_are_in_the_round_and_survive_their_file()
    {
        SignedReceipt[] receipts = [.. Enumerable.Range(0, 5).Select(Receipt)];
        ISiteTrust seed = _sites.Of(new ClientId(99));

        IReadOnlyList<CountersignedReceipt> countersigned = new RoundReceipts(receipts).Countersign(new RoundNumber(7), Record, seed);
        Assert.Single(countersigned.Select(receipt => Convert.ToHexString(receipt.Signature)).Distinct());
        foreach (CountersignedReceipt receipt in countersigned)
        {
            CountersignedReceipt read = ReceiptJson.ReadCountersigned(ReceiptJson.Write(receipt), "test");
            ISiteBook book = _sites.OpenBook();
            Assert.Equal(new ClientId(99), book.Note(0, read.Certificate, out _));
            Assert.True(read.IsIncluded);
            Assert.Equal(SignedReceipt.RootOf(receipts), read.Root);
            Assert.Equal(receipt.Signed, read.Signed);
            Assert.True(book.Verify(0, read.Text(), read.Signature));
            Assert.False(book.Verify(0, (read with { Record = Model }).Text(), read.Signature));
            Assert.False((read with { Index = read.Index + 1 }).IsIncluded);
        }
    }

    [Fact]
    public void Receipts_that_an_earlier_release_countersigned_one_by_one_are_still_good()
    {
        ISiteTrust seed = _sites.Of(new ClientId(99));
        CountersignedReceipt receipt = new RoundReceipts([Receipt(0), Receipt(1)]).Countersign(new RoundNumber(7), Record, seed)[1] with { Format = CountersignedReceipt.FormatOfOne };
        receipt = receipt with { Signature = seed.Sign(receipt.Text()) };

        CountersignedReceipt read = ReceiptJson.ReadCountersigned(ReceiptJson.Write(receipt), "test");
        ISiteBook book = _sites.OpenBook();
        book.Note(0, read.Certificate, out _);
        Assert.Contains($"leaf {read.Signed.Leaf} index 1", System.Text.Encoding.UTF8.GetString(read.Text()), StringComparison.Ordinal);
        Assert.True(book.Verify(0, read.Text(), read.Signature));
        Assert.False(book.Verify(0, (read with { Format = CountersignedReceipt.FormatOfRound }).Text(), read.Signature));
    }

    [Fact]
    public void The_receipts_of_a_round_survive_their_text()
    {
        SignedReceipt[] receipts = [Receipt(0), Receipt(1)];

        byte[] text = ReceiptJson.Write(receipts);

        Assert.Equal(receipts, ReceiptJson.ReadRound(text, "test", digest => receipts.Single(receipt => receipt.Receipt.Certificate == digest).Seal.Certificate));
        Assert.Null(SignedReceipt.RootOf([]));

        var missing = Assert.Throws<MalformedInputException>(() => ReceiptJson.ReadRound(text, "test", _ => null));
        Assert.Contains($"the referenced certificate {receipts[0].Receipt.Certificate.Short}", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Those_that_an_earlier_release_stored_with_their_certificates_are_read()
    {
        SignedReceipt receipt = Receipt(0);
        string countersigned = System.Text.Encoding.UTF8.GetString(ReceiptJson.Write(new RoundReceipts([receipt]).Countersign(new RoundNumber(7), Record, _sites.Of(new ClientId(99)))[0]));
        string alone = countersigned[(countersigned.IndexOf("\"receipt\":", StringComparison.Ordinal) + 10)..(countersigned.IndexOf('}', StringComparison.Ordinal) + 1)];

        Assert.Equal([receipt], ReceiptJson.ReadRound(System.Text.Encoding.UTF8.GetBytes($$"""{"format":1,"receipts":[{{alone}}]}"""), "test", _ => null));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("[]")]
    [InlineData("""{"format":2}""")]
    [InlineData("""{"format":0}""")]
    [InlineData("""{"format":3}""")]
    [InlineData("""{"format":1,"receipt":{}}""")]
    [InlineData("""{"format":1,"receipt":7}""")]
    public void What_is_no_receipt_is_refused_in_words(string text)
    {
        var error = Assert.Throws<MalformedInputException>(() => ReceiptJson.ReadCountersigned(System.Text.Encoding.UTF8.GetBytes(text), "receipt.json"));

        Assert.StartsWith("receipt.json: ", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _sites.Dispose();

    private SignedReceipt Receipt(int client)
    {
        var key = new TaskKey(new RoundNumber(7), 1, client);
        var seal = ReceiptSeal.Sign("demo", key, new ClientId(client), Model, Note, new SeededSecrets(1, 7, client), _sites.Of(new ClientId(client)));
        return new SignedReceipt(seal.ReceiptOf("demo", key, new ClientId(client), Note), seal);
    }
}
