using Contracts;
using FedActors.Configuration.Sections;
using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Learning.Models;
using FedActors.Reports.Views;

namespace FedActors.Federation.Tests.Reports;

/// <summary>Tests the rules of findings on evidence that is written by hand. A test of a new warning belongs here.</summary>
public sealed class FindingRuleTests
{
    private static readonly ModelEvidence SevenRounds = new(RunSettings.Defaults) { Last = Records.Make(7, new Epoch(1), null) };

    [Fact]
    public void An_ordinary_run_has_no_finding() =>
        Assert.Empty(Finding.FindAll(SevenRounds with { Sites = Score(0.8, 0.7, 0.9) }));

    [Fact]
    public void A_site_with_less_than_half_of_the_pooled_accuracy_is_badly_served() => Assert.Equal(
        [new Finding.SiteBadlyServed(0.2, CanLimitWeight: true)],
        Finding.FindAll(SevenRounds with { Sites = Score(0.9, 0.2, 0.9) }));

    [Fact]
    public void The_parts_of_an_artificial_partition_are_not_asked_to_check_their_columns() =>
        Assert.Empty(Finding.FindAll(SevenRounds with { Sites = Score(0.9, 0.2, 0.9), HasRealSites = false }));

    [Fact]
    public void A_view_raises_the_findings_of_its_evidence_once_the_scores_are_final()
    {
        ModelEvidence evidence = SevenRounds with { ReversedSites = ["b"] };
        RunActivity expired = new RunActivity().Finish(new RunEnd(RunEndReason.WaitExpired, 7, default, "c is absent"));
        IReadOnlyList<Finding> Find(bool isFinal) =>
            RunView.Build(new RunFacts(expired) { Model = new ModelFacts(evidence, new ModelCard(), isFinal) }).Result!.Findings;

        Assert.Equal(
            [new Finding.PartialResult(RunEndReason.WaitExpired, 7), new Finding.ReversedLabel("b")], Find(isFinal: true));
        Assert.Empty(Find(isFinal: false));
    }

    [Theory]
    [InlineData(0.985, 0.985, 0.7, true)]
    [InlineData(0.985, 0.985, 0.5, false)]
    [InlineData(0.97, 0.97, 0.99, false)]
    [InlineData(1, 1, 0.5, true)]
    [InlineData(1, 0.9, 0.99, false)]
    public void A_leak_needs_a_score_that_noise_cannot_explain_and_a_dominant_column_unless_it_is_perfect(
        double auc, double worst, double share, bool warns)
    {
        var fit = new TableFit("y")
        {
            Scores = [new FitScore(FitMeasure.Auc, auc) { Worst = worst, Rows = 100, IsHeldOut = true }],
            RankColumns = () => [new ColumnShare("a", share), new ColumnShare("b", 1 - share)],
        };

        Assert.Equal(warns, Finding.FindAll(new ModelEvidence { Fit = fit }) is [Finding.LabelLeak { Columns: ["a"] }]);
        Assert.Empty(Finding.FindAll(new ModelEvidence { Fit = fit with { Harmless = ["a"] } }));
    }

    [Fact]
    public void A_final_result_has_no_score_of_an_earlier_model()
    {
        CentresSummary sites = Score(0.5, 0.9, 0.95);
        CentreRow[] rows = [.. sites.Rows.Select(row => row with { Round = row.Centre == 0 ? 6 : 3 })];

        CentresSummary final = (sites with { Rows = rows, ExportedRound = 3 }).KeepFinalScores();

        Assert.Equal([null, 0.9, 0.95], final.Rows.Select(row => row.Accuracy));
        Assert.Equal((0.9, 2), (final.Accuracy!.Worst, final.Accuracy.Centres));
        Assert.Equal(0.5, (sites with { Rows = rows, ExportedRound = 7 }).KeepFinalScores().Accuracy!.Worst);
    }

    [Theory]
    [InlineData(0.02, 1, 0.9, 0.04, 0.03, 0.02, 0.005, 0.003, 0.002)]
    [InlineData(0.08, 0, 0.9, 0.04, 0.03, 0.02, 0.005, 0.003, 0.002)]
    [InlineData(0.02, 0, 0.33, 0.27, 0.26, 0.13, 0.005, 0.003, 0.002)]
    [InlineData(0.02, 0, 0.4, 0.3, 0.27, 0.01, 0.01, 0.01)]
    [InlineData(0.02, 0, 0.3, 0.25, 0.22, 0.16, 0.035, 0.035)]
    [InlineData(0.02, 0, 0.4, 0.25, 0.15, 0.1, 0.05, 0.03, 0.015, 0.005, 0.0)]
    [InlineData(0.02, 0, 0.33, 0.27, 0.26, 0.13, 0.01)]
    public void A_small_loss_suggests_a_leak_only_if_one_or_two_columns_decide(double loss, int named, params double[] shares)
    {
        var evidence = new ModelEvidence
        {
            ClassCount = 2,
            Summary = new([new SummaryScore(SummaryMetric.LogLoss, loss, Constant: 0.15)], []) { Rows = 600 },
            Fit = new TableFit("failure")
            {
                Scores = [new FitScore(FitMeasure.Auc, 0.958) { Rows = 600, IsHeldOut = true }],
                RankColumns = () => [.. shares.Select((share, at) => new ColumnShare($"c{at}", share))],
            },
        };

        Assert.Equal(named, Finding.FindAll(evidence).OfType<Finding.LabelLeak>().Sum(leak => leak.Columns.Count));
    }

    /// <summary>Returns sites of 100 rows each, with these accuracies.</summary>
    private static CentresSummary Score(params double[] accuracies)
    {
        CentreRow[] rows =
            [.. accuracies.Select((accuracy, site) => CentreRow.Of(site, 100, default) with { Accuracy = accuracy })];
        return CentresSummary.Of(rows.Length, new()).With(rows, "test") with
        {
            Metrics = new ModelMetrics { Examples = 100 * rows.Length, Accuracy = accuracies.Average() },
        };
    }
}
