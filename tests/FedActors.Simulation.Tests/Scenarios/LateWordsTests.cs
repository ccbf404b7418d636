using Contracts;
using FedActors.Core.Findings;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

public sealed class LateWordsTests
{
    [Theory]
    [InlineData("press,warp", "", null)]
    [InlineData("press,dent", "training.automatic = false", null)]
    [InlineData("press,warp", "training.automatic = false, run.members-min = 4", null)]
    [InlineData("press,warp", "training.automatic = false", "automatic training")]
    [InlineData("laser,dent", "aggregation.encryption = secagg, training.clip-norm = 10", "new-categories")]
    public void A_simulation_says_if_a_cluster_would_not_gain_a_late_sites_words(string row, string settings, string? warning)
    {
        using var directory = new TemporaryDirectory();
        string[] rows = [.. "abc".SelectMany(site => (string[])[$"{site},press,crack", $"{site},forge,dent"]), $"d,{row}"];
        File.WriteAllLines(
            directory["rows.csv"], Enumerable.Repeat(rows, 30).SelectMany(all => all).Prepend("plant,line,defect"));
        File.WriteAllText(directory["late.conf"], $$"""
            run { rounds = 12, cohort = all, members-min = 3, uploads-min = 3 }
            model.kind = softmax, training.automatic = true, partition.kind = natural
            data { source = csv, csv { file = rows.csv, label = defect, key = plant, confirmed-copies = true } }
            fleet.sites = [{ name = a }, { name = b }, { name = c }, { name = d, joins = 500ms }]
            {{settings}}
            """);
        var scenario = Scenario.Load(directory["late.conf"], new ScenarioOverrides { Threads = 1 });
        RunSummary summary = ScenarioRun.Run(scenario, new RunLog(() => 0), TestContext.Current.CancellationToken).Summary;

        Finding.GrowthAssumed[] found = [.. summary.Quality!.Findings?.OfType<Finding.GrowthAssumed>() ?? []];
        Assert.Equal(warning is null ? "" : "d", string.Concat(found.Select(finding => finding.Site)));
        Assert.All(found, finding => Assert.Contains(warning!, finding.Describe(), StringComparison.Ordinal));
    }
}
