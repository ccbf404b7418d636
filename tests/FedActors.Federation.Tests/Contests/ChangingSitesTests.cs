using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Core.Queries;
using FedActors.Learning.Predictions;
using FedActors.Reports.Tabular.Studies;
using FedActors.Reports.Views;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

/// <summary>A cohort is written as each site's stride, with 0 for an absent site.</summary>
public sealed class ChangingSitesTests
{
    private const string Linear = "model.candidates = [linear]", Number = "data.regression = true";
    private const string Forecast = $"{Number}, data.time-column = time, model.horizon = 1";
    private const int RoundsMax = 400;

    private static readonly int[][] Classes = [[0, 1], [0, 1], [0, 1, 2], [0, 3], [1, 4]];
    private static readonly ContestTrial Unlike =
        new(Linear, [.. Classes.Select((own, site) => Circle(site, 60, own))]) { CellMin = 1 };

    [Theory]
    [InlineData("trees", Number, 1)]
    [InlineData("auto", Number, 2)]
    [InlineData("auto", Forecast, 3)]
    public void Any_sequence_of_cohorts_gives_a_good_scored_model(string kind, string settings, int seed)
    {
        Func<int, string> table = settings == Forecast ? Cycles : Products;
        var random = new Random(seed);
        (char[] cohort, int changeAt) = ([.. "11110"], 0);
        string Attend(int round, Query query)
        {
            if (round >= changeAt)
            {
                (cohort, changeAt) = ([.. $"1110{random.Next(3)}"], round + random.Next(4, 11));
                random.Shuffle(cohort);
            }

            return new string(cohort);
        }

        var trial = new ContestTrial(settings, [.. Enumerable.Range(0, 5).Select(table)]) { Kind = kind, CellMin = 1 };

        ContestTrial.Trained trained = Run(trial with { Founders = 4, RestartEvery = 23 }, Attend);

        // The noise has a standard deviation of 1, and a constant is off by more than 2.
        Assert.InRange(MeasureError(trained, table(9)), 0.7, 1.5);
        Assert.Equal(cohort.Count(stride => stride != '0'), trained.Summary.Sites);
        Assert.All(trained.Study.Attendance!.Sites, site => Assert.True(site.Sums > 0));
    }

    [Theory]
    [InlineData("trees", Number)]
    [InlineData("auto", Number)]
    [InlineData("auto", $"{Number}, {Linear}")]
    [InlineData("auto", Linear)]
    public void A_site_counts_among_the_rows_of_the_model_only_if_it_outlasts_the_preparation(string kind, string settings)
    {
        Func<int, string> table = settings == Linear ? site => Circle(site, 60, 0, 1) : Products;
        var trial = new ContestTrial($"{settings}, data.test-share = 0", [.. Enumerable.Range(0, 4).Select(table)])
        {
            Kind = kind, CellMin = 1, Permissions = SitePermissions.FiguresBySite,
        };
        (int, long?, long?) CountAfterDeath(Func<Query, bool> isDue)
        {
            bool isDead = false;
            ModelBasis basis = StudyBasis.Read(Run(trial, (_, query) => (isDead |= isDue(query)) ? "1110" : "1111").Study);
            return (basis.Sites, basis.Rows, basis.TrainingRows);
        }

        Assert.Equal((3, 180, 180), CountAfterDeath(query => query.Purpose!.Contains("edges", StringComparison.Ordinal)));
        Assert.Equal((4, 240, 240), CountAfterDeath(query => query.IsScoring));
    }

    [Theory]
    [InlineData(SitePermissions.FiguresBySite, "only 180 rows at 3 sites took part throughout")]
    [InlineData(SitePermissions.None, "only 3 sites, whose number of rows is withheld, took part throughout")]
    public void Rows_that_took_part_throughout_come_only_from_published_counts(SitePermissions permitted, string expected)
    {
        var trial = new ContestTrial($"{Number}, data.test-share = 0", [.. Enumerable.Range(0, 4).Select(Products)])
        {
            Kind = "trees", CellMin = 1, Permissions = permitted,
        };

        ModelBasis basis = StudyBasis.Read(Run(trial, (round, _) => round < 25 ? "1111" : "1110").Study);

        Assert.Equal(expected, basis.DescribeThroughout());
    }

    [Fact]
    public void Trees_that_win_alone_lack_a_site_that_fitted_only_the_linear_candidates()
    {
        var all = new FittedSites(["s0", "s1", "s2"], Rows: 180);
        var fits = new ContestFits(Linear: all, Trees: new FittedSites(["s0", "s1"], Rows: 120));

        Assert.Equal(120, fits.Select(CandidateKind.Trees).Rows);
        Assert.Equal(180, fits.Select(CandidateKind.LinearAndTrees).Rows);
        Assert.Null(fits.Trees.Add([new("s1"), new("s3")], rows: 120).Rows);
    }

    [Fact]
    public void Sites_that_never_change_give_the_model_of_fixed_sites() =>
        Assert.Equal(Unlike.Run().Model.Model.Weights, Run(Unlike, (_, _) => "11111").Model.Model.Weights);

    [Fact]
    public void A_site_that_dies_before_the_first_tree_keeps_its_class() =>
        RequireAllClasses(Run(Unlike with { Settings = "" }, (round, _) => round < 25 ? "11111" : "11110"));

    [Fact]
    public void A_join_followed_by_a_death_keeps_both_classes() =>
        RequireAllClasses(Run(Unlike with { Founders = 4, Settings = $"{Linear}, data.test-share = 0" },
            (round, _) => round switch { < 30 => "11110", 30 => "11111", _ => "11101" }));

    [Fact]
    public void A_second_shift_at_the_scoring_adds_its_classes_to_the_first_two()
    {
        bool hasScored = false;

        RequireAllClasses(Run(Unlike with { Founders = 2 }, (_, query) => (hasScored |= query.IsScoring) ? "00111" : "11000"));
    }

    [Fact]
    public void A_run_that_ends_while_it_learns_a_third_class_delivers_its_earlier_model()
    {
        bool hasTrees = false;
        ContestTrial trial = Unlike with { Settings = "", Founders = 2, EndsAt = "counting the new sites" };

        ContestTrial.Trained partial = Run(
            trial, (_, query) => (hasTrees |= query.Purpose!.Contains("tree 3", StringComparison.Ordinal)) ? "11100" : "11000");

        Assert.InRange(partial.Predict(Circle(9, 100, 0, 1)).Average(row => row.Class == row.Truth ? 1 : 0), 0.85, 1);
    }

    [Theory]
    [InlineData(500, 0)]
    [InlineData(-500, 1)]
    public void A_newcomer_adds_its_category_and_restarts_the_fit_only_for_negative_labels(int level, int restarts)
    {
        string Table(int site) =>
            Draw(site, 60, "town,y", random => $"t{site},{(site < 3 ? 10 + site : level) + random.Normal():0.0}");
        var trial = new ContestTrial($"{Linear}, {Number}", [.. Enumerable.Range(0, 4).Select(Table)])
        {
            Founders = 3, ConfirmedUnits = ["y"],
        };
        bool hasScored = false;

        ContestTrial.Trained trained = Run(trial, (_, query) => (hasScored |= query.IsScoring) ? "1111" : "1110");

        Assert.Equal(restarts, trained.Study.Attendance!.Restarts);
        Assert.All([0, 3], site => Assert.InRange(MeasureError(trained, Table(site)), 0.7, 1.5));
    }

    [Fact]
    public void Scores_of_a_reduced_cohort_take_two_rounds_and_match_the_exact_ones()
    {
        string[] tables = AtSites(site => Circle(site, 300, 0, 1));
        int rounds = 0;
        string Attend(int round, Query query)
        {
            rounds += query.IsScoring ? 1 : 0;
            return "1110";
        }

        HeldOutScores exact = new ContestTrial(Linear, tables).Run().Result.Validation![0].All;
        ContestTrial.Trained brief = Run(new(Linear, [.. tables, Circle(4, 300, 0, 1)]), Attend);

        HeldOutScores scores = brief.Result.Validation![0].All;
        Assert.Equal((2, 3, 4), (rounds, brief.Summary.Sites, brief.Summary.SitesInRun));
        Assert.Equal(exact.Auc!.Estimate, scores.Auc!.Estimate, tolerance: 1e-3);
        Assert.Equal(exact.CalibrationSlope!.Estimate, scores.CalibrationSlope!.Estimate, tolerance: 1e-3);
        Assert.NotEmpty(brief.Result.Training!.Importance);
    }

    [Fact]
    public void A_site_of_the_core_refuses_a_query_that_separates_it_from_the_others()
    {
        var error = Assert.Throws<QueryRefusedException>(
            () => Run(Unlike with { Core = ["s4"] }, (round, _) => round < 12 ? "11110" : "11111"));

        Assert.Contains("must be in every sum", error.Message);
    }

    [Fact]
    public void Every_round_has_a_partial_model_whose_loss_is_the_lowest_so_far()
    {
        List<ContestTrial.Trained?> all = [];
        new ContestTrial(Number, AtSites(Products)) { Interrupted = all.Add }.Run();

        Assert.All(all.SkipWhile(each => each is null), partial =>
        {
            Assert.Equal(PartialTrees.OfContest, partial!.Study.Partial);
            Assert.All(partial.Contest.Candidates, each => Assert.True(partial.Contest.Winner.Loss <= 1.002 * each.Loss));
        });
        Assert.All([all[all.Count * 2 / 3], all[^6]], partial => Assert.InRange(MeasureError(partial!, Products(9)), 0.7, 1.5));
    }

    private static ContestTrial.Trained Run(ContestTrial trial, Func<int, Query, string> cohort)
    {
        int[] Attend(int round, Query query)
        {
            Assert.InRange(round, 1, RoundsMax);
            return [.. cohort(round, query).Select(stride => stride - '0')];
        }

        return (trial with { Attends = Attend }).Run();
    }

    private static string Products(int seed) => Draw(seed, 60, "a,b,y", random =>
    {
        (int a, int b) = (random.Next(2), random.Next(2));
        return $"{a},{b},{(4 * (a ^ b)) + random.Normal():0.00}";
    });

    private static string Cycles(int seed)
    {
        int time = 0;
        return Draw(seed, 90, "time,y", random => $"{++time},{20 + (seed % 5) + (5 * (time % 2)) + random.Normal():0}");
    }

    private static double MeasureError(ContestTrial.Trained trained, string table) => Math.Sqrt(trained.Predict(table)
        .Zip(ReadLabels(table)).Where(row => row.First.Problem is null)
        .Average(row => Math.Pow(row.First.Scores[0] - row.Second, 2)));

    private static void RequireAllClasses(ContestTrial.Trained trained)
    {
        Prediction[] rows = trained.Predict(Circle(seed: 9, rows: 500, 0, 1, 2, 3, 4));

        Assert.Equal(0, trained.Study.Attendance!.Restarts);
        Assert.All(
            rows.GroupBy(row => row.Truth), own => Assert.InRange(own.Average(row => row.Class == row.Truth ? 1 : 0), 0.5, 1));
    }
}
