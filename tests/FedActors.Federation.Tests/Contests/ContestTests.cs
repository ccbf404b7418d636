using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.Studies;
using FedActors.Core;
using FedActors.Core.Findings;
using FedActors.Hocon.Values;
using FedActors.Learning.Predictions;
using static FedActors.Federation.Tests.Contests.MadeUpTables;

namespace FedActors.Federation.Tests.Contests;

public sealed class ContestTests
{
    private const string Number = "data.regression = true";

    private static readonly ContestTrial OfQuadrants = new("", AtSites(seed => Quadrants(seed)));
    private static readonly Lazy<ContestTrial.Trained> Usual = new(OfQuadrants.Run);

    [Fact]
    public void Trees_win_where_columns_interact_and_the_report_names_those_columns()
    {
        ContestTrial.Trained trained = Usual.Value;
        string fresh = Quadrants(seed: 9, rows: 1000);

        double accuracy = trained.Predict(fresh).Average(row => row.Class == row.Truth ? 1 : 0);

        Assert.True(trained.Contest.Winner.Kind >= CandidateKind.Trees);
        Assert.Equal(5, trained.Contest.Candidates.Count);
        Assert.InRange(accuracy, 0.88, 0.96);
        Assert.Equal("noise", trained.Result.Training!.Importance[^1].Feature);
        Assert.InRange(trained.Result.Training.Importance[^1].Share, 0, 0.05);
    }

    [Theory]
    [InlineData("", false), InlineData("data.columns = [age, exported]", true)]
    public void The_dates_of_the_exports_are_no_feature_unless_the_run_names_them(string setting, bool isFeature)
    {
        static string Export(int day) => ContestTrial.Table(
            "age,exported,y", Enumerable.Range(0, 90).Select(row => $"{20 + (7 * row % 61)},2027-01-0{day},{row % 2}"));

        var trial = new ContestTrial($"model.candidates = [linear]\n{setting}", Export(1), Export(2), Export(4));

        Assert.Equal(isFeature, trial.Run().Model.Plan.Inputs.Any(column => column.Name == "exported"));
    }

    [Fact]
    public void The_test_rows_are_those_of_boosted_trees()
    {
        ModelSummary ofTrees = (OfQuadrants with { Kind = "trees", Settings = "model.trees.count = 1" }).Run().Summary;

        Assert.Equal(
            (ofTrees.Rows, ofTrees.Find(SummaryMetric.LogLoss)!.Constant),
            (Usual.Value.Summary.Rows, Usual.Value.Summary.Find(SummaryMetric.LogLoss)!.Constant));
    }

    [Fact]
    public void The_model_depends_neither_on_the_order_of_rows_nor_on_restarts()
    {
        var random = new Random(1);
        string Shuffle(string table) => ContestTrial.Table("a,b,noise,y", table.Split('\n').Skip(1).OrderBy(_ => random.Next()));

        // Test rows are drawn by their position, so both runs train on all rows.
        ContestTrial whole = OfQuadrants with { Settings = "data.test-share = 0" };

        ContestTrial.Trained disturbed = (whole with { Tables = [.. whole.Tables.Select(Shuffle)], RestartEvery = 37 }).Run();

        Assert.Equal(whole.Run().Model.ToBytes(), disturbed.Model.ToBytes());
    }

    [Fact]
    public void Every_stage_resumes_from_its_checkpoint()
    {
        static string Products(int seed) => Draw(seed, 40, "a,b,y", random =>
        {
            (int a, int b) = (random.Next(2), random.Next(2));
            return $"{a},{b},{5 + (2 * (a ^ b)) + random.Normal():0.00}";
        });
        var trial = new ContestTrial(Number, AtSites(Products));

        ContestTrial.Trained resumed = (trial with { RestartEvery = 1, RestartsSites = false }).Run();

        Assert.True(resumed.Contest.Winner.Kind >= CandidateKind.Trees);
        Assert.Equal(trial.Run().Model.ToBytes(), resumed.Model.ToBytes());
    }

    [Fact]
    public void A_run_that_ends_early_keeps_its_trees()
    {
        ContestTrial.Trained early = (OfQuadrants with { EndsAt = "candidates: tree 3" }).Run();

        Assert.Equal(
            (PartialTrees.OfContest, true, 1), (early.Study.Partial, early.Model.IsPartial, early.Model.Model.Trees.Count));
        Assert.All(early.Predict(Quadrants(seed: 9, rows: 20)), row => Assert.Null(row.Problem));
    }

    [Theory]
    [InlineData(false, true, "3 sites do not grant unmasked-histograms")]
    [InlineData(true, false, "3 sites do not list \"trees\"")]
    public void A_forbidden_candidate_is_left_out_with_a_note(bool isMasked, bool allowsTrees, string reason)
    {
        List<string> fields = [];
        ContestTrial trial = OfQuadrants with
        {
            IsMasked = isMasked, AllowsTrees = allowsTrees,
            Answered = (layout, _) => fields.AddRange(layout.Fields.Select(field => field.Name)),
        };

        ContestTrial.Trained trained = trial.Run();

        Assert.Contains(reason, trained.Result.Method);
        Assert.All(trained.Contest.Candidates, candidate => Assert.True(candidate.Kind < CandidateKind.Trees));
        Assert.DoesNotContain(fields, name => name.EndsWith("histograms", StringComparison.Ordinal));
        Assert.Contains(
            reason, Assert.Throws<AnalysisFailedException>((trial with { Settings = "model.candidates = [trees]" }).Run).Message);
    }

    [Fact]
    public void Without_masks_or_permission_no_bin_count_rests_on_a_few_rows()
    {
        List<long> counts = [];
        void Collect(SumLayout layout, long[] answer) => counts.AddRange(layout.Fields
            .Where(field => field.Name.EndsWith("bin counts", StringComparison.Ordinal))
            .SelectMany(field => answer.Skip(field.Offset).Take(field.Length)).Where(count => count > 0));

        (OfQuadrants with { IsMasked = false, Answered = Collect }).Run();

        Assert.InRange(counts.Min(), OfQuadrants.CellMin, 2 * OfQuadrants.CellMin);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_linear_model_finds_skew_and_informative_gaps_with_and_without_cross_products(bool isMasked)
    {
        static string Incomes(int seed) => Draw(seed, 400, "amount,income,y", random =>
        {
            (double size, double income, bool isSilent) = (random.Normal(), random.Normal(), random.NextDouble() < 0.2);
            return $"{Math.Exp(7 + (2 * size)):0.00},{(isSilent ? null : income):0.00},{size + (isSilent ? 3 : income) + (0.3 * random.Normal()):0.000}";
        });
        var trial = new ContestTrial($"{Number}, model.candidates = [linear]", AtSites(Incomes)) { IsMasked = isMasked };

        ContestTrial.Trained trained = trial.Run();

        Assert.Equal(CandidateKind.Splines, trained.Contest.Winner.Kind);
        Assert.InRange(Rmse(trained.Predict(Incomes(9)).Select(row => row.Scores[0]), ReadLabels(Incomes(9))), 0.27, 0.36);
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public void Counts_get_the_Poisson_loss_and_a_calibrated_mean(string family)
    {
        static string Claims(int seed) => Draw(seed, 500, "x,y", random =>
        {
            double x = random.Normal();
            return $"{x:0.00},{random.Poisson(Math.Exp(x - 1))}";
        });

        ContestTrial.Trained trained = new ContestTrial($"{Number}, model.candidates = [{family}]", AtSites(Claims)).Run();

        double[] predicted = [.. trained.Predict("x\n-30\n0\n1.5").Select(row => row.Scores[0])];
        Assert.Equal(("Poisson deviance", true), (trained.Contest.Measure, trained.Contest.Winner.IsMultiplicative));
        Assert.InRange(predicted[0], double.Epsilon, 0.2);
        Assert.InRange(predicted[1] / Math.Exp(-1), 0.7, 1.4);
        Assert.InRange(predicted[2] / Math.Exp(0.5), 0.7, 1.4);
    }

    [Fact]
    public void An_amount_is_never_predicted_below_zero_and_a_leak_is_named()
    {
        static string Bills(int seed) => Draw(seed, 200, "days,age,y", random =>
        {
            double days = 50 * random.NextDouble();
            return $"{days:0.00},{random.Next(90)},{(20 * days) + random.NextDouble():0.00}";
        });

        ContestTrial.Trained trained = new ContestTrial($"{Number}, model.candidates = [linear]", AtSites(Bills)).Run();

        Assert.Equal(0, trained.Predict("days,age\n-20,40")[0].Scores[0]);
        Assert.Contains(trained.Result.Warnings!,
            warning => warning.Contains("relies most on \"days\"", StringComparison.Ordinal));
        Assert.Equal(["linear model", "lower bound of zero"], trained.Model.ListExtras());
    }

    [Fact]
    public void Several_classes_are_predicted_with_probabilities_that_add_up()
    {
        static string Kinds(int seed) => Draw(seed, 150, "x,shade,y", random =>
        {
            int kind = random.Next(3);
            return $"{(3 * kind) + random.Normal():0.00},{(random.Next(2) == 0 ? "dark" : "light")},k{kind}";
        });

        Prediction[] rows = new ContestTrial("", AtSites(Kinds)).Run().Predict(Kinds(9));

        Assert.All(rows, row => Assert.Equal(1, row.Scores.Sum(), tolerance: 1e-9));
        Assert.InRange(rows.Average(row => row.Class == row.Truth ? 1 : 0), 0.85, 1);
    }

    [Fact]
    public void Plain_trees_keep_their_exports_and_a_damaged_plan_is_refused()
    {
        AutoModelFile file = (OfQuadrants with { Settings = "model.candidates = [trees]" }).Run().Model;
        byte[] damaged = file.ToBytes();
        damaged[damaged.AsSpan().LastIndexOf("noise"u8)] = (byte)'p';

        Assert.Equal(file.Digest, file.ToPlainTrees()!.Digest);
        Assert.Equal(["a", "b", "noise"], file.ToPlainTrees()!.Model.Features.Select(column => column.Name));
        Assert.Throws<MalformedInputException>(() => AutoModelFile.Read(new MemoryStream(damaged), "model"));
    }

    [Theory]
    [InlineData("model.candidates = [forest]", "expected linear, trees or both")]
    [InlineData("model.horizon = 7d", "Set data.time-column")]
    [InlineData("model.horizon = 5m, data.time-column = a", "such as 30min")]
    [InlineData("model.known = [a]", "needs model.horizon")]
    [InlineData("validation.folds = 5", "draws its own folds")]
    [InlineData("person-privacy.epsilon = 1", "a private run reads no names")]
    public void Settings_that_cannot_apply_are_refused(string settings, string message) =>
        Assert.Contains(message, Assert.Throws<HoconException>((OfQuadrants with { Settings = settings }).Run).Message);
}
