using System.Text.Json.Nodes;
using FedActors.Configuration;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;

namespace FedActors.Cli.Tests;

/// <summary>No choice in <c>init</c> costs fault tolerance in silence.</summary>
public sealed class QuorumTests : IDisposable
{
    private const int Rounds = 4;

    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>Every rule, selection, strategy and mode occurs once or more. They share runs, to save time.</summary>
    [Theory]
    [InlineData(4, "aggregation.rule=mean strategy.name=scaffold")]
    [InlineData(4, "aggregation.rule=median strategy.name=fedprox")]
    [InlineData(5, "aggregation.rule=trimmed-mean strategy.name=fedavgm")]
    [InlineData(5, "aggregation.rule=krum strategy.name=fedadam")]
    [InlineData(5, "aggregation.rule=multi-krum strategy.name=fedyogi")]
    [InlineData(4, "aggregation.rule=geometric-median strategy.name=fedadagrad")]
    [InlineData(4, "aggregation.rule=centered-clipping selection.name=uniform")]
    [InlineData(4, "aggregation.rule=norm-clipping strategy.name=fedsgd")]
    [InlineData(4, "selection.name=oort strategy.name=fednova")]
    [InlineData(4, "selection.name=fedcs strategy.name=qfedavg")]
    [InlineData(4, "selection.name=power-of-choice strategy.name=reptile")]
    [InlineData(4, "selection.name=poisson strategy.name=perfedavg")]
    [InlineData(4, "run.over-selection=1.3 strategy.name=ditto")]
    [InlineData(1, "run.cohort=6 strategy.name=fedper")]
    [InlineData(4, "strategy.name=fedbn model.normalisation=layer")]
    [InlineData(4, "run.mode=fedbuff")]
    [InlineData(1, "run.mode=fedasync")]
    public void One_death_among_seven_sites_leaves_a_model(int quorum, string settings)
    {
        Assert.DoesNotContain("To survive a dropout", Init(settings));
        RunOptions run = TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(_directory["seven/run.conf"], [])).Run;
        File.WriteAllText(_directory["fleet.csv"], "name,outages\ng,150ms..\n");

        JsonNode result = JsonNode.Parse(Run($"simulate seven --rounds {Rounds} --json --set fleet.file=fleet.csv"))!;

        Assert.Equal((quorum, 7), (run.UploadsMin, run.FirstMembers));
        Assert.Equal(Rounds, (int)result["committedRounds"]!);
        Assert.InRange((int)result["centres"]!["countedLeast"]!, 0, Rounds - 1);
    }

    [Theory]
    [InlineData("aggregation.rule=bulyan", "aggregation.rule = bulyan needs all 7 sites in every round (4f + 3 for f = 1)")]
    [InlineData("aggregation.rule=krum aggregation.krum.attackers=2", "needs all 7 sites in every round (2f + 3 for f = 2)")]
    [InlineData("aggregation.rule=median run.uploads-min=7", "run.uploads-min needs all 7 sites")]
    [InlineData("selection.name=oort run.members-min=7", "run.members-min needs all 7 sites")]
    [InlineData("node.policy.cohort-min=7", "node.policy.cohort-min needs all 7 sites")]
    [InlineData("privacy.mechanism=central", "privacy.mechanism is planned for all 7 sites")]
    public void Init_says_why_a_run_needs_all_sites(string settings, string reason) => Assert.Contains(reason, Init(settings));

    private string Init(string settings) => Run(
        "init --to seven a b c d e f g --set model.kind=mlp --set data.blobs.examples=50 --set "
        + settings.Replace(" ", " --set ", StringComparison.Ordinal));

    private string Run(string command)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome.Output;
    }
}
