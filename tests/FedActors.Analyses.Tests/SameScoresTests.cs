using FedActors.Analyses.Scores;
using FedActors.Analyses.Validation;
using FedActors.Core.Findings;
using FedActors.Core.Metrics;

namespace FedActors.Analyses.Tests;

/// <summary>Training in rounds sends counts, and a study answers queries. Both must lead to the same summary.</summary>
public sealed class SameScoresTests
{
    private const int Rows = 400;

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(4)]
    public void The_same_predictions_get_the_same_scores_intervals_and_constant_guess(int classes)
    {
        for (int seed = 0; seed < 5; seed++)
        {
            (ScoreCounts counts, HeldOut rows) = Draw(classes, new Random(seed));

            ModelSummary ofRounds = ModelSummaries.Of(counts, cellMin: 1, names: null);
            (ModelSummary ofStudy, HeldOutScores details) = Query(rows);

            Assert.Equal((ofRounds.Rows, ofRounds.AgainstConstant), (ofStudy.Rows, ofStudy.AgainstConstant));
            Assert.Equal(ofRounds.Scores.Select(score => score.Metric), ofStudy.Scores.Select(score => score.Metric));
            foreach ((SummaryScore counted, SummaryScore queried) in ofRounds.Scores.Zip(ofStudy.Scores))
            {
                // The counts have probabilities in bins.
                double tolerance = counted.Metric is SummaryMetric.Auc or SummaryMetric.LogLoss ? 1e-3 : 1e-8;
                Assert.Equal(counted.Constant!.Value, queried.Constant!.Value, 1e-8);
                Assert.Equal(counted.Estimate, queried.Estimate, tolerance);
                Assert.Equal(counted.Lower!.Value, queried.Lower!.Value, tolerance);
                Assert.Equal(counted.Upper!.Value, queried.Upper!.Value, tolerance);
            }

            Assert.Equal(ofStudy.Scores[^1].Upper, (details.Rmse ?? details.LogLoss)!.Upper);
        }
    }

    private static (ScoreCounts Counts, HeldOut Rows) Draw(int classes, Random random)
    {
        PredictionTarget target = TrainedFolds.TargetOf(classes);
        ScoreCounts counts = classes == 0 ? ScoreCounts.ForValues() : ScoreCounts.ForClasses(classes);
        double[] truths = [.. Enumerable.Range(0, Rows).Select(_ => (double)random.Next(classes == 0 ? 10 : classes))];
        List<double> values = [];
        foreach (double truth in truths)
        {
            if (classes == 0)
            {
                float predicted = (float)truth + random.NextSingle();
                counts.Add([(float)truth], [predicted]);
                values.Add(predicted);
                continue;
            }

            double[] odds = [.. Enumerable.Range(0, classes).Select(level => random.NextDouble() * (level == truth ? 3 : 1))];
            double[] probabilities = [.. odds.Select(each => each / odds.Sum())];
            counts.Add((int)truth, probabilities);
            values.AddRange(probabilities.TakeLast(target.Width));
        }

        return (counts, new HeldOut(target, [.. values], truths, [], new int[Rows]));
    }

    private static (ModelSummary Summary, HeldOutScores Details) Query(HeldOut rows)
    {
        var scoring = new HeldOutScoring(rows.Target, new Study([], ["a"]), _ => rows);
        var site = new SiteData(0, new Dictionary<string, double[]>()) { Permissions = SitePermissions.TestScores };
        HeldOutState state = scoring.Start();
        while (scoring.Ask(state) is { } query)
        {
            SumLayout layout = scoring.Layout(query);
            var sum = new SumWriter(layout);
            scoring.Answer(query, site, sum);
            state = scoring.Update(state, new SumReader(layout, sum.Encode(site)));
        }

        return (scoring.Summarise(state, classNames: null), scoring.DetailTest(state)!.All);
    }
}
