using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;

namespace Contracts;

/// <summary>Contract tests for every store of site reports.</summary>
public abstract class CentreReportsContract
{
    /// <summary>The store under test, initially empty.</summary>
    private protected abstract ICentreReports Reports { get; }

    [Fact]
    public void The_last_word_of_each_site_is_kept_run_by_run_and_an_earlier_one_that_comes_late_changes_nothing()
    {
        var last = new CentreReport(5, 0.5, 1.25, 0.75, 0.625) { Scores = new PackedScores(2, 0, "AQID") };
        var silent = new CentreReport(5, Accuracy: 0.25);
        Reports.Keep(Records.Run, new ClientId(7), silent);
        Reports.Keep(Records.Run, new ClientId(2), new CentreReport(4, 0.125));
        Reports.Keep(Records.Run, new ClientId(2), last);
        Reports.Keep(Records.Run, new ClientId(2), new CentreReport(3, 1) { Scores = new PackedScores(2, 0, "BAUG") });
        Reports.Keep("other", new ClientId(2), new CentreReport(9, 1));

        Assert.Equal([(new ClientId(2), last), (new ClientId(7), silent)], Reports.Of(Records.Run));
        Assert.Empty(Reports.Of("none"));
    }

    [Fact]
    public void Named_metrics_are_kept_with_their_counts()
    {
        NamedMetric[] metrics = [new("größe; \"mm\"", MetricKind.Perplexity, 0.1, 7)];
        Reports.Keep(Records.Run, new ClientId(1), new CentreReport(2) { Metrics = metrics });
        Assert.Equal(metrics, Assert.Single(Reports.Of(Records.Run)).Report.Metrics);
    }

    [Fact]
    public void A_report_of_the_best_round_replaces_a_later_one_and_a_slow_later_one_does_not_replace_it()
    {
        var site = new ClientId(2);
        var best = new CentreReport(3, 0.75) { Rows = 40, Scores = new PackedScores(2, 0, "AQID") { Detail = ScoreDetail.Histograms } };
        Reports.Keep(Records.Run, site, new CentreReport(8, 0.5), bestRound: 3);
        Reports.Keep(Records.Run, site, best, bestRound: 3);
        Reports.Keep(Records.Run, site, new CentreReport(9, 0.25), bestRound: 3);
        Assert.Equal([(site, best)], Reports.Of(Records.Run));

        var resumed = new CentreReport(12, 0.875) { Rows = 40 };
        Reports.Keep(Records.Run, site, resumed, bestRound: 11);
        Assert.Equal([(site, resumed)], Reports.Of(Records.Run));
    }
}
