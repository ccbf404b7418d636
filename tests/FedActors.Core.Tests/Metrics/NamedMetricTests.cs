using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Tests.Rounds;
using FedActors.Security.Masks;

namespace FedActors.Core.Tests.Metrics;

public sealed class NamedMetricTests
{
    private static readonly MetricsPolicy Open = new() { Allowed = SiteMetrics.All, CellMin = 5 };

    [Fact]
    public void Pooled_perplexity_is_that_of_all_tokens()
    {
        NamedMetric[][] sites = [[new("ppl", MetricKind.Perplexity, 1 * 10, 10)], [new("ppl", MetricKind.Perplexity, 3 * 30, 30)]];
        Assert.Equal(Math.Exp(2.5), NamedMetrics.Pool(sites, out _).ValueOf("ppl")!.Value, 12);
    }

    [Fact]
    public void Metrics_of_different_kinds_are_not_pooled()
    {
        NamedMetric[][] sites = [[new("x", MetricKind.Perplexity, 1, 1)], [new("x", MetricKind.Mean, 1, 1)]];
        Assert.Null(NamedMetrics.Pool(sites, out string? problem));
        Assert.Contains("different kinds", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Summed_digits_give_what_pooling_in_the_clear_gives()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            var draw = new Random(seed);
            int count = draw.Next(1, MetricDigits.SlotsMax + 1);
            NamedMetric[][] sites = [.. Enumerable.Range(0, draw.Next(3, 9)).Select(_ => Enumerable.Range(0, count)
                .Select(at => new NamedMetric($"m{seed}/{at / 2}", MetricKind.Mean, (draw.NextDouble() - 0.3) * Math.Pow(10, (at % 24) - 6), draw.Next(1, 999))
                {
                    IsOfTraining = at % 2 == 1,
                }).OrderBy(_ => draw.Next()).ToArray())];

            IReadOnlyList<NamedMetric> found = Masked(sites, out string? problem)!, wanted = NamedMetrics.Pool(sites, out _)!;

            Assert.Equal((null, count), (problem, found.Count));
            Assert.All(wanted.Zip(found), pair =>
            {
                Assert.Equal(pair.First with { Total = 0 }, pair.Second with { Total = 0 });
                Assert.Equal(pair.First.Total, pair.Second.Total, 1e-15 + (1e-11 * Math.Abs(pair.First.Total)));
            });
        }
    }

    [Fact]
    public void Under_masks_a_metric_is_right_or_left_out_if_sites_report_different_ones()
    {
        int right = 0, left = 0;
        for (int seed = 0; seed < 50; seed++)
        {
            var draw = new Random(seed);
            NamedMetric[][] sites = [.. Enumerable.Range(0, 5).Select(_ => Enumerable.Range(0, 20).Where(_ => draw.Next(5) > 0)
                .Select(at => new NamedMetric($"m{seed}/{at}", MetricKind.Mean, draw.Next(999), draw.Next(1, 99))).ToArray())];

            IReadOnlyList<NamedMetric> found = Masked(sites, out string? problem) ?? [], wanted = NamedMetrics.Pool(sites, out _)!;

            Assert.Empty(found.Except(wanted));
            Assert.Equal(found.Count < wanted.Count, problem is not null);
            Assert.All(found, metric => Assert.True(sites.Count(site => site.Any(each => each.Name == metric.Name)) >= 3));
            (right, left) = (right + found.Count, left + wanted.Count - found.Count);
        }

        Assert.InRange(left, 1, right);
    }

    [Fact]
    public void A_small_count_stays_at_the_site()
    {
        NamedMetric[] metrics =
        [
            new("few", MetricKind.Mean, 2, 4), new("enough", MetricKind.Mean, -2000, 5), new("cases", MetricKind.Sum, 4, 1), new("tokens", MetricKind.Sum, 5, 1),
        ];
        Assert.Equal([metrics[1], metrics[3]], Open.Release(metrics, null));
    }

    [Fact]
    public void A_site_that_keeps_its_number_of_examples_sends_no_count()
    {
        NamedMetric[] metrics = [new("loss", MetricKind.Mean, 20, 10), new("dice", MetricKind.Mean, 8, 10), new("tokens", MetricKind.Sum, 99, 1)];
        Assert.Equal([new("dice", MetricKind.Mean, 0.8, 1)], (Open with { Allowed = SiteMetrics.NamedMetrics }).Release(metrics, null));
        Assert.Equal([new("loss", MetricKind.Mean, 1.5, 1)], (Open with { Allowed = SiteMetrics.TestLoss, Bound = 1.5 }).Release(metrics, null));
    }

    [Theory]
    [InlineData("", 1, 1)]
    [InlineData("a\nb", 1, 1)]
    [InlineData("a", double.NaN, 1)]
    [InlineData("a", 1e20, 1)]
    [InlineData("a", 1, -1)]
    public void An_update_with_an_impossible_metric_is_refused(string name, double total, double count) =>
        Assert.NotNull(new UpdateNote(default, 1, 1, null, null, null) { Metrics = [new(name, MetricKind.Mean, total, count)] }.Validate(1));

    [Fact]
    public void A_stored_record_keeps_its_metrics_and_the_direction_of_its_best_model()
    {
        RunOptions options = Samples.Options with
        {
            CohortSize = 1, MembersMin = 1, UploadsMin = 1, BestBy = ModelMeasure.Named, BestMetric = "größe", BestDirection = MetricDirection.Min,
        };
        NamedMetric[] metrics = [new("größe", MetricKind.RootMean, 8, 2)];
        RunDriver run = new RunDriver(options).Start().Joins(1).Completes(new Evaluation(2, double.NaN, null) { Metrics = metrics }, 2);
        RoundRecord record = run.Effects.OfType<RoundEffect.Report>().Select(report => report.Event).OfType<RunEvent.RoundCommitted>().Single().Record;

        RoundRecord read = RoundRecordJson.Read(record.ToJson(), "the record");

        Assert.Equal((record.Hash, new MetricGoal("größe", IsMoreBetter: false), null), (read.Hash, read.Best!.Metric, read.Metrics.EvaluatedLoss));
        Assert.Equal(metrics, read.Metrics.Named);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_tie_is_counted_as_a_wrong_answer(int truth)
    {
        var counts = ScoreCounts.ForClasses(3);
        counts.Add(truth, [0.4, 0.4, 0.2]);
        Assert.Equal(0, ModelMetrics.Of(counts).Accuracy);
    }

    private static IReadOnlyList<NamedMetric>? Masked(NamedMetric[][] sites, out string? problem) => MetricDigits.Read(
        sites.Select(site => MetricDigits.Write(site, MetricDigits.SlotsMax)).Aggregate((sum, next) => [.. sum.Zip(next, (a, b) => a + b)]),
        sites.Select(MetricDigits.NamesOf), out problem);
}
