using FedActors.Core.Findings;
using FedActors.Configuration.Sections;
using FedActors.Core.Metrics;
using FedActors.Reports.Summaries;

namespace FedActors.Seed.Tests.Operations;

public sealed class SiteWarningTests
{
    [Theory]
    [InlineData(0.76, 0.05, true)]
    [InlineData(0.76, 0.35, false)]
    [InlineData(0.76, null, false)]
    [InlineData(null, 0.05, false)]
    public void A_good_pooled_accuracy_does_not_hide_a_site_at_which_the_model_fails(double? pooled, double? worst, bool warns)
    {
        var metrics = new ModelMetrics { Examples = 600, Accuracy = pooled };
        var evidence = new ModelEvidence(RunSettings.Defaults)
        {
            Sites = CentresSummary.Of(6, new()) with { WorstFrom = worst, Metrics = metrics },
        };

        ModelSummary summary = ModelSummary.AddFindings(new ModelSummary([], []), Finding.FindAll(evidence));

        IReadOnlyList<string> shown = SummaryText.Of(summary).Warnings;
        Assert.Equal(warns, shown.Any(line => line.Contains("the model is right for at most", StringComparison.Ordinal)));
    }
}
