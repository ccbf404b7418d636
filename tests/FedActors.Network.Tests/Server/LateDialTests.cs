using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Server;

/// <summary>
/// Tests a node that abandons a connection attempt and retries, while a busy seed node handles the first attempt last.
/// </summary>
public sealed class LateDialTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_earlier_dial_that_is_heard_later_leaves_the_session_alone(bool hasSameBoot)
    {
        await using SeedFixture seed = await SeedFixture.Start();
        Guid boot = Guid.NewGuid();
        using TestSocket earlier = await seed.Dial();
        using TestSocket later = await seed.Join(boot: boot);

        await earlier.Open(hasSameBoot ? boot : Guid.NewGuid());

        Assert.True((await earlier.Refusal()).Retryable);
        seed.Ask();
        Assert.IsType<ClientMessage.TrainTask>(await later.Next());
    }

    [Fact]
    public async Task A_dial_that_the_store_is_slow_to_note_stays_the_older_life()
    {
        var sites = new SlowAtFirst();
        await using SeedFixture seed = await SeedFixture.Start(sites: sites);
        using TestSocket earlier = await seed.Dial();
        await earlier.Open(Guid.NewGuid());
        await sites.Asked.Task;

        using TestSocket later = await seed.Join();

        Assert.Equal(new Incarnation(2), later.Welcome!.Incarnation);
        seed.Sessions.Send(new ClientId(0), new Incarnation(2), new ClientMessage.RunEnded("done"));
        Assert.IsType<ClientMessage.RunEnded>(await later.Next());
    }

    [Fact]
    public async Task A_dial_that_says_nothing_overtakes_nobody()
    {
        await using SeedFixture seed = await SeedFixture.Start();
        using TestSocket earlier = await seed.Dial(), silent = await seed.Dial(), other = await seed.Join("hospital-b");

        await earlier.Open(Guid.NewGuid());

        Assert.IsType<WireMessage.Welcome>(await earlier.Receive());
    }

    /// <summary>Delays the first registration by up to a second, so that a second one can overtake it.</summary>
    private sealed class SlowAtFirst : ISiteRegistry
    {
        private readonly Sites _sites = new();
        private readonly TaskCompletionSource _passed = new();

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Incarnation Register(SiteName site, Guid boot)
        {
            if (Asked.TrySetResult())
            {
                _passed.Task.Wait(TimeSpan.FromSeconds(1));
            }

            Incarnation life = _sites.Register(site, boot);
            _passed.TrySetResult();
            return life;
        }

        public IReadOnlyList<RegisteredSite> All() => _sites.All();
    }
}
