using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.Studies;
using FedActors.Core.Randomness;

namespace FedActors.Federation.Tests.Studies;

/// <summary>With default settings, about one in twenty drugs without an effect has p below 0.05.</summary>
public sealed class PlaceboTests
{
    private const int Sites = 3, People = 120, Draws = 200;
    private const string Drugs = "a + b + c + d";

    [Theory]
    [InlineData($"kind = glm, family = gaussian, formula = \"pressure ~ {Drugs}\"", 6)]
    [InlineData($"kind = glm, family = poisson, formula = \"seizures ~ {Drugs}\"", 1)]
    [InlineData($"kind = cox, formula = \"Surv(time, event) ~ {Drugs}\"", 6)]
    public void Repeated_people_and_overdispersed_counts_do_not_make_placebos_work(string analysis, int visits)
    {
        double ShareOfSignificant(string settings, int draws) => Enumerable.Range(1, draws)
            .SelectMany(seed => Fit(settings, seed, visits).Terms!.TakeLast(4)).Average(term => term.PValue < 0.05 ? 1 : 0);

        Assert.InRange(ShareOfSignificant(analysis, Draws), 0.03, 0.08);
        Assert.InRange(ShareOfSignificant($"{analysis}, robust = false", Draws / 10), 0.2, 1);
    }

    [Fact]
    public void Few_people_do_not_make_placebos_work() => Assert.InRange(
        Enumerable.Range(1, Draws)
            .SelectMany(seed => Fit($"kind = glm, family = gaussian, formula = \"pressure ~ {Drugs}\"", seed, 6, people: 7).Terms!
                .TakeLast(4)).Average(term => term.PValue < 0.05 ? 1 : 0),
        0.03, 0.08);

    [Theory]
    [InlineData($"kind = glm, family = gaussian, formula = \"pressure ~ {Drugs}\"")]
    [InlineData($"kind = cox, formula = \"Surv(time, event) ~ {Drugs}\"")]
    public void Independent_rows_keep_the_plain_errors(string analysis) =>
        Assert.Equal(Fit($"{analysis}, robust = false", seed: 1, visits: 1).Terms, Fit(analysis, seed: 1, visits: 1).Terms);

    [Fact]
    public void A_common_baseline_refuses_repeated_people_until_their_rows_are_declared_independent()
    {
        const string Common = $"kind = cox, baseline = common, grid = 0.5, formula = \"Surv(time, event) ~ {Drugs}\"";

        Assert.Contains("robust = false", Assert.Throws<AnalysisFailedException>(() => Fit(Common, seed: 1, visits: 6)).Message);
        Assert.Equal(4, Fit($"{Common}, robust = false", seed: 1, visits: 6).Terms!.Count);
    }

    private static AnalysisResult Fit(string analysis, int seed, int visits, int people = People)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        string DrawTable(int site) => string.Join('\n', Enumerable.Range(0, people)
            .SelectMany(person => DrawVisits(random, $"{site}-{person}", visits))
            .Prepend("id,a,b,c,d,pressure,seizures,time,event"));
        return new StudyTrial($"analysis {{ {analysis} }}", [.. Enumerable.Range(0, Sites).Select(DrawTable)],
            atSite: (_, csv) => csv with { Table = csv.Table with { Group = "id" } })
        {
            Permissions = SitePermissions.EventTimes,
        }.Run().Analyses[0];
    }

    /// <summary>A person's frailty moves all of their outcomes, and their drugs move none.</summary>
    private static string[] DrawVisits(SeededRandom random, string person, int visits)
    {
        double frailty = random.NextGaussian();
        string drugs = $"{random.NextGaussian():0.00},{random.NextGaussian():0.00},{random.NextGaussian():0.00},"
            + $"{random.NextGaussian():0.00}";
        var rows = new string[visits];
        for (int visit = 0; visit < visits; visit++)
        {
            double state = frailty + (0.4 * random.NextGaussian());
            rows[visit] = $"P{person},{drugs},{120 + (10 * state):0.0},{20 * Math.Exp(0.4 * state):0},"
                + $"{Math.Exp(0.5 * state):0.000},1";
        }

        return rows;
    }
}
