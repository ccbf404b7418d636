using System.Text.Json;
using System.Text.RegularExpressions;
using FedActors.Cli.Arguments;
using FedActors.Cli.Processes;
using FedActors.Cli.Screens;
using FedActors.Core.Findings;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Network.Admin;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Cli.Tests;

/// <summary>What a new operator sees first is short, and needs no glossary.</summary>
public sealed partial class CalmScreenTests
{
    // Words that need no explanation. A term of the product belongs in the README instead.
    private static readonly string[] Ordinary =
    [
        "asked", "average", "because", "deviation", "did", "https", "leads", "left", "measured", "note", "part", "points",
        "raise", "reachable", "running", "smallest", "sqlite", "standard", "too", "took", "were",
    ];

    private static readonly string Root =
        Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(ConfigurationFile.Require("hocon/reference.conf"))))!;

    private static readonly SeedStatus Leading = new(
        "seed-1", "fedactors 1", DateTimeOffset.UnixEpoch, "leading", Epoch: 1, "seed-1", "https://seed-1:7443", Sessions: 3,
        Members: 3, new StoreStatus("sqlite", true, null, null),
        new RunStatus("trial", RunWish.Run, RunPhase.Collecting, 26, 600, new OpenRound(27, 1, 3, 2, 3, 2, 60), 0.15, 0.957)
        {
            MeasuredOn = "test",
        },
        [], Cluster: [new ClusterRow("seed-1", "seed", "up"), new ClusterRow("anna", "centre", "up")]);

    [Fact]
    public void The_first_status_uses_only_words_that_the_readme_has()
    {
        string[] trial =
        [
            "data.centres = 3, partition { kind = iid, alpha = null }, run.rounds = 26",
            "fleet.sites = [{ name = anna, speed = 1000 }, { name = ben, speed = 250 }, { name = carla, speed = 1000 }]",
        ];
        var scenario = Scenario.Load(Path.Combine(Root, "hocon", "scenarios", "fleet.conf"), new() { Settings = trial });
        CentresSummary sites = ScenarioRun.Run(scenario, new RunLog(() => 0), CancellationToken.None).Summary.Centres!;

        // Only a run that has ended has a summary and its times.
        sites = sites with { Summary = null, Time = null };
        string status = string.Join('\n', SeedStatusText.Render(Leading, DateTimeOffset.UnixEpoch, sites));

        Assert.Contains("stragglers: ben", status, StringComparison.Ordinal);
        Assert.Empty(ListWords(status).Except(ListWords(File.ReadAllText(Path.Combine(Root, "README.md")))).Except(Ordinary));
    }

    [Fact]
    public void Sites_that_have_dropped_out_still_belong_to_the_run()
    {
        CentresSummary sites = CentresSummary.Of(centres: 3, new()) with { Missing = new(["anna", "ben", "carla"], []) };

        Assert.Contains(
            "0 nodes connected; the run has 3 sites, 3 of them absent",
            SeedStatusText.Render(Leading with { Sessions = 0, Members = 0 }, DateTimeOffset.UnixEpoch, sites));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_line_of_a_round_is_shortened_only_for_a_terminal_and_keeps_what_programs_read(bool isTerminal)
    {
        const string Text = "[second-opinion] round 1000 of 100000  accuracy 95.2 %  loss 0.1568  on 4050 training rows  "
            + "counted 4/5  stragglers 1  nodes 5  epsilon 1.25  1.2 s; validation loss 0.1711; dice 0.8123, hausdorff 3.1415";
        using var output = new StringWriter();

        new UpProgress(output, TimeProvider.System, CancellationToken.None) { IsTerminal = isTerminal }
            .Show(LocalFederation.SeedName, JsonSerializer.SerializeToElement(new { @event = "round", text = Text }));

        string line = $"{output}".TrimEnd();
        Assert.Matches("round 1000 of 100000  accuracy 95.2 %  loss 0.1568 .* counted 4/5", line);
        Assert.Equal((isTerminal, !isTerminal), (line.Length <= 120, line.EndsWith(Text, StringComparison.Ordinal)));
    }

    private static IEnumerable<string> ListWords(string text) =>
        Word().Matches(text).Select(word => word.Value.ToLowerInvariant());

    [GeneratedRegex("[A-Za-z]{2,}")]
    private static partial Regex Word();
}
