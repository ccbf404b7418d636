using Xunit.Sdk;

namespace FedActors.Promises.Tests;

/// <summary>The instruments reject what they are meant to reject.</summary>
public sealed class ChecksCanFailTests
{
    [Fact]
    public void A_constant_is_never_a_good_model() => Assert.All(Kind.All.DistinctBy(kind => kind.GetType()), kind =>
    {
        Problem problem = kind.Draw(Shape.Ordinary, seed: 1);
        (double[][] pooled, double[][] constant) = (Quality.FitPooled(problem, kind.Family), PooledFit.PredictConstant(problem));

        Quality.RequireClose("the pooled fit", problem, pooled, pooled);
        Assert.Throws<BrokenPromiseException>(() => Quality.RequireClose("a constant", problem, constant, pooled));
        Assert.Throws<BrokenPromiseException>(() => Quality.RequireClose("two constants", problem, constant, constant));
    });

    [Fact]
    public void A_linear_model_does_not_pass_for_trees()
    {
        Problem problem = Kind.Linear.Draw(Shape.Interaction, seed: 1);

        var broken = Assert.Throws<BrokenPromiseException>(() =>
            Quality.RequireClose(
                "", problem, PooledFit.Predict(problem, Family.Linear), PooledFit.Predict(problem, Family.Trees)));
        Assert.Equal(Reason.PoorModel, broken.Reason);
    }

    [Fact]
    public void An_account_of_another_fault_does_not_pass()
    {
        Setup setup = AttendanceChecks.ListSetups(Kind.Linear, FaultKind.Dropout)[0];
        AttendanceChecks.Scenario death = AttendanceChecks.Draw(Kind.Linear, seed: 1, setup, FaultKind.Dropout);
        Reason Judge(params Fault[] faults) => Assert.Throws<BrokenPromiseException>(
            () => AccountChecks.RequireTrueAccount(death with { Plan = death.Plan with { Faults = faults } })).Reason;

        AccountChecks.RequireTrueAccount(death);
        Assert.Equal(Reason.NotNamed, Judge(death.Plan.Faults[0] with { Kind = FaultKind.Straggler }));
        Assert.Equal(Reason.FalseAlarm, Judge());
    }

    [Fact]
    public void No_single_site_passes_for_the_federation()
    {
        Problem problem = Kind.Linear.Draw(Shape.Ordinary, seed: 1);

        Quality.RequireGood("the pooled fit", problem, Family.Linear, Quality.FitPooled(problem, Family.Linear));
        Assert.All(problem.Sites.Select(site => Quality.FitAlone(problem, Family.Linear, site)), alone =>
        {
            var broken =
                Assert.Throws<BrokenPromiseException>(() => Quality.RequireJoiningPays("", problem, Family.Linear, alone));
            Assert.Equal(Reason.JoiningDoesNotPay, broken.Reason);
        });
    }

    [Fact]
    public void A_usual_draw_passes_through_a_warning_only_if_the_manual_says_so()
    {
        var warning = new Check("ordinary", "", (_, _) => Promise.Require(false, Reason.OnlyWarned, "planted"));
        var listed = new WarnedPass(kind => kind == Kind.Dense, warning.Variants.Choose(Kind.Dense, seed: 1), "");
        var sound = new Check("ordinary", "", (_, _) => { });

        Assert.Throws<TrueException>(() => new Cell(warning, Kind.Dense).Verify(seed: 1));
        Assert.Throws<TrueException>(() => new Cell(warning with { WarnedPass = listed }, Kind.Linear).Verify(seed: 1));
        Assert.Throws<FalseException>(() => new Cell(sound with { WarnedPass = listed }, Kind.Dense).Verify(seed: 1));
        new Cell(warning with { WarnedPass = listed }, Kind.Dense).Verify(seed: 1);
        Assert.Contains(WarnedPass.Marker, TestContext.Current.TestOutputHelper!.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lost_class_fails_unless_its_site_is_exempt()
    {
        Problem problem = Kind.Linear.Draw(Shape.UnlikeSites, seed: 1);
        double[][] pooled = PooledFit.Predict(problem, Family.Linear);
        double[][] forgetful = [.. pooled.Select(row => row[..^1].Append(0).ToArray())];

        var broken = Assert.Throws<BrokenPromiseException>(() => Quality.RequireClose("", problem, forgetful, pooled));
        Assert.Equal(Reason.ClassLost, broken.Reason);
        Quality.RequireClose("", problem, forgetful, pooled, exempt: Problem.SiteNames[^1]);
    }

    [Fact]
    public void A_word_and_a_dominated_mean_are_found_in_nested_text()
    {
        string file = Scratch.CreatePath("result.json"), folder = Path.GetDirectoryName(file)!;
        File.WriteAllText(
            file, $$"""{"bill": 5000, "notes": "{\"mean\": {{DisclosureChecks.Extreme / 6000}}, \"level\": \"RARE\"}"}""");

        Assert.Contains("mean", Assert.Single(DisclosureChecks.FindExtremes(folder)), StringComparison.Ordinal);
        Assert.Equal(["result.json has rare"], DisclosureChecks.FindWords(folder, "rare", "absent"));
    }

    [Theory]
    [InlineData("NoModel", typeof(SkipException))]
    [InlineData("PoorModel", typeof(TrueException))]
    [InlineData(null, typeof(TrueException))]
    public void A_gap_is_skipped_only_if_it_fails_for_its_reason(string? reason, Type expected)
    {
        KnownGap gap = KnownGaps.Parse(["# A comment", "dropout | auto | 3 | NoModel | It waits."]).Single();

        // Assert.Throws would let a skip through.
        Task confirming = new(() => gap.Confirm(reason, ""));
        confirming.RunSynchronously();
        Assert.IsType(expected, confirming.Exception?.InnerException);
    }

    [Fact]
    public void A_failure_prints_the_command_that_repeats_it()
    {
        var check = new Check("ordinary", "", (_, _) => Promise.Require(false, Reason.Disclosed, "planted"));

        string message = Assert.Throws<TrueException>(() => new Cell(check, Kind.Dense).Verify(seed: 907)).Message;
        Assert.Contains("FEDACTORS_CHECKS=ordinary/dense/907 ./fedactors test CommonCheck", message, StringComparison.Ordinal);
        Assert.Equal([(Cell.Find("ordinary", "dense"), 907)], Cell.Select("ordinary/dense/907"));
    }

    [Theory]
    [InlineData("dropout/auto")]
    [InlineData("dropout/auto/0")]
    [InlineData("dropout/auto/5-2")]
    [InlineData("dropout/auto,forest/1")]
    [InlineData("dropout/glm/1")]
    public void A_selection_of_nothing_or_of_an_unknown_name_is_an_error(string text) =>
        Assert.Throws<FormatException>(() => Cell.Select(text));

    [Fact]
    public void Faults_come_in_pairs_and_triples_at_every_round()
    {
        Random random = Draws.Start(1, "test");
        Fault[][] draws = Draws.Repeat(200, () => Fault.Place(Fault.DrawKinds(random), rounds: 10, random));
        Fault[] faults = [.. draws.SelectMany(draw => draw)];

        Assert.Equal([2, 3], draws.Select(draw => draw.Length).Distinct().Order());
        Assert.Empty(Enumerable.Range(2, 9).Except(faults.Select(fault => fault.Round)));
        Assert.Equal([FaultKind.Turns], Enum.GetValues<FaultKind>().Except(faults.Select(fault => fault.Kind)));
    }
}
