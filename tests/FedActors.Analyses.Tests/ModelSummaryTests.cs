using FedActors.Analyses.Fitters.Trees;
using FedActors.Analyses.SavedModels.TreeModels;
using FedActors.Analyses.Scores;
using FedActors.Core.Findings;
using FedActors.Core.Metrics;

namespace FedActors.Analyses.Tests;

public sealed class ModelSummaryTests
{
    private static readonly (double Risk, bool IsCase)[] Payments = [.. Enumerable.Range(0, 1200).Select(i =>
    {
        double risk = 1 / (1 + Math.Exp(6.5 - (6.0 * (i * 89 % 1201) / 1201)));
        return (risk, ((i * i * i) + (5 * i)) % 1201 / 1201.0 < risk);
    })];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_rare_event_has_the_scores_of_scikit_learn_whichever_class_it_is(int rare)
    {
        ModelSummary summary = Summarise(Payments, rare);

        Assert.Equal((SummaryMetric.Auc, $"{rare}", 93),
            (summary.Scores[0].Metric, summary.RareEvent!.Class, summary.RareEvent.Rows));
        Assert.Equal(0.82533, summary.Find(SummaryMetric.Auc)!.Estimate, 0.001);
        Assert.Equal(0.26463, summary.Find(SummaryMetric.AveragePrecision)!.Estimate, 0.015);
        Assert.Equal(0.9225, summary.Find(SummaryMetric.Accuracy)!.Estimate, 1e-9);
        Assert.Equal(0.22032, summary.Find(SummaryMetric.LogLoss)!.Estimate, 0.0005);
        Assert.Equal(0.272621, summary.Find(SummaryMetric.LogLoss)!.Constant!.Value, 1e-6);
        Assert.Equal((ConstantComparison.Better, 5), (summary.AgainstConstant, summary.RareEvent.CutOffs.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_regression_has_the_error_of_scikit_learn_and_an_interval_if_the_sum_has_fourth_powers(bool hasPowers)
    {
        ScoreCounts counts = ScoreCounts.ForValues();
        foreach ((int at, (double risk, _)) in Payments.Index())
        {
            counts.Add([(float)((100 * risk) + (at % 7))], [(float)((90 * risk) + 4)]);
        }

        var vector = new float[ScoreDigits.LengthFor(0, 1) + (hasPowers ? ScoreDigits.FourthPowersLength : 0)];
        ScoreDigits.Write(PackedScores.Of(counts)!.Open()!, tellsStep: false, vector);
        ModelSummary summary = ModelSummaries.Of(ScoreDigits.Read(vector)!.Counts, cellMin: 5, names: null);

        Assert.Equal(2.253750, summary.Scores[0].Estimate, 1e-5);
        Assert.Equal(10.135143, summary.Scores[0].Constant!.Value, 1e-5);
        Assert.Equal((hasPowers, hasPowers), (summary.Scores[0].Lower is > 2.1 and < 2.2, summary.Notes is []));
    }

    [Fact]
    public void Cut_offs_flag_the_rows_that_they_claim_and_isolate_no_small_count()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            var random = new Random(seed);
            (double Risk, bool IsCase)[] rows = [.. Enumerable.Range(0, random.Next(300, 1500))
                .Select(_ => Math.Pow(random.NextDouble(), 9)).Select(risk => (risk, random.NextDouble() < risk))];
            RareEvent rare = Summarise(rows, seed % 2).RareEvent!;

            Assert.NotEmpty(rare.CutOffs);
            CutOff before = new(1, 0, 0);
            foreach (CutOff cut in rare.CutOffs.Append(new(0, rows.Length, rare.Rows)))
            {
                Assert.Equal(rows.Count(row => row.Risk >= cut.Probability), cut.Flagged);
                Assert.Equal(rows.Count(row => row.Risk >= cut.Probability && row.IsCase), cut.Found);
                Assert.NotInRange(cut.Found - before.Found, 1, 4);
                Assert.NotInRange(cut.Flagged - cut.Found - before.Flagged + before.Found, 1, 4);
                before = cut;
            }
        }
    }

    [Fact]
    public void A_model_of_noise_is_seldom_called_better_than_a_constant()
    {
        var random = new Random(1);
        int better = Enumerable.Range(0, 200).Count(_ => ConstantComparison.Better == Summarise(
            Enumerable.Range(0, 150).Select(_ => (0.2 + (random.NextDouble() / 5), random.NextDouble() < 0.3))).AgainstConstant);

        Assert.InRange(better, 0, 10);
        Assert.Equal(ConstantComparison.NoBetter, Summarise(Payments.Select(row => (0.08, row.IsCase))).AgainstConstant);
    }

    [Fact]
    public void No_score_gives_away_the_size_of_a_class_below_the_threshold()
    {
        ModelSummary summary = Summarise(Payments.Select((row, at) => (row.Risk, at < 3)));

        Assert.True(summary is { Scores: [{ Metric: SummaryMetric.LogLoss, Constant: null }], RareEvent: null, Notes: [_] });
    }

    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(1, 3, false)]
    [InlineData(2, 3, true)]
    public void Scores_stand_for_a_run_only_if_most_sites_gave_them(int sites, int all, bool stands)
    {
        ModelSummary summary = Summarise(Payments).Covering(sites, all, "Absent");

        Assert.Equal((stands, stands, stands), (summary.Scores.Count > 0, summary.Unavailable is null, summary.Notes is [_]));
    }

    [Theory]
    [InlineData(0, 6)]
    [InlineData(3, 6)]
    [InlineData(4, 4)]
    [InlineData(4, 4, 7, false)]
    [InlineData(4, 7, 7, true)]
    public void Trees_pool_sites_below_the_threshold_only_if_three_of_them_allow_it(
        int large, int pooled, int all = 6, bool allows = true)
    {
        const int CellMin = 20;
        var table = BoostTable.Untidy(seed: 1, rows: 100 * all, classes: 0);
        Study study = table.Study with { Sites = [.. Enumerable.Range(0, all).Select(site => $"s{site}")], CellMin = CellMin };
        ISiteData[] sites = [.. Enumerable.Range(0, all).Select(site =>
        {
            ISiteData rows = table.Site(Enumerable.Range(100 * site, site < large ? 100 : 24));
            return new SiteData(
                rows.Rows, table.Columns.ToDictionary(column => column.Name, column => rows[column.Name].ToArray()))
            {
                Site = site, CellMin = CellMin, IsMasked = true, Permissions = SitePermissions.TestScores,
                CountsOverAllSites = allows,
            };
        })];
        var training = new TreeTraining(new TreeProblem(table.Options with { TestShare = 0.5 }, study));

        ModelSummary summary = LocalComputation.Run(
            Computation.Of(training, TreeTrainingJson.Default), sites, CancellationToken.None).Training!.Summary!;

        Assert.Equal((pooled, all, SummaryMetric.Rmse), (summary.Sites, summary.SitesInRun, summary.Scores[0].Metric));
    }

    private static ModelSummary Summarise(IEnumerable<(double Risk, bool IsCase)> rows, int rare = 1)
    {
        ScoreCounts counts = ScoreCounts.ForClasses(2);
        foreach ((double risk, bool isCase) in rows)
        {
            counts.Add(isCase ? rare : 1 - rare, rare == 1 ? [1 - risk, risk] : [risk, 1 - risk]);
        }

        return ModelSummaries.Of(counts, cellMin: 5, names: null);
    }
}
