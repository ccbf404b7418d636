using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Receipts;
using FedActors.Core.Records;
using FedActors.Network.Client;
using FedActors.Network.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Server;

/// <summary>Tests which messages are sent to nodes, and when.</summary>
public sealed class SessionWordsTests
{
    [Fact]
    public async Task What_is_said_in_one_turn_of_the_aggregator_comes_at_its_end_and_in_order()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Join();
        seed.Sessions.Hold();
        seed.Ask();
        seed.Sessions.SendToAll(new ClientMessage.RoundCommitted(new RoundNumber(1)));
        seed.Ask(round: 2);
        Task<ClientMessage> first = node.Next();

        // A message that is not held back would arrive well within 200 ms. On a slower machine this check passes vacuously.
        await Task.Delay(200, TestContext.Current.CancellationToken);
        Assert.False(first.IsCompleted);
        seed.Sessions.Release();
        Assert.Equal(1, Assert.IsType<ClientMessage.TrainTask>(await first).Key.Round.Value);
        Assert.IsType<ClientMessage.RoundCommitted>(await node.Next());
        Assert.Equal(2, Assert.IsType<ClientMessage.TrainTask>(await node.Next()).Key.Round.Value);

        seed.Ask(round: 3);
        Assert.IsType<ClientMessage.TrainTask>(await node.Next());
    }

    [Fact]
    public async Task Word_that_an_update_counts_waits_for_what_comes_next_and_no_longer_than_its_time()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Join();
        seed.Sessions.PatienceMax = SeedFixture.Patience;
        Answer(seed, UpdateAnswer.Counted);
        Task<ClientMessage> first = node.Next();

        // On a very slow machine this check passes vacuously, but it cannot fail spuriously.
        await Task.Delay(200, TestContext.Current.CancellationToken);
        Assert.False(first.IsCompleted);
        Answer(seed, UpdateAnswer.BodyMissing);
        Assert.Equal([UpdateAnswer.Counted, UpdateAnswer.BodyMissing], new[] { await first, await node.Next() }.Select(word => Assert.IsType<ClientMessage.Answer>(word).Outcome));

        await using SeedFixture another = await SeedFixture.Start();
        using TestSocket alone = await another.Join();
        Answer(another, UpdateAnswer.CountedLate);
        Assert.Equal(UpdateAnswer.CountedLate, Assert.IsType<ClientMessage.Answer>(await alone.Next()).Outcome);

        static void Answer(SeedFixture seed, UpdateAnswer outcome) =>
            seed.Sessions.Send(new ClientId(0), new Incarnation(1), new ClientMessage.Answer(new TaskKey(new RoundNumber(1), 1, 0), outcome));
    }

    [Fact]
    public async Task What_a_session_has_said_of_receipts_is_not_said_again()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Join();
        var offers = new SessionOffers(node.Welcome!);
        int? first = null;
        for (int round = 1; round <= 3; round++)
        {
            TaskKey key = seed.Ask(round: round);
            Assert.IsType<ClientMessage.TrainTask>(await node.Next());
            var seal = new ReceiptSeal(new Guid(round, 0, 0, new byte[8]), Wire.WireSamples.Model, "the node's"u8.ToArray(), "signature"u8.ToArray());
            var offer = new AggregatorMessage.UpdateReady(key, new UpdateNote(Wire.WireSamples.Body, 60, 6, null, null, null, Seal: seal));
            WireMessage.FromNode said = offers.Shorten(new WireMessage.FromNode(offer));
            Assert.Equal(round > 1, Assert.IsType<AggregatorMessage.UpdateReady>(said.Message).Note.Seal!.Certificate.Length == 0);
            await node.Send(said);

            // The aggregator receives the complete offer, even if only part of it was sent.
            Assert.Equal(offer, (await seed.Aggregator.Next<FedActors.Core.Rounds.RunInput.FromClient>()).Message);
            var signed = new SignedReceipt(seal.ReceiptOf(node.Welcome!.RunId, key, node.Welcome.Client, offer.Note), seal);
            CountersignedReceipt receipt = Wire.WireSamples.Receipt with { Signed = signed, Path = [Wire.WireSamples.Model] };
            seed.Sessions.Send(new ClientId(0), new Incarnation(1), new ClientMessage.Receipted(receipt));
            WireMessage answer = (await node.Receive())!;
            ClientMessage.Receipted whole = offers.Complete(Assert.IsType<WireMessage.Countersigned>(answer).Receipt);
            Assert.Equal(ReceiptJson.Write(receipt), ReceiptJson.Write(whole.Receipt));

            int bytes = Wire.WireSamples.Write(answer).Length;
            first ??= bytes;
            Assert.Equal(round > 1, bytes < first);
        }

        // A receipt for an update that was offered in another session is sent in full.
        seed.Sessions.Send(new ClientId(0), new Incarnation(1), new ClientMessage.Receipted(Wire.WireSamples.Receipt));
        Assert.IsType<ClientMessage.Receipted>(await node.Next());
    }

    [Fact]
    public async Task An_offer_that_names_no_certificate_ends_a_session_that_has_heard_of_none()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket node = await seed.Join();
        await node.Send(new AggregatorMessage.UpdateReady(seed.Ask(), new UpdateNote(Wire.WireSamples.Body, 60, 6, null, null, null, Seal: Wire.WireSamples.Seal with { Certificate = [] })));
        Assert.IsType<ClientMessage.TrainTask>(await node.Next());
        Assert.Null(await node.Receive());
        Assert.Equal(System.Net.WebSockets.WebSocketCloseStatus.InvalidPayloadData, node.Socket.CloseStatus);
    }
}
