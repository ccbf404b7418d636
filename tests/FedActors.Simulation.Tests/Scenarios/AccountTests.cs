using FedActors.Core.Metrics;
using FedActors.Core.Pacing;
using FedActors.Reports.Summaries;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Later evidence settles why a site missed a deadline, and every count follows it.</summary>
public sealed class AccountTests
{
    public static TheoryData<int, string> Draws { get; } = new(
        from seed in Enumerable.Range(1, 3) from deadline in (string[])["auto", "2s", "30s"] select (seed, deadline));

    [Theory]
    [MemberData(nameof(Draws))]
    public void Equally_fast_sites_that_crash_are_never_called_slow_and_all_counts_agree(int seed, string deadline)
    {
        Played played = Play(
            $"seed = {seed}", $"run.deadline = {deadline}", "faults.vanish { probability = 0.1, returns-after = 10s }");
        RunSummary run = played.Summary;

        Assert.Equal(0, run.Stragglers);
        Assert.True(run.Dropouts > run.Silent, $"{run.Dropouts} dropouts, and {run.Silent} silent");
        Assert.All(run.Centres!.Participation!, site => Assert.NotEqual("computing", site.Cause));
        Assert.All(run.Centres.Rows, row => Assert.Equal(0, row.Late));
        Assert.Equal(played.Log.Rows.Sum(row => row.Dropouts), run.Centres.Rows.Sum(row => row.Vanished));
        Assert.Equal(played.Log.Rows.Sum(row => row.Silent), run.Centres.Rows.Sum(row => row.Silent));
        Assert.All(played.Log.Rows, row => Assert.Equal(row.Asked, row.Counted + row.Silent + row.Dropouts));
    }

    [Theory]
    [InlineData("centre-cut", "8s", "Silent", "Silence")]
    [InlineData("centre-cut", "50s", "Dropout", "Interruption")]
    [InlineData("centre-crash", "20s", "Dropout", "Crash")]
    [InlineData("centre-leave", "20s", "Dropout", "Goodbye")]
    public void A_return_settles_the_cause(string fault, string duration, string kind, string cause)
    {
        Played played = Play(
            "run { rounds = 120, deadline = 3s, late = carry }",
            $"faults.script = [{{ at = 5s, kind = {fault}, site = north, duration = {duration} }}]");

        SiteShare north = Assert.Single(played.Summary.Centres!.Participation!, site => site.Events is not null);
        SiteEvent told = Assert.Single(north.Events!);
        Assert.Equal(("north", kind, cause, false), (north.Name, $"{told.Kind}", $"{told.Cause}", told.IsCurrent));
    }

    [Theory]
    [InlineData(7300, 4000)]
    [InlineData(9100, 6500)]
    [InlineData(12_800, 10_000)]
    public void A_silence_does_not_make_a_site_look_slow_to_automatic_pacing(int at, int duration)
    {
        Played played = Play(
            "run.deadline = auto", "training.epochs = 1",
            $"faults.script = [{{ at = {at}ms, kind = centre-cut, site = north, duration = {duration}ms }}]");

        SiteShare north = Assert.Single(played.Summary.Centres!.Participation!, site => site.Events is not null);
        Assert.Equal(IncidentKind.Silent, Assert.Single(north.Events!).Kind);
    }

    [Theory]
    [InlineData(2010)]
    [InlineData(2080)]
    [InlineData(2150)]
    public void A_dropout_begins_with_the_first_round_that_lacks_the_site(int at)
    {
        Played played = Play(
            "devices { compute.median = 1e5, overhead = 10ms }", "run.rounds = 200",
            $$"""fleet.sites = [{ name = north, outages = ["{{at}}ms.."] }]""");

        SiteShare north = played.Summary.Centres!.Participation!.Single(site => site.Name == "north");
        Assert.Equal(north.Counted + 1, Assert.Single(north.Events!).FirstRound);
    }

    [Fact]
    public void A_slow_site_that_dies_is_first_a_straggler_and_then_a_dropout()
    {
        Played played = Play("run.deadline = 3s", """fleet.sites = [{ name = north, speed = 20, outages = ["20s.."] }]""");

        SiteShare north = played.Summary.Centres!.Participation!.Single(site => site.Name == "north");
        Assert.Equal([IncidentKind.Straggler, IncidentKind.Dropout], north.Events!.Select(each => each.Kind));
        Assert.Collection(
            SiteEvents.Lines([north]),
            line => Assert.StartsWith("stragglers: north in rounds 1 to ", line),
            line => Assert.Matches(@"^dropouts: north from round \d+ \(its connection ended\)$", line));
    }

    [Fact]
    public void A_site_that_the_rounds_wait_for_is_a_straggler()
    {
        Played played = Play("run.deadline = 60s", "fleet.sites = [{ name = north, speed = 20 }]");

        SiteShare north = Assert.Single(played.Summary.Centres!.Participation!, site => site.Events is not null);
        Assert.Equal(("north", IncidentCause.Slow), (north.Name, Assert.Single(north.Events!).Cause));
    }

    private static Played Play(params string[] settings) => Played.Of(
        "fleet",
        [
            "data { centres = 8, blobs.examples = 200 }", "model.hidden = [4]", "devices.compute.median = 200",
            "run { rounds = 40, cohort = all, uploads-min = 2, members-min = 8 }", "fleet.sites = [{ name = north }]",
            .. settings,
        ]);
}
