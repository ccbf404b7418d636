using FedActors.Core.Metrics;

namespace FedActors.Core.Tests.Metrics;

/// <summary>Tests that the sites' scores, summed as float32 vectors, equal the scores of the pooled examples.</summary>
public sealed class ScoreDigitsTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    public void What_sites_answer_to_classes_adds_up_without_rounding(int classes)
    {
        var random = new Random(7);
        ScoreCounts[] sites = [.. Enumerable.Range(0, 40).Select(site => Site(random, classes, examples: 50 + (site * 10)))];
        ScoreCounts all = ScoreCounts.ForClasses(classes);
        Array.ForEach(sites, site => all.Add(site.Sums));

        SummedScores found = ScoreDigits.Read(SumOf(sites, classes, 0))!;
        Assert.Equal(all.Sums, found.Counts.Sums);
        Assert.Equal(sites.Length, found.Sites);
        double worst = sites.Min(site => ModelMetrics.Of(site).Accuracy!.Value);
        Assert.InRange(worst, found.WorstFrom!.Value, found.WorstFrom.Value + (1.0 / ScoreDigits.Steps));
    }

    [Fact]
    public void Errors_of_values_add_up_without_rounding_whatever_their_size_and_sign()
    {
        var random = new Random(8);
        ScoreCounts all = ScoreCounts.ForValues();
        var sites = new ScoreCounts[10];
        for (int site = 0; site < sites.Length; site++)
        {
            sites[site] = ScoreCounts.ForValues();
            for (int i = 0; i < 100; i++)
            {
                float truth = (float)((random.NextDouble() - 0.7) * Math.Pow(10, random.Next(-8, 12)));
                sites[site].Add([truth], [truth * 1.5f]);
            }

            all.Add(sites[site].Sums);
        }

        Assert.Equal(all.Sums, ScoreDigits.Read(SumOf(sites, 0, 1))!.Counts.Sums);
    }

    [Fact]
    public void Sites_with_other_classes_do_not_pass_for_one_federation()
    {
        var random = new Random(9);
        float[] sums = SumOf([Site(random, 2, 10)], 2, 0);
        sums[0]++;
        sums[1] += 3;
        Assert.Null(ScoreDigits.Read(sums));
        Assert.Null(ScoreDigits.Read(new float[sums.Length]));
    }

    private static ScoreCounts Site(Random random, int classes, int examples)
    {
        ScoreCounts counts = ScoreCounts.ForClasses(classes);
        for (int i = 0; i < examples; i++)
        {
            double[] odds = [.. Enumerable.Range(0, classes).Select(_ => random.NextDouble())];
            counts.Add(random.Next(classes), [.. odds.Select(odd => odd / odds.Sum())]);
        }

        return counts;
    }

    private static float[] SumOf(ScoreCounts[] sites, int classes, int outputs)
    {
        var sum = new float[ScoreDigits.LengthFor(classes, outputs)];
        var part = new float[sum.Length];
        foreach (ScoreCounts site in sites)
        {
            ScoreDigits.Write(site, tellsStep: true, part);
            Assert.All(part, element => Assert.InRange(Math.Abs(element), 0, ScoreDigits.ElementMax));
            System.Numerics.Tensors.TensorPrimitives.Add(sum, part, sum);
        }

        return sum;
    }
}
