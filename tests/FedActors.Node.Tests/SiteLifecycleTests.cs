namespace FedActors.Node.Tests;

public sealed class SiteLifecycleTests
{
    private SiteLifecycle _site = new(runsMax: 1);
    private Instant _now;

    public SiteLifecycleTests() => List([]);

    [Fact]
    public void A_run_is_reviewed_once_and_afresh_when_it_is_resumed()
    {
        Assert.True(Offer(""));
        Take(new SiteInput.Joined(""));
        Assert.Null(Offer(""));
        Assert.Equal(SiteStage.TakingPart, _site.StageAt(""));

        Take(new SiteInput.RunEnded(""));
        Assert.True(Offer(""));
    }

    [Fact]
    public void A_fault_is_reviewed_again_after_a_pause_but_a_rejection_is_not()
    {
        Offer("");
        Take(new SiteInput.Decided("", Acceptance.Declined, DeclineCause.Unavailable));
        _now += SiteLifecycle.Retry / 2;
        Take(new SiteInput.Decided("", Acceptance.Declined, DeclineCause.Unavailable));
        Assert.Null(Offer(""));
        _now += SiteLifecycle.Retry / 2;
        Assert.True(Offer(""));

        Take(new SiteInput.Decided("", Acceptance.Declined, DeclineCause.Rejected));
        _now += SiteLifecycle.Retry;
        Assert.Null(Offer(""));
    }

    [Fact]
    public void A_free_place_goes_to_the_oldest_busy_run_only()
    {
        Offer("");
        List(["a", "b"], "a", "b");
        Assert.Equal([false, false], [Offer("b"), Offer("a")]);

        _now += SiteLifecycle.Retry;
        Assert.Equal([false, null, true, null], [Offer("", "next"), Offer("b"), Offer("a"), Offer("b")]);
    }

    [Fact]
    public void A_waiting_run_lends_its_place_until_it_computes_again()
    {
        Offer("");
        _now += SiteLifecycle.HeadStart;
        List(["a"], "");
        Assert.True(Offer("a"));

        Assert.Empty(List(["a"], "a"));
        Assert.Equal([new SiteEffect.Yield("a")], List(["a"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_address_that_is_still_listed_is_followed_again(bool hasFailed)
    {
        TimeSpan rest = hasFailed ? SiteLifecycle.Retry : SiteLifecycle.Rejoin;
        List(["a"]);
        Assert.Equal([new SiteEffect.StartTimer(rest)], Take(new SiteInput.Left("a", hasFailed)));
        _now += rest;
        Assert.Equal([new SiteEffect.Follow("a")], Take(new SiteInput.TimerFired()));
    }

    [Fact]
    public void A_thousand_runs_keep_the_limit_and_are_forgotten()
    {
        var random = new Random(41);
        List<string> open = [];
        _site = new SiteLifecycle(runsMax: 2);
        for (int next = 0; next < 1000 || open.Count > 0; _now += SiteLifecycle.HeadStart * random.Next(2))
        {
            open.AddRange(next < 1000 && open.Count < 6 ? [$"run-{next++}"] : []);
            string[] waiting = [.. open.Where(_ => random.Next(3) == 0)];
            List([.. open], waiting);
            open.ForEach(run => Offer(run));
            Assert.InRange(open.Except(waiting).Count(run => _site.StageAt(run) == SiteStage.Accepted), 0, 2);
            Assert.Equal(SiteStage.Accepted, _site.StageAt(open[0]));
            if (open.ElementAtOrDefault(random.Next(10)) is { } ended)
            {
                open.Remove(ended);
                Take(new SiteInput.Left(ended, HasFailed: false));
            }
        }

        List([]);
        Assert.Equal(1, _site.Count);
    }

    /// <returns>Whether the run has a place; null if no review was ordered.</returns>
    private bool? Offer(string address, string run = "run")
    {
        bool? hasPlace = Take(new SiteInput.Offered(address, run)).OfType<SiteEffect.Review>().SingleOrDefault()?.HasPlace;
        if (hasPlace is { } accepts)
        {
            Take(new SiteInput.Decided(
                address, accepts ? Acceptance.Accepted : Acceptance.Declined, accepts ? null : DeclineCause.Busy));
        }

        return hasPlace;
    }

    private List<SiteEffect> List(string[] addresses, params string[] waiting) => Take(new SiteInput.Listed(addresses, waiting));

    private List<SiteEffect> Take(SiteInput input)
    {
        List<SiteEffect> effects = [];
        _site.Take(_now, input, effects);
        return effects;
    }
}
