using System.Reflection;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Payloads;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Receipts;
using FedActors.Core.Regions;

namespace FedActors.Core.Tests.Policy;

public sealed class MetricsPolicyTests
{
    private static readonly UpdateNote Measured = new(Sha256Digest.Of("body"u8), 600, 60, 2.5, 250, 0.875);

    [Fact]
    public void Nothing_leaves_that_is_not_named()
    {
        UpdateNote released = new MetricsPolicy().Release(Measured, null);

        Assert.Equal(new UpdateNote(Measured.Body, 1, 0, null, null, null), released);
        Assert.Null(released.Validate(1));
    }

    [Fact]
    public void A_site_that_withholds_its_batch_still_tells_its_layers() => Assert.Equal(
        new() { Layers = 2 },
        new MetricsPolicy().Release(Measured with { Limit = new() { BatchMax = 8, IsStated = true, Layers = 2 } }, null).Limit);

    // The permission that discloses each field of a note: a metric, All if every site reports it, or None if the policy does
    // not control it. A new field needs an entry here.
    private static readonly Dictionary<string, SiteMetrics> OfNotes = new()
    {
        [nameof(UpdateNote.Body)] = SiteMetrics.All,
        [nameof(UpdateNote.Examples)] = SiteMetrics.Examples,
        [nameof(UpdateNote.Steps)] = SiteMetrics.Steps,
        [nameof(UpdateNote.TrainLoss)] = SiteMetrics.TrainLoss,
        [nameof(UpdateNote.GlobalLoss)] = SiteMetrics.GlobalLoss,
        [nameof(UpdateNote.GlobalAccuracy)] = SiteMetrics.GlobalAccuracy,
        [nameof(UpdateNote.WithinClip)] = SiteMetrics.All,
        [nameof(UpdateNote.Seal)] = SiteMetrics.None,
        [nameof(UpdateNote.InputTag)] = SiteMetrics.None,
        [nameof(UpdateNote.Score)] = SiteMetrics.TestAccuracy,
        [nameof(UpdateNote.Region)] = SiteMetrics.All,
        [nameof(UpdateNote.Check)] = SiteMetrics.All,
        [nameof(UpdateNote.HoldsSums)] = SiteMetrics.All,
        [nameof(UpdateNote.IsAdaptive)] = SiteMetrics.Steps,
        [nameof(UpdateNote.Limit)] = SiteMetrics.Examples | SiteMetrics.Steps,
        [nameof(UpdateNote.Metrics)] = SiteMetrics.NamedMetrics,
        [nameof(UpdateNote.HasMetricProblem)] = SiteMetrics.NamedMetrics,
    };

    private static readonly Dictionary<string, SiteMetrics> OfReports = new()
    {
        [nameof(CentreReport.Round)] = SiteMetrics.All,
        [nameof(CentreReport.Accuracy)] = SiteMetrics.TestAccuracy,
        [nameof(CentreReport.Loss)] = SiteMetrics.TestLoss,
        [nameof(CentreReport.PersonalAccuracy)] = SiteMetrics.TestAccuracy,
        [nameof(CentreReport.PersonalLoss)] = SiteMetrics.TestLoss,
        [nameof(CentreReport.Scores)] = SiteMetrics.TestScores,
        [nameof(CentreReport.Rows)] = SiteMetrics.Examples,
        [nameof(CentreReport.Metrics)] = SiteMetrics.NamedMetrics,
    };

    [Fact]
    public void Every_field_leaves_only_with_the_metric_that_names_it()
    {
        var seal = new ReceiptSeal(Guid.Empty, Measured.Body, [1], [1]);
        UpdateNote note = Measured with { WithinClip = true, Seal = seal, Score = new SiteScore(ModelMeasure.Auc, 0.75), Region = new RegionShare(2, 600) };
        var report = new CentreReport(3, 0.5, 2.5, 0.75, 0.25) { Scores = new PackedScores(2, 0, "AQID"), Rows = 9 };

        NamedMetric[] named = [new("dice", MetricKind.Mean, 0.5, 1)];
        (note, report) = (note with { Metrics = named, HasMetricProblem = true, Check = new() }, report with { Metrics = named });
        note = note with { InputTag = [1], Limit = new() { BatchMax = 8 }, HoldsSums = true, IsAdaptive = true };

        AssertDecided(OfNotes, note, policy => policy.Release(note, null));
        AssertDecided(OfReports, report, policy => policy.Release(report, null));
    }

    private static void AssertDecided<T>(Dictionary<string, SiteMetrics> decisions, T whole, Func<MetricsPolicy, T> release)
    {
        PropertyInfo[] fields = [.. typeof(T).GetProperties().Where(field => field.CanWrite)];
        Assert.Equal(decisions.Keys.Order(), fields.Select(field => field.Name).Order());
        foreach (PropertyInfo field in fields)
        {
            object? measured = field.GetValue(whole);
            Assert.NotNull(measured);
            Assert.All(Enum.GetValues<SiteMetrics>(), allowed => Assert.Equal(
                decisions[field.Name] is SiteMetrics.All || (decisions[field.Name] is not SiteMetrics.None && allowed.HasFlag(decisions[field.Name])),
                field.GetValue(release(new MetricsPolicy { Allowed = allowed, Bound = 1000 })) is var told
                    && (told is IEnumerable<NamedMetric> list ? list.SequenceEqual((NamedMetric[])measured) : measured.Equals(told))));
        }
    }

    [Theory]
    [InlineData(AutomaticTask.LossName)]
    [InlineData(AutomaticTask.OwnLossName)]
    public void A_validation_loss_needs_the_permission_for_test_losses_and_obeys_the_bound_and_the_threshold(string name)
    {
        var policy = new MetricsPolicy { Allowed = SiteMetrics.All, Bound = 2, CellMin = 10 };
        NamedMetric[] loss = [new(name, MetricKind.Mean, Total: 100, Count: 20)];

        Assert.Equal(2, Assert.Single(policy.Release(loss, secrets: null)!).Value);
        Assert.Null(policy.Within(~SiteMetrics.TestLoss).Release(loss, secrets: null));
        Assert.Null((policy with { CellMin = 21 }).Release(loss, secrets: null));
    }

    [Fact]
    public void A_site_without_a_policy_tells_what_it_has_measured()
    {
        UpdateNote note = Measured with { TrainLoss = -1e9, Score = new SiteScore(ModelMeasure.R2, -3) };

        Assert.Equal(note, MetricsPolicy.Of(null).Release(note, null));
    }

    [Fact]
    public void What_is_named_leaves_within_its_bound()
    {
        UpdateNote released = new MetricsPolicy { Allowed = SiteMetrics.All, Bound = 100 }.Release(Measured, null);

        Assert.Equal(Measured with { GlobalLoss = 100 }, released);
    }

    [Fact]
    public void What_a_site_says_of_models_is_what_it_allows()
    {
        var found = new CentreReport(3, 0.5, 250, 0.75, 0.25);

        Assert.Null(new MetricsPolicy { Allowed = SiteMetrics.All & ~SiteMetrics.TestScores }.Release(found with { Scores = new PackedScores(2, 0, "AQID") }, null).Scores);
        Assert.True(new MetricsPolicy { Allowed = SiteMetrics.All & ~(SiteMetrics.TestLoss | SiteMetrics.TestAccuracy) }.Release(found, null).IsEmpty);
        Assert.Equal(new CentreReport(3, Accuracy: 0.5, PersonalAccuracy: 0.75), new MetricsPolicy { Allowed = SiteMetrics.TestAccuracy }.Release(found, null));
        Assert.Equal(new CentreReport(3, Loss: 100, PersonalLoss: 0.25), new MetricsPolicy { Allowed = SiteMetrics.TestLoss }.Release(found, null));
    }

    [Theory]
    [InlineData(double.NaN, 100)]
    [InlineData(double.PositiveInfinity, 100)]
    [InlineData(-1, 0)]
    public void A_loss_that_is_none_leaves_as_an_end_of_the_range(double loss, double expected) => Assert.Equal(
        expected, new MetricsPolicy { Allowed = SiteMetrics.TrainLoss, Bound = 100 }.Release(Measured with { TrainLoss = loss }, null).TrainLoss);

    [Fact]
    public void Noise_has_the_deviation_asked_for_and_never_leaves_the_range()
    {
        var policy = new MetricsPolicy { Allowed = SiteMetrics.TrainLoss | SiteMetrics.GlobalAccuracy, Bound = 10, Noise = 0.1 };
        double[] losses = [.. Enumerable.Range(0, 2000).Select(draw => policy.Release(Measured with { TrainLoss = 5 }, new SeededSecrets(1, draw, 0)).TrainLoss!.Value)];
        double mean = losses.Average();
        double deviation = Math.Sqrt(losses.Average(loss => (loss - mean) * (loss - mean)));

        // Over 2,000 draws with standard deviation 1, the standard errors are 0.022 for the mean and 0.016 for the deviation.
        // Allow five times that.
        Assert.InRange(mean, 4.89, 5.11);
        Assert.InRange(deviation, 0.92, 1.08);
        Assert.All(Enumerable.Range(0, 200), draw => Assert.InRange(policy.Release(Measured, new SeededSecrets(2, draw, 0)).GlobalAccuracy!.Value, 0, 1));
    }
}
