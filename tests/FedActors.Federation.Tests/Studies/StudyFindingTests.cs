using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Findings;
using FedActors.Core.Randomness;
using FedActors.Reports.Tabular.Studies;
using FedActors.Reports.Summaries;

namespace FedActors.Federation.Tests.Studies;

/// <summary>The common rules of findings, applied to studies of the sites a to d.</summary>
public sealed class StudyFindingTests
{
    private const string Features = "data { label = died, columns = [x, z, later] }";
    private const string Cox = "analysis { kind = cox, formula = \"Surv(time, died) ~ x + z + later\" }";

    private enum Fault { None, LeakedEvent, LeakedTime, ReversedAtC, ShortFollowUp }

    [Theory]
    [InlineData($"model {{ kind = trees, trees.count = 3 }}, {Features}", false, "data.ignored = [later]")]
    [InlineData($"model {{ kind = auto, candidates = [linear] }}, {Features}", false, "data.ignored = [later]")]
    [InlineData("analysis { kind = glm, family = binomial, formula = \"died ~ x + z + later\" }", false, "from the formula")]
    [InlineData("analysis { kind = glm, family = gaussian, formula = \"time ~ x + z * later\" }", true, "from the formula")]
    [InlineData(Cox, true, "from the formula")]
    public void A_leak_is_listed_and_printed_once_with_advice_for_the_model(string settings, bool leaksTime, string advice)
    {
        StudyResult result = Prepare(settings, 1, leaksTime ? Fault.LeakedTime : Fault.LeakedEvent).Run();

        Assert.Equal(["later"], Assert.IsType<Finding.LabelLeak>(Assert.Single(result.Analyses[0].Findings!)).Columns);
        ListedFinding listed = Assert.Single(StudyFindingList.Read(result), each => each.Message.Contains("nearly perfect"));
        Assert.Equal("label-leak", listed.Kind);
        Assert.Contains(advice, listed.Message);
        Assert.Single(StudyText.Lines(result), line => line.Contains("nearly perfect"));
        Assert.Null(Prepare(settings, 1, Fault.None).Run().Analyses[0].Findings);
    }

    [Fact]
    public void A_promotion_is_no_leak_although_shops_of_unlike_sizes_give_a_forecast_a_high_R2()
    {
        var random = new SeededRandom(1, 0, 0, RandomPurpose.DataGeneration);
        string DrawRow(int day, int size, int promotion) =>
            $"{day},{promotion},{size * (1 + (0.5 * promotion)) * (1 + (0.06 * random.NextGaussian())):0}";
        int[] sizes = [50, 300, 5000];
        string[] tables =
            [.. sizes.Select(size => StudyTrial.Table("day,promotion,y", 150, day => DrawRow(day, size, random.NextInt(2))))];
        const string Forecast =
            "model { horizon = 7, known = [promotion], candidates = [linear] }, data { time-column = day, regression = true }";

        var result = new Contests.ContestTrial(Forecast, tables).Run().Result;

        Assert.InRange(result.Validation![0].All.R2!.Estimate, 0.98, 1);
        Assert.True(result.Training!.Importance[0] is { Feature: "promotion", Share: > 0.6 });
        Assert.Empty(result.Findings?.OfType<Finding.LabelLeak>() ?? []);
    }

    [Theory]
    [InlineData(Cox)]
    [InlineData($"{Cox}, validation.folds = 2")]
    [InlineData($"{Cox}, analysis {{ baseline = common, grid = 30 }}")]
    [InlineData("analysis { kind = cox, formula = \"Surv(start, time, died) ~ x\" }")]
    public void A_cox_model_asks_about_a_site_that_swaps_events_and_censoring(string settings) => Assert.EndsWith(
        new Finding.ReversedLabel("c").Describe(),
        Assert.Throws<AnalysisFailedException>(() => Prepare(settings, 1, Fault.ReversedAtC).Run()).Message);

    [Fact]
    public void That_check_needs_the_sites_permission_and_nodes_that_know_it()
    {
        StudyTrial older = Prepare(Cox, 1, Fault.ReversedAtC);

        Assert.Null(older.Run(older.Study with { ChecksEvents = false }).Analyses[0].Findings);
        Assert.Null(Prepare(Cox, 1, Fault.ReversedAtC, SitePermissions.None).Run().Analyses[0].Findings);
    }

    [Fact]
    public void Sound_cox_models_have_no_finding_even_if_high_risks_are_followed_for_less_time() => Assert.All(
        Enumerable.Range(0, 20),
        seed => Assert.Null(Prepare(Cox, seed, seed % 2 == 0 ? Fault.None : Fault.ShortFollowUp).Run().Analyses[0].Findings));

    private static StudyTrial Prepare(
        string settings, int seed, Fault fault, SitePermissions permissions = SitePermissions.TestScores)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        string DrawRow(int site)
        {
            double x = random.NextGaussian(), death = -300 * Math.Log(1 - random.NextDouble()) / Math.Exp(x);
            double end = 600 * random.NextDouble() / Math.Exp(fault == Fault.ShortFollowUp ? 1.5 * x : 0);
            double time = Math.Ceiling(Math.Min(death, end));
            int died = (death < end) != (fault == Fault.ReversedAtC && site == 2) ? 1 : 0;
            double later = random.NextGaussian() + fault switch
            {
                Fault.LeakedEvent => 5 * died,
                Fault.LeakedTime => time / 5,
                _ => 0,
            };
            return $"0,{time},{died},{x:0.000},{random.NextGaussian():0.000},{later:0.000}";
        }

        string[] tables =
            [.. Enumerable.Range(0, 4).Select(site => StudyTrial.Table("start,time,died,x,z,later", 150, _ => DrawRow(site)))];
        return new(settings, tables, cellMin: 5, isMasked: true) { Permissions = permissions | SitePermissions.EventTimes };
    }
}
