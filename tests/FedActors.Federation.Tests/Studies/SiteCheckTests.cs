using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Configuration.Tabular;
using FedActors.Core.Findings;
using FedActors.Core.Metrics;
using FedActors.Core.Randomness;

namespace FedActors.Federation.Tests.Studies;

/// <summary>Reversed labels and other units, in analyses and trees of the sites a to d.</summary>
public sealed class SiteCheckTests
{
    private const string Logistic = "analysis { kind = glm, family = binomial, formula = \"y ~ x + weight\" }";
    private const string Trees = "model { kind = trees, trees { count = 10, depth = 2 } }, data.label = y, data.test-share = 0.4";
    private const SitePermissions OwnScores = SitePermissions.TestScores | SitePermissions.FiguresBySite;

    [Theory]
    [InlineData("", 0)]
    [InlineData(", validation.folds = 3", 1)]
    public void A_masked_regression_names_a_reversed_outcome_once(string more, int badlyServed)
    {
        AnalysisResult fit = Prepare(Logistic + more, Draw(1, reversed: 2), OwnScores).Run().Analyses[0];

        Assert.Equal(new Finding.ReversedLabel("c"), fit.Findings![0]);
        Assert.All(fit.Findings.Skip(1), other => Assert.IsType<Finding.SiteBadlyServed>(other));
        Assert.StartsWith("The label may be reversed at c", fit.Warnings![0]);
        Assert.Equal(1 + badlyServed, fit.Warnings.Count);
    }

    [Fact]
    public void The_check_needs_the_sites_permission_and_nodes_that_know_it()
    {
        StudyTrial older = Prepare(Logistic, Draw(1, reversed: 2), OwnScores);

        Assert.Null(older.Run(older.Study.With(Capability.OutcomeCheck, isUsed: false)).Analyses[0].Findings);
        Assert.Null(Prepare(Logistic, Draw(1, reversed: 2), SitePermissions.FiguresBySite).Run().Analyses[0].Findings);
    }

    [Fact]
    public void The_summary_of_trees_has_both_findings()
    {
        ModelSummary summary = Prepare(Trees, Draw(1, reversed: 2, inGrams: 0), OwnScores).Run().Analyses[0].Training!.Summary!;

        Assert.Equal(["a"], Assert.Single(summary.Findings!.OfType<Finding.OtherUnits>()).Sites);
        Assert.Equal("c", Assert.Single(summary.Findings!.OfType<Finding.ReversedLabel>()).Site);
    }

    [Fact]
    public void At_most_one_of_100_sound_studies_accuses_a_site() => Assert.InRange(
        Enumerable.Range(0, 100).Select(seed => Prepare(Logistic, Draw(seed, effect: seed % 3 / 4.0), OwnScores).Run())
            .Count(result => (result.Study.Findings ?? result.Analyses[0].Findings) is not null),
        0, 1);

    [Theory]
    [InlineData("3", 7, 7, 8, 11)]
    [InlineData("0", 3, 7, 7)]
    [InlineData("1", 1, 8)]
    [InlineData(null, 4, 8)]
    [InlineData(null, 7, 7, 7, 9)]
    [InlineData(null, 1, 3, 5, 7)]
    public void A_site_stands_out_by_a_gap_in_the_magnitudes(string? named, params int[] magnitudes)
    {
        Finding[] found =
            UnitCheck.Find(magnitudes.Select((own, site) => ($"{site}", new ColumnMagnitude[] { new("x", own, false) })), ["x"]);

        Assert.Equal(named, found.Cast<Finding.OtherUnits>().SingleOrDefault()?.Sites.Single());
    }

    private static StudyTrial Prepare(string settings, string[] tables, SitePermissions permissions) =>
        new(settings, tables, cellMin: 5, isMasked: true) { Permissions = permissions };

    private static string[] Draw(int seed, double effect = 1.5, int reversed = -1, int inGrams = -1)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        string DrawRow(int site, bool isCase) => $"{(isCase != (site == reversed) ? "yes" : "no")},"
            + $"{random.NextGaussian() + (isCase ? effect : 0):0.000},"
            + $"{Math.Exp(random.NextGaussian()) * (site == inGrams ? 1000 : 1):0.000}";
        return [.. Enumerable.Range(0, 4)
            .Select(site => StudyTrial.Table("y,x,weight", 200, _ => DrawRow(site, random.NextBool(0.2 + (0.15 * site)))))];
    }
}
