using FedActors.Core.Metrics;

namespace FedActors.Core.Tests.Metrics;

/// <summary>Compares metrics computed from sums with their definitions over individual examples in double precision.</summary>
public sealed class ModelMetricsTests
{
    [Fact]
    public void A_rare_event_that_is_hardly_ever_found_shows_in_recall_and_not_in_accuracy()
    {
        var counts = ScoreCounts.ForClasses(2);
        for (int i = 0; i < 1000; i++)
        {
            bool isEvent = i < 40, isFound = i < 3;
            double probability = isFound ? 0.9 : isEvent ? 0.2 : 0.1;
            counts.Add(isEvent ? 1 : 0, [1 - probability, probability]);
        }

        ModelMetrics metrics = ModelMetrics.Of(counts, ["none", "event"]);
        Assert.Equal(0.963, metrics.Accuracy!.Value, 1e-12);
        Assert.Equal((40, 3, 3), (metrics.Classes![1].Examples, metrics.Classes![1].Predicted, metrics.Classes![1].Found));
        Assert.Equal((1.0, 0.075), (metrics.Classes![1].Precision, metrics.Classes![1].Recall));
        Assert.Equal(6.0 / 43, metrics.Classes![1].F1!.Value, 1e-12);
        Assert.Equal("event", metrics.Classes![1].Name);
        Assert.Equal([[960, 0], [37, 3]], metrics.Confusion);
        Assert.Equal(1.0, metrics.Auc);
    }

    [Theory]
    [InlineData(2, 0.5)]
    [InlineData(2, 0.002)]
    [InlineData(5, 0.5)]
    public void The_area_under_the_curve_is_that_of_all_pairs_within_the_error_of_a_bin(int classes, double share)
    {
        (int Truth, double[] Scores)[] examples = Draw(classes, 4000, share);
        var counts = ScoreCounts.ForClasses(classes);
        foreach ((int truth, double[] scores) in examples)
        {
            counts.Add(truth, scores);
        }

        double exact = Enumerable.Range(0, classes).Average(of =>
        {
            double[] own = [.. examples.Where(e => e.Truth == of).Select(e => e.Scores[of])], others = [.. examples.Where(e => e.Truth != of).Select(e => e.Scores[of])];
            return own.Average(a => others.Average(b => a > b ? 1 : a == b ? 0.5 : 0));
        });
        Assert.InRange(exact, 0.55, 0.99);
        Assert.Equal(exact, ModelMetrics.Of(counts).Auc!.Value, 0.002);
    }

    [Fact]
    public void Calibration_is_the_distance_of_confidence_and_truth()
    {
        var counts = ScoreCounts.ForClasses(2);
        for (int i = 0; i < 100; i++)
        {
            counts.Add(i < 60 ? 1 : 0, [0.1, 0.9]);
            counts.Add(i < 70 ? 0 : 1, [0.7, 0.3]);
        }

        // Predictions with 90 % confidence are 60 % correct, and predictions with 70 % confidence are 70 % correct.
        Assert.Equal(0.15, ModelMetrics.Of(counts).CalibrationError!.Value, 1e-6);
    }

    [Fact]
    public void Sums_of_sites_in_any_order_are_those_of_all_examples()
    {
        var random = new Random(7);
        (float Truth, float Predicted)[] rows = [.. Enumerable.Range(0, 999).Select(_ =>
            ((float)((random.NextDouble() - 0.5) * Math.Pow(10, random.Next(-9, 12))), (float)((random.NextDouble() - 0.5) * Math.Pow(10, random.Next(-9, 12)))))];
        ScoreCounts whole = Counted(rows), joined = ScoreCounts.ForValues();
        foreach ((float, float)[] site in rows.Reverse().Chunk(100))
        {
            joined.Add(Counted(site).Sums);
        }

        Assert.Equal(ModelMetrics.Of(whole), ModelMetrics.Of(joined));
        Assert.Equal(rows.Average(row => Math.Abs((double)row.Predicted - row.Truth)), ModelMetrics.Of(joined).MeanAbsoluteError!.Value, 1e-3);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1e6)]
    public void Values_far_from_zero_have_the_same_share_explained(double offset)
    {
        ModelMetrics metrics = ModelMetrics.Of(Counted([.. Enumerable.Range(0, 100).Select(i => ((float)(offset + i), (float)(offset + i + (i % 2 == 0 ? 1 : -1))))]));
        Assert.Equal((1.0, 1.0), (metrics.MeanAbsoluteError, metrics.MeanSquaredError));
        Assert.Equal(1 - (1 / 833.25), metrics.R2!.Value, 1e-10);
    }

    [Fact]
    public void Where_one_class_only_is_there_nothing_is_said_of_the_area()
    {
        var counts = ScoreCounts.ForClasses(2);
        counts.Add(0, [0.8, 0.2]);
        ModelMetrics metrics = ModelMetrics.Of(counts);
        Assert.Null(metrics.Auc);
        Assert.Null(metrics.Classes![1].Recall);
        Assert.Equal(1.0, metrics.Recall);
    }

    [Fact]
    public void A_probability_that_is_no_number_is_refused() =>
        Assert.Contains("class 1 is NaN", Assert.Throws<ArgumentException>(() => ScoreCounts.ForClasses(2).Add(0, [0.5, double.NaN])).Message, StringComparison.Ordinal);

    private static ScoreCounts Counted((float Truth, float Predicted)[] rows)
    {
        var counts = ScoreCounts.ForValues();
        foreach ((float truth, float predicted) in rows)
        {
            counts.Add([truth], [predicted]);
        }

        return counts;
    }

    /// <summary>
    /// Draws weakly predictive logistic scores. With a small share, the last class is rare and has only small probabilities.
    /// </summary>
    private static (int Truth, double[] Scores)[] Draw(int classes, int count, double share)
    {
        var random = new Random(5);
        return [.. Enumerable.Range(0, count).Select(i =>
        {
            int truth = classes == 2 ? (i < Math.Max(20, count * share) ? 1 : 0) : random.Next(classes);
            double[] raw = [.. Enumerable.Range(0, classes).Select(c => Math.Exp((random.NextDouble() * 3) + (c == truth ? 1 : 0) + (c == 1 ? Math.Log(share) : 0)))];
            return (truth, (double[])[.. raw.Select(value => value / raw.Sum())]);
        })];
    }
}
