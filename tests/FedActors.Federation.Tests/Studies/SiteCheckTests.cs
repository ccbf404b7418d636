using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Computations.Agreement;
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
    [InlineData(Logistic)]
    [InlineData(Logistic + ", validation.folds = 3")]
    [InlineData(Trees)]
    public void A_reversed_outcome_fails_the_run_until_that_site_confirms_it(string settings)
    {
        StudyTrial Confirm(int confirming) => new(settings, Draw(1, reversed: 2), cellMin: 5, isMasked: true,
            atSite: (site, csv) => csv with { Table = csv.Table with { ConfirmedLabel = site == confirming } })
        {
            Permissions = OwnScores,
        };

        string question = Assert.Throws<AnalysisFailedException>(() => Confirm(0).Run()).Message;

        Assert.Contains("the label may be reversed at c", question, StringComparison.Ordinal);
        Assert.Contains("data.csv.confirmed-label=true", question, StringComparison.Ordinal);
        Assert.Empty((Confirm(2).Run().Analyses[0].Findings ?? []).OfType<Finding.Question>());
    }

    [Fact]
    public void The_check_needs_the_sites_permission_and_nodes_that_know_it()
    {
        StudyTrial older = Prepare(Logistic, Draw(1, reversed: 2), OwnScores);

        Assert.Null(older.Run(older.Study with { ChecksOutcomes = false }).Analyses[0].Findings);
        Assert.Null(Prepare(Logistic, Draw(1, reversed: 2), SitePermissions.FiguresBySite).Run().Analyses[0].Findings);
    }

    [Theory]
    [InlineData(Logistic)]
    [InlineData(Trees)]
    public void Another_unit_stops_the_run_before_any_query_until_that_site_confirms_it(string settings)
    {
        StudyTrial Confirm(int confirming) => new(settings, Draw(1, inGrams: 0), cellMin: 5, isMasked: true,
            atSite: (site, csv) => csv with { Table = csv.Table with { ConfirmedUnits = site == confirming ? ["Weight"] : [] } });

        AgreementException error = Assert.Throws<AgreementException>(() => Confirm(1));

        Assert.True(error.IsOfSettings);
        Assert.Equal(["a"], Assert.IsType<Finding.OtherUnits>(Assert.Single(error.Questions)).Sites);
        Assert.Null(Confirm(0).Run().Study.Findings);
    }

    [Fact]
    public void At_most_one_of_100_sound_studies_is_stopped() => Assert.InRange(
        Enumerable.Range(0, 100).Count(seed =>
            Record.Exception(() => Prepare(Logistic, Draw(seed, effect: seed % 3 / 4.0), OwnScores).Run()) is not null),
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
