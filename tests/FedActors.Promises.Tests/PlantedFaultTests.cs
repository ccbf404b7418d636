namespace FedActors.Promises.Tests;

/// <summary>
/// The usual draws catch a product that ignores sites, in training by rounds and in studies. Each fault is planted in what a run
/// is given, so the real product returns what a faulty one would, and the check judges that against the true input.
/// </summary>
public sealed class PlantedFaultTests
{
    [Theory]
    [InlineData("ordinary", "linear")]
    [InlineData("ordinary", "dense")]
    [InlineData("ordinary", "trees")]
    [InlineData("ordinary", "auto")]
    [InlineData("straggler", "linear")]
    [InlineData("failover", "trees")]
    public void A_model_of_only_the_first_sites_data_is_caught(string check, string kind) =>
        RequireCaught(check, kind, UseOnlyFirstSite, Reason.ClassLost, Reason.PoorModel, Reason.JoiningDoesNotPay);

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    [InlineData("auto")]
    public void Training_that_stops_at_a_death_is_caught(string kind) =>
        RequireCaught("dropout", kind, StopAtDeath, Reason.TrainingStopped, Reason.PoorModel);

    [Fact]
    public void Training_that_stops_at_a_death_and_counts_as_finished_is_caught() =>
        RequireCaught("dropout", "linear", FinishAtDeath, Reason.TrainingStopped, Reason.PoorModel);

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    [InlineData("auto")]
    public void A_newcomer_that_is_counted_but_not_learnt_from_is_caught(string kind) =>
        RequireCaught("newcomer", kind, IgnoreNewcomersRows, Reason.ClassLost);

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public void A_newcomer_that_is_never_admitted_is_caught(string kind) =>
        RequireCaught("newcomer", kind, KeepNewcomerOut, Reason.ClassLost, Reason.NewcomerIgnored);

    /// <summary>Every kind draws the first seed. A run that merely fails would prove nothing, so the reason must fit.</summary>
    private static void RequireCaught(string check, string kind, Func<TrialPlan, TrialPlan> defect, params Reason[] expected)
    {
        var cell = Cell.Find(check, kind);

        var broken = Assert.Throws<BrokenPromiseException>(() => cell.Check.Variants.Run(cell.Kind.Plant(defect), seed: 1));

        TestContext.Current.TestOutputHelper?.WriteLine($"{broken.Reason}: {broken.Message}");
        Assert.Contains(broken.Reason, expected);
    }

    private static TrialPlan UseOnlyFirstSite(TrialPlan plan)
    {
        // A fault needs its site, so the other sites stay, with the first one's rows.
        if (plan.Faults is not [])
        {
            return ReplaceRows(plan, Problem.SiteNames);
        }

        // A single site has no masks, without which init refuses trees.
        Problem alone = plan.Problem.Rename("the first site alone").SupplyAs(Source.FileInProgram);
        return plan with { Problem = alone with { Sites = alone.Sites[..1] } };
    }

    /// <summary>All sites die, so the run exports the model that it had at the death.</summary>
    private static TrialPlan StopAtDeath(TrialPlan plan) => plan with
    {
        Faults = [.. plan.Faults.SelectMany(_ => Problem.SiteNames, (death, site) => death with { SiteName = site })],
    };

    private static TrialPlan FinishAtDeath(TrialPlan plan) =>
        plan.Faults is [var death] ? plan with { Rounds = death.Round } : plan;

    private static TrialPlan IgnoreNewcomersRows(TrialPlan plan) =>
        plan.Faults is [var newcomer] ? ReplaceRows(plan, newcomer.SiteName) : plan;

    private static TrialPlan KeepNewcomerOut(TrialPlan plan) =>
        plan with { Faults = [.. plan.Faults.Select(newcomer => newcomer with { Round = int.MaxValue })] };

    /// <summary>Gives these sites the rows of the first one.</summary>
    private static TrialPlan ReplaceRows(TrialPlan plan, params string[] sites) => plan with
    {
        Problem = plan.Problem.ChangeSites(
            $"the first site's rows at {string.Join(", ", sites)}",
            site => sites.Contains(site.Name) ? site with { Rows = plan.Problem.Sites[0].Rows } : site),
    };
}
