using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Execution;
using FedActors.Seed.Leadership;

namespace FedActors.Seed.Tests.Leadership;

/// <summary>
/// Tests the driver in real time. Leases are long enough to survive a stalled machine, except in the tests of expiry.
/// </summary>
public sealed class LeadershipDriverTests : IDisposable
{
    private static readonly SeedIncarnation Self = new("seed-1", Guid.NewGuid());
    private static readonly LeadershipOptions Options = new()
    {
        TimeToLive = TimeSpan.FromMinutes(4),
        DemoteAfter = TimeSpan.FromMinutes(3),
        RenewInterval = TimeSpan.FromMilliseconds(10),
        RetryDelay = TimeSpan.FromMilliseconds(10),
        RetryDelayMax = TimeSpan.FromMilliseconds(20),
    };

    private readonly ScriptedLease _lease = new();
    private readonly RecordingHost _host = new();
    private readonly LeadershipDriver _driver;

    public LeadershipDriverTests() => _driver = DriverOf(Options);

    public void Dispose()
    {
        _lease.Answers.Set();
        _driver.Dispose();
    }

    [Fact]
    public async Task A_leader_renews_and_gives_the_lease_up_when_it_stops()
    {
        _ = _driver.Start(_host);
        Assert.Equal("lead 1", _host.Next());
        SpinWait.SpinUntil(() => _lease.Claims >= 5, TimeSpan.FromSeconds(60));
        Assert.InRange(_lease.Claims, 5, int.MaxValue);
        Assert.True(await _driver.StopAsync(TimeSpan.FromSeconds(60)));
        Assert.Equal(TimeSpan.Zero, _lease.Look().Left);
        Assert.Equal("step down 1", _host.Next());
    }

    [Fact]
    public async Task A_seed_that_has_stopped_finds_out_who_leads_now()
    {
        _ = _driver.Start(_host);
        Assert.Equal("lead 1", _host.Next());
        Assert.True(await _driver.StopAsync(TimeSpan.FromSeconds(60)));
        Assert.Null(await _driver.FindSuccessorAsync(TimeSpan.FromMilliseconds(20)));
        var next = new Thread(() => _lease.Claim(new LeaseClaim(new SeedIncarnation("seed-2", Guid.NewGuid()), "https://seed-2:7443", Options.TimeToLive, null)));
        next.Start();
        Assert.Equal("https://seed-2:7443", await _driver.FindSuccessorAsync(TimeSpan.FromSeconds(60)));
        next.Join();
    }

    [Fact]
    public void A_leader_whose_store_hangs_steps_down_by_its_own_clock()
    {
        using LeadershipDriver driver = DriverOf(Options with { TimeToLive = TimeSpan.FromMilliseconds(400), DemoteAfter = TimeSpan.FromMilliseconds(300) });
        driver.Start(_host);

        // If the first claim is answered too late, it is released, and the next claim has a different epoch.
        string led = _host.Next();
        Assert.StartsWith("lead ", led, StringComparison.Ordinal);
        _lease.Answers.Reset();
        Assert.Equal($"step down {led["lead ".Length..]}", _host.Next());
    }

    [Fact]
    public async Task A_stop_during_a_claim_gives_up_what_the_claim_wins()
    {
        _lease.Answers.Reset();
        _ = _driver.Start(_host);
        Assert.True(_lease.Asked.WaitOne(TimeSpan.FromSeconds(60)));
        Task<bool> stopped = _driver.StopAsync(TimeSpan.FromSeconds(60));
        _lease.Answers.Set();
        Assert.True(await stopped);
        Assert.NotEqual(LeaseView.Never, _lease.Look());
        Assert.Equal(TimeSpan.Zero, _lease.Look().Left);
    }

    [Fact]
    public void A_store_that_fails_is_asked_again_until_it_answers()
    {
        _lease.Trouble = new IOException("the store is away.");
        _driver.Start(_host);
        Assert.Equal(nameof(LeadershipEvent.StoreLost), _host.Next());
        _lease.Trouble = null;
        Assert.Equal(nameof(LeadershipEvent.StoreBack), _host.Next());
        Assert.Equal("lead 1", _host.Next());
    }

    private LeadershipDriver DriverOf(LeadershipOptions options) =>
        new(new LeadershipMachine(Self, options), _lease, Self, "https://seed-1:7443", options.TimeToLive, new WallClock(TimeProvider.System).Now);
}
