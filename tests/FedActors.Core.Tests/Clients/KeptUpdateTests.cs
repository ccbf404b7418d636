using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Tests.Rounds;
using FedActors.Security.Keys;

namespace FedActors.Core.Tests.Clients;

/// <summary>Tests updates that stay at their site until enough other sites have finished to mask them together.</summary>
public sealed class KeptUpdateTests : ClientMachineCase, IDisposable
{
    private static readonly LocalTraining Clipped = new() { ClipNorm = 1 };

    private readonly LocalSites _sites = new();
    private readonly List<ClientEffect> _effects = [];
    private readonly ClientMachine _machine;

    public KeptUpdateTests() => _machine = new SiteSecurity
    {
        Secrets = new SeededSecrets(1, 0, 0),
        Trust = _sites.Of(new ClientId(0)),
    }.CreateClient(new ClientId(0), 100, new ClientOptions { HeartbeatInterval = TimeSpan.Zero, RetriesMax = 2 });

    public void Dispose() => _sites.Dispose();

    [Fact]
    public void It_is_said_to_be_done_and_nothing_of_it_leaves()
    {
        Train();
        Expect(_effects, "keep 1", "offer 1.0.0", "timer Retry 2");
        Assert.Equal(new UpdateNote(default, 100, 1, null, null, null), Offer());
    }

    [Fact]
    public void It_is_kept_however_many_versions_are_made_meanwhile()
    {
        Train();
        for (int round = 1; round <= 5; round++)
        {
            Expect(Hears(new ClientMessage.RoundCommitted(new RoundNumber(round))));
            Assert.Contains("offer 1.0.0", Lines(Does(new ClientInput.TimerDue(ClientTimer.Retry))));
        }

        Expect(Hears(HandInTask()), "no timer Retry", "ended 1.0.0 -", "accept 6.1.0", "say Advertising 6.1.0");
        Expect(Hears(new ClientMessage.Secure(KeyOf(6), new SecAggAsk.Mask(new ShareInbox(default, [])))), "mask 6.1.0");
        MaskingOrder order = _effects.OfType<ClientEffect.Mask>().Single().Order;
        Assert.Equal((Update.Values, 500), (order.Update.Values, order.Weight));
    }

    [Fact]
    public void It_is_not_handed_over_without_masks()
    {
        Train();
        Hears(HandInTask() with { Masked = null });
        Assert.Contains("decline 6.1.0: an update that was held back for secure aggregation cannot be sent unmasked", Lines(_effects));
    }

    [Fact]
    public void Centre_that_has_lost_it_trains_the_same_again()
    {
        Hears(HandInTask());
        Assert.Equal(Samples.Digest("model"), _effects.OfType<ClientEffect.Fetch>().Single().Model);
        Does(new ClientInput.Fetched(KeyOf(6), Samples.Digest("model"), Model));
        Assert.Equal(1, _effects.OfType<ClientEffect.Train>().Single().Task.Round.Value);
    }

    private static ClientMessage.TrainTask HandInTask()
    {
        Sha256Digest newest = Samples.Digest("newest");
        var options = new SecAggOptions { Dimension = 2, DropoutRate = 0.25, CorruptionRate = 0 };
        return TaskOf(6) with
        {
            Model = newest,
            Local = Clipped,
            Masked = MaskPlanning.TaskFor(options, "run", new RoundNumber(6), 1, newest, 4, 2, 1, null),
            Deferred = new DeferredUpdate(new RoundNumber(1), Samples.Digest("model"), 500),
        };
    }

    private void Train()
    {
        Hears(TaskOf(1, attempt: 0) with { Local = Clipped, IsKept = true });
        Does(new ClientInput.Fetched(KeyOf(1, 0), Samples.Digest("model"), Model));
        Does(new ClientInput.Trained(KeyOf(1, 0), Update));
    }

    private UpdateNote Offer() => _effects.OfType<ClientEffect.Send>().Select(send => send.Message).OfType<AggregatorMessage.UpdateReady>().Single().Note;

    private List<ClientEffect> Hears(ClientMessage message) => Does(new ClientInput.FromAggregator(message));

    private List<ClientEffect> Does(ClientInput input)
    {
        _effects.Clear();
        _machine.Step(input, _effects);
        return _effects;
    }
}
