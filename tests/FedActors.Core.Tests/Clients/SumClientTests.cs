using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Receipts;
using FedActors.Core.Tests.Rounds;

namespace FedActors.Core.Tests.Clients;

/// <summary>Tests that a client uploads only what its sum protocol produces.</summary>
public sealed class SumClientTests : ClientMachineCase
{
    [Fact]
    public void The_protocols_body_is_uploaded_offered_and_repeated_while_the_trained_update_is_kept()
    {
        var body = new LocalUpdate.Ready([8, 9], Samples.Note("hidden", 100));
        var machine = new ClientMachine(new ClientId(4), 100, new ClientOptions()) { Sum = new Replacing(body) };
        List<ClientEffect> effects = [];

        machine.Step(new ClientInput.FromAggregator(TaskOf(1)), effects);
        machine.Step(new ClientInput.Fetched(KeyOf(1), Samples.Digest("model"), Model), effects);
        machine.Step(new ClientInput.Trained(KeyOf(1), Update), effects);
        machine.Step(new ClientInput.Connected(), effects);
        machine.Step(new ClientInput.Uploaded(KeyOf(1)), effects);
        machine.Step(new ClientInput.FromAggregator(new ClientMessage.Answer(KeyOf(1), UpdateAnswer.BodyMissing)), effects);

        Assert.Equal([body, body, body], effects.OfType<ClientEffect.Upload>().Select(upload => upload.Update));
        Assert.Equal(body.Note, OfferIn(effects));
        Assert.Equal(Update.Values, effects.OfType<ClientEffect.KeepFinished>().Single().Finished.Update.Values);
    }

    [Fact]
    public void An_update_that_is_kept_for_masks_is_not_uploaded_when_the_aggregator_misses_its_body()
    {
        Step(new ClientInput.FromAggregator(TaskOf(1) with { IsKept = true }));
        Fetched(1);
        Assert.Contains("offer 1.1.0", Lines(Trained(1)));

        Expect(Answer(1, UpdateAnswer.BodyMissing));
    }

    [Fact]
    public void A_client_without_site_rules_discloses_no_measurement_in_a_private_run()
    {
        var privacy = new PrivacyTerms(PrivacyUnit.Client, PrivacyMechanism.Central, 1, 1, 8, 1e-5, 100);
        Step(new ClientInput.FromAggregator(TaskOf(1) with { Terms = new RunTerms("run", 10, 1, privacy, ReceiptDemand.Off) }));
        Fetched(1);
        Step(new ClientInput.Trained(KeyOf(1), Update with { Note = new UpdateNote(Update.Note.Body, 100, 3, 0.5, 0.6, 0.7) }));

        Assert.Equal(new UpdateNote(Update.Note.Body, 100, 3, null, null, null), OfferIn(Uploaded(1)));
    }

    private static UpdateNote OfferIn(List<ClientEffect> effects) =>
        effects.OfType<ClientEffect.Send>().Select(send => send.Message).OfType<AggregatorMessage.UpdateReady>().Single().Note;

    private sealed class Replacing(LocalUpdate.Ready body) : ISumClient
    {
        public void Send(ClientMachine client, ClientMessage.TrainTask task, LocalUpdate.Ready update) => client.Upload(body);
    }
}
