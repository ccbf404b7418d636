namespace FedActors.Hosting.Tests.Library;

public sealed class OwnMethodTests : LibraryTest
{
    private static readonly Job Fixed = Mortality with { Deadline = TimeSpan.FromHours(1) };

    private static readonly Job Costs = (Job.Regress(nameof(Patient.Cost)) with { Rounds = 4, Deadline = TimeSpan.FromHours(1) })
        .With("training.automatic", false).With("training.learning-rate", 0.001);

    private static Site[] Unequal =>
    [
        Site.From("north", Patient.Draw(0, 100)), Site.From("south", Patient.Draw(1, 300)),
        Site.From("east", Patient.Draw(2, 2000)),
    ];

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task FedAvg_as_an_own_rule_gives_the_built_in_model_on_unequal_sites(bool isSimulated)
    {
        async Task<double[]> PredictAsync(Job job) =>
        [
            .. (await Create(isSimulated, Unequal).RunAsync(job, Cancellation)).Model.PredictAll(Patient.Draw(9, 50))
                .Select(prediction => prediction.Value!.Value),
        ];
        var byRows = new WeightedMean(update => update.Examples);
        double[] builtIn = await PredictAsync(Costs);
        async Task<double> MeasureErrorAsync(WeightedMean rule) =>
            builtIn.Zip(await PredictAsync(Costs.WithRule(rule)), (one, other) => Math.Abs((one - other) / one)).Max();

        Assert.InRange(await MeasureErrorAsync(byRows), 0, 1e-5);
        Assert.InRange(await MeasureErrorAsync(new WeightedMean(_ => 1)), 1e-2, double.MaxValue);
        Assert.Equal([1, 2, 3, 4], byRows.Seen.Select(seen => seen.Round));
        Assert.All(byRows.Seen, seen => Assert.Equal(
            [("east", 0), ("north", 0), ("south", 0)],
            seen.Updates.Select(update => (update.Site, update.Staleness))));
        Assert.Equal(
            ["north", "south", "east"], byRows.Seen[0].Updates.OrderBy(update => update.Examples).Select(update => update.Site));
    }

    [Fact]
    public async Task A_rule_sees_how_stale_a_slow_site_s_update_is()
    {
        var rule = new WeightedMean(update => update.Weight);
        Job job = (Costs with { Rounds = 30, Deadline = null })
            .With("run.mode", "fedbuff").With("run.fedbuff.buffer", 2).With("run.uploads-min", 1);

        await SimulateAsync(job.WithRule(rule), Unequal);

        ILookup<string, SiteUpdate> seen = rule.Seen.SelectMany(each => each.Updates).ToLookup(update => update.Site);
        Assert.True(seen["east"].Min(update => update.Staleness) > seen["north"].Max(update => update.Staleness));
        Assert.True(seen["east"].Max(update => update.Weight) < seen["north"].Min(update => update.Weight));
    }

    [Fact]
    public async Task An_own_rule_enters_a_comparison()
    {
        var rule = new WeightedMean(_ => 1);

        JobComparison comparison = await new SimulatedFederation(Unequal).CompareAsync(
            [("mean", Costs), ("same", Costs), ("own", Costs.WithRule(rule))], seeds: 2, Cancellation);

        Dictionary<string, JobDifference> losses =
            comparison.Differences.Where(difference => difference.Measure == "loss").ToDictionary(difference => difference.Job);
        Assert.Equal((0, true), (losses["same"].Mean, losses["same"].IsWithinChance));
        Assert.True(losses["own"].Mean > 0, $"{comparison}");
        Assert.Contains(">own</text>", File.ReadAllText(comparison.WriteReport(PathOf("report"))));
    }

    [Fact]
    public async Task A_comparison_passes_on_a_rule_s_exception_and_refuses_events_that_depend_on_rounds()
    {
        await Assert.ThrowsAsync<TimeZoneNotFoundException>(() => new SimulatedFederation(Patient.DrawSites())
            .CompareAsync([("broken", Fixed.WithRule(new Broken()))], seeds: 1, Cancellation));

        var error = await Assert.ThrowsAsync<InvalidJobException>(() => new SimulatedFederation(Patient.DrawSites())
            .KillLeader(round: 3).CompareAsync([("mean", Fixed)], seeds: 1, Cancellation));
        Assert.Contains("State a time instead of a round", error.Message);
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
