using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Queries;
using FedActors.Data.Sources;

namespace FedActors.Federation.Tests.Contests;

/// <summary>Tests that a model is scored without its latest rows, and saved with them.</summary>
public sealed class RefitTests
{
    private const string Settings = "data { regression = true, time-column = t, test-share = 0.3 }";

    // The label rises by this much where the test rows begin.
    private const int Rise = 10;

    [Theory]
    [InlineData("auto")]
    [InlineData("trees")]
    public void The_saved_model_knows_the_latest_rows_and_the_scores_are_those_of_one_that_did_not(string kind)
    {
        ContestTrial trial = Prepare(kind, 120, 120, 120);

        (ContestTrial.Trained refitted, ContestTrial.Trained plain) = (trial.Run(), (trial with { LacksRefit = true }).Run());

        Assert.Equal(plain.Summary.Scores, refitted.Summary.Scores);
        Assert.Equal(Digest(plain.Study), Digest(refitted.Study.UndoRefit()));
        Assert.InRange(PredictNext(plain), -1, 2);
        Assert.InRange(PredictNext(refitted), Rise - 3, Rise + 3);
        Assert.Equal((true, false), (refitted.Summary.IsRefitted, plain.Summary.IsRefitted));
        byte[] file = StudyModels.Find(refitted.Study)!.ToBytes();
        Assert.Equal(SplitRecord.Refitted, SavedModel.FromBytes(file, "model").Card.Split);
        Assert.Equal(360, refitted.Result.Statistics!["trainingRows"]);
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("trees")]
    public void Restarts_do_not_change_the_refit(string kind)
    {
        ContestTrial trial = Prepare(kind, 60, 60, 60);

        Assert.Equal(Digest(trial.Run().Study), Digest((trial with { RestartEvery = 7 }).Run().Study));
    }

    [Fact]
    public void A_site_with_too_few_test_rows_keeps_them_out_of_the_refit()
    {
        Assert.Equal(60 + 60 + 7, Prepare("trees", 60, 60, 10).Run().Result.Statistics!["trainingRows"]);
        Assert.Null(Prepare("trees", 10, 10, 10).Run().Result.TestedModel);
    }

    [Theory]
    [InlineData(0.2, 80)]
    [InlineData(0.22, 70)]
    public void The_trial_of_a_refit_never_differs_from_the_tested_fit_by_a_few_rows(double testedShare, int expected)
    {
        double[] times = [.. Enumerable.Range(0, 100).Select(row => (double)row)];
        var data = new SiteData(times.Length, new Dictionary<string, double[]> { ["t"] = times, ["y"] = times })
        {
            Times = times, CellMin = 5, IsMasked = true, Permissions = SitePermissions.TestScores,
        };
        var options = new TreeOptions("y", IsRegression: true) { TestedShare = testedShare };
        var problem = new TreeProblem(options, new Study([new("t"), new("y")], ["site"]), growsTrees: false);

        Assert.Equal(expected, TrainingRows.ForTrial(problem, data, fold: 0).Training.Length);
    }

    [Theory]
    [InlineData("auto", false)]
    [InlineData("auto", true)]
    [InlineData("trees", false)]
    [InlineData("trees", true)]
    public void A_refit_needs_all_sites_of_the_tested_model(string kind, bool returns)
    {
        (int refitQueries, bool isBack) = (0, false);
        int[] Attend(int round, Query query)
        {
            refitQueries += query.Purpose!.Contains("refit", StringComparison.Ordinal) ? 1 : 0;
            isBack |= returns && query.IsScoring;
            return [1, 1, 1, refitQueries < 12 || isBack ? 1 : 0];
        }

        ContestTrial.Trained trained = (Prepare(kind, 60, 60, 60, 60) with { Attends = Attend }).Run();

        Assert.Equal(returns, trained.Summary.IsRefitted);
        Assert.Equal(returns, PredictNext(trained) > Rise / 2);
        Assert.Equal(!returns, trained.Summary.Notes.Any(note => note.Contains("a site was absent", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("auto", 1)]
    [InlineData("auto", 2)]
    [InlineData("trees", 3)]
    [InlineData("trees", 4)]
    public void Newcomers_and_stragglers_at_any_time_leave_a_refit_of_all_sites(string kind, int seed)
    {
        var random = new Random(seed);
        (int[] strides, int refitQueries, int arrival) = ([1, 1, 1, 0], 0, random.Next(5, 25));
        int[] Attend(int round, Query query)
        {
            refitQueries += query.Purpose!.Contains("refit", StringComparison.Ordinal) ? 1 : 0;
            strides[2] = round % 6 == 0 ? random.Next(1, 3) : strides[2];
            strides[3] = refitQueries >= arrival ? 1 : 0;
            return strides;
        }

        ContestTrial trial = Prepare(kind, 60, 60, 60, 60) with { Attends = Attend, Founders = 3, RestartEvery = 23 };
        ContestTrial.Trained trained = trial.Run();

        Assert.Equal((4, 240), (trained.Summary.Sites, trained.Result.Statistics!["trainingRows"]));
        Assert.InRange(PredictNext(trained), Rise - 3, Rise + 3);
    }

    private static ContestTrial Prepare(string kind, params int[] rows) =>
        new(kind == "trees" ? $"{Settings}, model.trees.count = 30" : Settings, [.. rows.Select(WriteTable)])
        {
            Kind = kind, ConfirmedUnits = ["y"],
        };

    private static string WriteTable(int rows, int site) => ContestTrial.Table("t,x,y", Enumerable.Range(0, rows).Select(row =>
        $"{100.0 * row / rows:0.##},{(row + site) % 7},{(10 * row >= 7 * rows ? Rise : 0) + (((row * 13) + site) % 10 / 10.0)}"));

    private static string Digest(StudyResult result) => $"{StudyModels.Find(result)!.Digest}";

    private static double PredictNext(ContestTrial.Trained trained) => trained.Predict("t,x\n101,3")[0].Scores[0];
}
