namespace FedActors.Hosting.Tests.Library;

public sealed class OwnMethodTests : LibraryTest
{
    private static readonly Job Fixed = Mortality with { Deadline = TimeSpan.FromHours(1) };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_selection_chooses_each_round_s_sites(bool isSimulated)
    {
        RunResult result =
            await Create(isSimulated, Patient.DrawSites()).RunAsync(Mortality.WithSelection(new LeastUsed(1)), Cancellation);

        Assert.Equal(
            ["east", "north", "south", "east", "north", "south"], result.Rounds.Select(round => round.Contributors.Single()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_strategy_and_a_rule_give_the_models_of_their_built_in_equals(bool isSimulated)
    {
        async Task<string> DigestAsync(Job job) =>
            (await Create(isSimulated, Patient.DrawSites()).RunAsync(job, Cancellation)).Model.Digest;

        Assert.Equal(
            await DigestAsync(Fixed.With("aggregation.rule", "median")), await DigestAsync(Fixed.WithRule(new MiddleValue())));
        Assert.Equal(
            await DigestAsync(Fixed.With("strategy.server-learning-rate", 0.25).With("strategy.schedule.kind", "constant")),
            await DigestAsync(
                Fixed.WithStrategy<Damped>().With("strategy.damped.share", 0.25).With("strategy.schedule.kind", "constant")));
    }

    [Fact]
    public async Task A_rule_is_refused_under_masks() => Assert.Contains(
        "own-middle-value, which inspects every update",
        (await Assert.ThrowsAsync<InvalidJobException>(() => RunAsync(Fixed.WithRule(new MiddleValue()) with { Masked = true })))
            .Message);

    [Fact]
    public async Task A_selection_is_refused_where_the_accounting_assumes_random_sampling()
    {
        Job job = Fixed.WithSelection(new LeastUsed(2)).With("privacy.mechanism", "central").With("privacy.population-size", 3);

        var error = await Assert.ThrowsAsync<InvalidJobException>(() => RunAsync(job));

        Assert.Contains("found own-least-used, but with privacy.mechanism = central", error.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_round_is_smaller_than_the_sites_or_the_masks_allow(bool isMasked)
    {
        Site[] sites = [.. Patient.DrawSites().Select(site => isMasked ? site : site.With("node.policy.cohort-min", 3))];
        Job job = Fixed.With("run.wait-max", "10m") with { Masked = isMasked };

        await Assert.ThrowsAsync<RunFailedException>(() => SimulateAsync(job.WithSelection(new LeastUsed(2)), sites));

        Assert.Equal(6, (await SimulateAsync(job.WithSelection(new LeastUsed(3)), sites)).Rounds.Count);
    }

    [Fact]
    public async Task A_local_run_says_that_it_waits_for_its_selection()
    {
        await using Run run =
            await Create(isSimulated: false, Patient.DrawSites()).StartAsync(Fixed.WithSelection(new LeastUsed(0)), Cancellation);

        await Log.WaitForAsync("own-least-used selects 0");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_exception_reaches_the_caller_with_its_stack(bool isSimulated)
    {
        foreach (Job job in (Job[])[Fixed.WithSelection(new Broken()), Fixed.WithRule(new Broken()),
            Fixed.WithStrategy<Exploding>()])
        {
            var error = await Assert.ThrowsAsync<TimeZoneNotFoundException>(
                () => Create(isSimulated, Patient.DrawSites()).RunAsync(job, Cancellation));

            Assert.Contains("OwnMethods.cs", error.StackTrace);
        }
    }
}
