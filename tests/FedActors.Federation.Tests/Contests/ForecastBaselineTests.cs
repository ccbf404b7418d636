using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Results;
using FedActors.Core.Findings;
using static FedActors.Federation.Tests.Contests.MadeUpSeries;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class ForecastBaselineTests
{
    private const string Linear = "data { regression = true, time-column = time }, model.candidates = [linear]";
    private const int Days = 300;

    private static readonly ContestTrial Wards = new($"{Linear}, model.horizon = 1d", AtSites(site => Admit(site)));
    private static readonly Lazy<ContestTrial.Trained> OfWards = new(Wards.Run);

    [Fact]
    public void A_correction_applies_inside_the_training_range_and_fades_to_smoothing_outside_it()
    {
        double Tomorrow(double calls) => ForecastAfter(OfWards.Value, calls);

        Assert.InRange(Tomorrow(70) - Tomorrow(30), 60, 100);
        Assert.Equal(Tomorrow(-500), Tomorrow(500));
        Assert.InRange(Tomorrow(500), 280, 320);
        Assert.Empty(OfWards.Value.Summary.Findings ?? []);
    }

    [Fact]
    public void No_bounded_correction_exceeds_ten_likely_errors()
    {
        var row = new SimpleForecast(Smoothed: 100, LastValue: 0, LastSeason: 0, Error: 2, Unit: 2);

        Assert.Equal(160, row.Correct(SimpleMethod.Smoothing, 30));
        Assert.Equal(120, (row with { Trust = 1 }).Correct(SimpleMethod.Smoothing, 30));
    }

    [Fact]
    public void Smoothing_is_delivered_if_the_latest_validation_rows_favour_it()
    {
        ContestTrial.Trained trained = (Wards with { Tables = AtSites(site => Admit(site, unrelatedFrom: 215)) }).Run();

        Assert.Equal(CandidateKind.Smoothing, trained.Contest.Winner.Kind);
        Assert.True(trained.Contest.Candidates[^1].Loss < trained.Contest.Winner.Loss);
        Assert.Matches(
            @"latest validation rows, the best correction had \d\.\d\d times the error of smoothing", trained.Result.Method);
    }

    [Fact]
    public void A_correction_that_has_failed_in_an_earlier_period_gets_a_small_share()
    {
        ContestTrial trial = Wards with { Tables = AtSites(site => Admit(site, unrelatedFrom: 100, unrelatedUntil: 165)) };

        Assert.InRange(trial.Run().Contest.Winner.Share ?? 1, 0.01, 0.3);
    }

    // Repeating beats smoothing, and the correction has no lead in the latest fold. Chance explains a gain of a tenth.
    [Theory]
    [InlineData(60, true)]
    [InlineData(85, false)]
    public void An_unsteady_correction_replaces_repeating_only_if_it_clearly_gains_overall(double earlier, bool isKept)
    {
        double[][] squares = [[100, 100, 100, 100], [90, 90, 90, 90], [200, 200, 200, 200], [90, earlier, earlier, earlier]];
        FoldTrial[] folds = [.. Enumerable.Range(0, 4).Select(fold => new FoldTrial(fold, Rows: 100, Sites: 3))];

        (int best, double? share) = ChallengeStage.Choose(squares, folds, rows: 400, hasKnown: false);

        Assert.Equal(isKept ? (3, 0.667) : ((int)SimpleMethod.LastValue, (double?)null), (best, share));
    }

    [Fact]
    public void Test_rows_that_favour_smoothing_give_a_warning_with_the_figure_but_no_other_model()
    {
        ContestTrial.Trained trained = (Wards with { Tables = AtSites(site => Admit(site, unrelatedFrom: 272)) }).Run();
        StepError step = Assert.Single(trained.Result.Training!.Steps!);

        Finding found = Assert.Single(trained.Summary.Findings!.OfType<Finding.SmoothingBetter>());

        Assert.Contains($"{step.Model / step.Smoothing:0.00} times the error of exponential smoothing", found.Describe());
        Assert.Equal(OfWards.Value.Model.Digest, trained.Model.Digest);
    }

    [Fact]
    public void Short_random_walks_get_the_last_value_and_one_sentence()
    {
        ContestTrial.Trained trained =
            new ContestTrial($"{Linear}, model.horizon = 7d", AtSites(site => ToDays(Walk(site, Days)))).Run();

        Assert.Equal(CandidateKind.LastValue, trained.Contest.Winner.Kind);
        Assert.NotNull(trained.Model.Model.ErrorScale);
        Assert.Equal(
            "the forecast repeats the last known value, because the run has found nothing that predicts these series better.",
            Assert.Single(trained.Summary.Findings!).Describe());
    }

    private static double ForecastAfter(ContestTrial.Trained trained, double calls) =>
        trained.Predict($"{Admit(site: 9)}\n{Monday.AddDays(Days):yyyy-MM-dd},{calls},300")[^1].Scores[0];

    /// <summary>Each day's admissions follow the calls of the day before. In some period, they are steady instead.</summary>
    private static string Admit(int site, int unrelatedFrom = Days, int unrelatedUntil = Days)
    {
        var random = new Random(site);
        int[] calls = [.. Enumerable.Range(0, Days + 1).Select(_ => random.Next(20, 81))];
        bool IsRelated(int day) => day < unrelatedFrom || day >= unrelatedUntil;
        int Count(int day) => 300 + random.Next(-30, 31) + (IsRelated(day) ? 2 * (calls[day] - 50) : 0);
        string Write(int day) => $"{Monday.AddDays(day):yyyy-MM-dd},{calls[day + 1]},{Count(day)}";
        return ContestTrial.Table("time,calls,y", Enumerable.Range(0, Days).Select(Write));
    }
}
