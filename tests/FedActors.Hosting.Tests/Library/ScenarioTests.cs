namespace FedActors.Hosting.Tests.Library;

public sealed class ScenarioTests : LibraryTest
{
    private static readonly Site[] Sites = Patient.DrawSites();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Sites_are_present_in_exactly_the_rounds_that_they_script(int seed)
    {
        var random = new Random(seed);
        (int leaves, int joins) = (random.Next(1, 5), random.Next(1, 9));
        int returns = leaves + random.Next(1, 4);
        Job job = Mortality.With("run.uploads-min", 1) with { Rounds = 9, Seed = seed };

        RunResult result = await SimulateAsync(job, Sites[0], Sites[1].DropsOut(leaves).Returns(returns), Sites[2].Joins(joins));

        Assert.All(result.Rounds, round =>
        {
            Assert.Equal(round.Number < leaves || round.Number >= returns, round.Contributors.Contains("south"));
            Assert.Equal(round.Number == leaves, round.Dropouts.Contains("south"));
            Assert.Equal(round.Number >= joins, round.Contributors.Contains("east"));
        });
    }

    [Fact]
    public async Task Events_can_be_scripted_by_time()
    {
        static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);
        Job job = Mortality.With("run.uploads-min", 1).With("devices.overhead", At(10)).With("devices.duration-sigma", 0)
            with { Deadline = At(60) };

        RunResult result = await SimulateAsync(
            job, Sites[0].SlowerBy(3, At(45)), Sites[1].DropsOut(At(15)).Returns(At(35)), Sites[2].Joins(At(25)));

        Assert.Equal(
            ["north south", "north", "north", "north east", "north south east", "north south east"],
            result.Rounds.Select(round => string.Join(' ', round.Contributors)));
        Assert.InRange(result.Round(6).Duration / result.Round(5).Duration, 2.5, 3.5);
    }

    [Fact]
    public async Task A_slow_site_misses_a_deadline_and_otherwise_gets_shorter_tasks()
    {
        Site[] sites = [.. Patient.DrawSites(2000).Select(site => site.Name == "north" ? site.SlowerBy(50, round: 2) : site)];
        Job job = Job.Classify("Outcome", ModelType.Dense).With("training.epochs", 5) with { Rounds = 6 };

        RunResult fixedPace = await SimulateAsync(job with { Deadline = TimeSpan.FromSeconds(30) }, sites);
        RunResult automatic = await SimulateAsync(job, sites);

        Assert.Equal(["", "north"], fixedPace.Rounds.Take(2).Select(round => string.Join(' ', round.Stragglers)));
        Assert.Contains(fixedPace.Findings, finding => finding.Kind == "site-left-out");
        Assert.InRange(automatic.Sites.Single(site => site.Name == "north").TaskShare!.Value, 0.01, 0.7);
    }

    [Fact]
    public async Task The_leader_s_death_changes_neither_the_rounds_nor_the_model()
    {
        Job job = Mortality with { Deadline = TimeSpan.FromMinutes(5) };

        RunResult result = await new SimulatedFederation(Sites).KillLeader(round: 3).RunAsync(job, Cancellation);

        Assert.Equal([1, 1, 2, 2, 2, 2], result.Rounds.Select(round => round.LeaderEpoch));
        Assert.Equal((await SimulateAsync(job)).Model.Digest, result.Model.Digest);
    }

    [Fact]
    public async Task An_analysis_waits_for_a_site_that_returns()
    {
        Job job = Job.Glm("Cost ~ Age", GlmFamily.Gaussian);

        RunResult result =
            await SimulateAsync(job, Sites[0], Sites[1].DropsOut(round: 1).Returns(TimeSpan.FromMinutes(1)), Sites[2]);

        Assert.Equal((await SimulateAsync(job)).Model.Digest, result.Model.Digest);
    }

    [Fact]
    public async Task A_run_that_loses_its_quorum_has_a_partial_result() => Assert.Equal(
        RunEnding.Partial,
        (await SimulateAsync(Mortality, Sites[0], Sites[1].DropsOut(round: 3), Sites[2].DropsOut(round: 3))).Ending);

    [Fact]
    public async Task An_event_that_never_happens_is_a_finding() => Assert.Contains(
        (await SimulateAsync(Mortality, Sites[0], Sites[1].DropsOut(round: 7))).Findings,
        finding => finding.Kind == "event-not-reached"
            && finding.Message.StartsWith("south drops out in round 7", StringComparison.Ordinal));

    [Fact]
    public async Task Impossible_events_are_refused()
    {
        var error = await Assert.ThrowsAsync<InvalidJobException>(
            () => SimulateAsync(Mortality, Sites[0].Returns(round: 2), Sites[1].DropsOut(round: 4).Returns(round: 3)));

        Assert.Equal(2, error.Causes.Count);
    }
}
