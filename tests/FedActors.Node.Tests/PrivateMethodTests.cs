using FedActors.Analyses.Privacy;
using FedActors.Analyses.Results;
using FedActors.Analyses.SavedModels.TreeFiles;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.StudyResults;
using FedActors.Core.Randomness;
using Shared.Privacy;

namespace FedActors.Node.Tests;

/// <summary>Checks private estimates against the truth, at sizes where the noise exceeds the sampling error.</summary>
public sealed class PrivateMethodTests
{
    [Theory]
    [InlineData(false, 1500)]
    [InlineData(true, 3000)]
    public void Regression_intervals_cover_the_true_coefficients(bool isLogistic, int people)
    {
        var trial = PrivateTrial.Regression(isLogistic);
        bool[] shown = [.. Enumerable.Range(0, 80).SelectMany(seed => trial.Covers(people, seed)).OfType<bool>()];

        Assert.InRange(shown.Length, 240, 480);
        Assert.InRange(shown.Average(covers => covers ? 1.0 : 0), 0.92, 0.98);
    }

    [Fact]
    public void A_regression_that_noise_dominates_has_no_intervals() =>
        Assert.All(PrivateTrial.Regression(isLogistic: true).Covers(people: 50, seed: 1), Assert.Null);

    [Fact]
    public void A_logistic_fit_that_has_not_converged_has_no_intervals() =>
        Assert.All(PrivateTrial.Regression(isLogistic: true).Covers(people: 100_000, seed: 1, strength: 12), Assert.Null);

    [Fact]
    public void Survival_intervals_cover_and_the_log_rank_test_keeps_its_level()
    {
        var trial = PrivateTrial.Survival("arm");
        AnalysisResult[] results =
            [.. Enumerable.Range(0, 500).Select(seed => trial.Run(PrivateTrial.Lifetimes(800, seed), seed).Analyses[0])];

        Assert.InRange(results.Count(result => result.Statistics!["logRankPValue"] < 0.05), 12, 38);
        Assert.InRange(results.Select(result => result.Curves![0].Points[4])
            .Count(point => point.Lower < Math.Exp(-0.4) && Math.Exp(-0.4) < point.Upper), 462, 488);
    }

    [Fact]
    public void The_predicted_margin_of_the_AUC_is_close_to_the_reported_one()
    {
        var random = new SeededRandom(1, 0, 0, RandomPurpose.DataGeneration);
        double[][] rows = [.. Enumerable.Range(0, 8000).Select(row => row % 5 == 0 ? 1 : 0)
            .Select(y => new[] { y, (1.19 * y) + random.NextGaussian(), random.NextDouble() })];
        var trial = new PrivateTrial(
            "model.kind = trees, data.label = y, person-privacy { epsilon = 1, bounds.x = [-4, 5], levels.y = [a, b] }");

        double predicted = trial.Study.Create(trial.Agreed)[0]
            .Errors(rows.Length, layout => new StudyNoise(trial.Agreed, 1).For(layout).Deviation).Last().Margin;

        Interval auc = trial.Run(rows, seed: 1).Analyses[0].Validation![0].All.Auc!;
        Assert.InRange((auc.Estimate - auc.Lower!.Value) / predicted, 0.8, 1.3);
    }

    [Fact]
    public void Table_one_clamps_numbers_and_counts_missing_values()
    {
        double[][] rows = [.. Enumerable.Range(0, 11_000)
            .Select(row => new[] { row >= 10_000 ? double.NaN : row == 9999 ? 1e9 : row / 100.0 })];

        ColumnSummary found = new PrivateTrial("analysis.kind = describe, person-privacy { epsilon = 100, bounds.x = [0, 100] }")
            .Run(rows, seed: 1).Analyses[0].Summaries!.Single();

        Assert.Equal([50, 28.9, 25, 50, 75, 1000, 500], new[]
        {
            found.Mean, found.StandardDeviation, found.LowerQuartile, found.Median, found.UpperQuartile, found.Missing,
            found.Counts!["[5, 10)"],
        }.Select(value => Math.Round(value!.Value, 1)));
    }

    [Theory]
    [InlineData("person-privacy.levels.y = [a, b]", 2)]
    [InlineData("person-privacy.levels.y = [a, b, c]", 3)]
    [InlineData("person-privacy.bounds.y = [0, 2], data.regression = true", 3)]
    public void Trees_from_their_file_predict_steps_levels_and_missing_values(string label, int classes)
    {
        var random = new Random(1);
        double[][] rows = [.. Enumerable.Range(0, 4000).Select(row =>
        {
            (double x, int kind) = (row % 5 == 0 ? double.NaN : random.Next(64), random.Next(3));
            return new[] { Math.Min(classes - 1, (x >= 20 ? 1 : 0) + (kind == 1 ? 1 : 0)), x, kind, random.NextDouble() };
        })];
        StudyResult result = new PrivateTrial(
            $"model.kind = trees, data.label = y, {label}, "
                + $"person-privacy {{ epsilon = 8, bounds.x = [0, 64], levels.kind = [u, v, w] }}")
            .Run(rows, seed: 1);

        TreeModel model = TreeModelFile.Read(new MemoryStream(TreeModelFile.Of(result)!.ToBytes()), "model")!.Model;
        Assert.All(rows, row =>
        {
            float[] margins = [.. model.BaseMargins.Select((margin, output) => margin + model.Trees
                .Where((_, at) => at % model.Outputs == output).Sum(tree => tree.Predict([(float)row[1], (float)row[2]])))];
            Assert.Equal(row[0], model.Label.Levels is null ? margins[0]
                : classes == 2 ? (margins[0] > 0 ? 1 : 0) : Array.IndexOf(margins, margins.Max()), 0.2);
        });
        HeldOutScores test = result.Analyses[0].Validation![0].All;
        Assert.InRange((test.Auc ?? test.Accuracy)?.Estimate ?? 1 - test.Rmse!.Estimate, 0.9, 1);
    }
}
