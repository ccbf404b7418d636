using FedActors.Core.Rounds;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Runs the same state machines in virtual time and on the real scheduler.</summary>
public sealed class TwoHostsTests
{
    [Theory]
    [InlineData("run.rounds = 6")]
    [InlineData("run.rounds = 6", "compression.values = float16")]
    [InlineData("run.rounds = 6", "compression.download = int8")]
    [InlineData("run.rounds = 6", "compression { values = int4, rotation = true }")]
    [InlineData("run.rounds = 6", "compression { values = int8, top-k = 0.1 }", "strategy.name = scaffold")]
    [InlineData("run.rounds = 6", "training.clip-norm = 1", "aggregation.encryption = secagg-plus")]
    [InlineData("run.rounds = 6", "training.clip-norm = 1", "aggregation.encryption = secagg")]
    [InlineData("run.rounds = 6", "aggregation { rule = krum, krum.attackers = 1 }")]
    [InlineData("run.rounds = 6", "aggregation.rule = centered-clipping")]
    [InlineData("run { rounds = 2, cohort = 4, uploads-min = 3 }", "training.clip-norm = 1", "aggregation { encryption = paillier, corruption-rate = 0, stage-timeout = 5 minutes }", "data.synthetic { features = 10, classes = 3 }")]
    public void A_run_without_faults_gives_the_same_model_in_virtual_time_and_on_real_threads(params string[] settings)
    {
        string path = Played.PathOf("quickstart");
        var overrides = new ScenarioOverrides { Settings = settings };
        SimulationResult simulated = ScenarioRun.Run(Scenario.Load(path, overrides), new RunLog(() => 0), CancellationToken.None);

        var options = Scenario.ReadOptions(path, overrides).Options;
        var real = InProcessFederation.Run(
            options, FederatedTask.Create(options), new MemoryJournal(), new MemoryModelStore(), new RunLog(() => 0), CancellationToken.None);

        Assert.Equal(simulated.End.CommittedRounds, real.CommittedRounds);
        Assert.InRange(real.CommittedRounds, 2, 6);
        Assert.Equal(simulated.End.Model, real.Model);
    }

    [Fact]
    public void Private_scenario_stops_at_its_budget_whatever_vanishes()
    {
        var overrides = new ScenarioOverrides { Settings = ["run.rounds = 20", "privacy.epsilon = 2.5", "privacy.accountant = rdp"] };
        SimulationResult result = ScenarioRun.Run(Scenario.Load(Played.PathOf("private"), overrides), new RunLog(() => 0), CancellationToken.None);

        Assert.Equal(RunEndReason.BudgetSpent, result.End.Reason);
        Assert.InRange(result.End.CommittedRounds, 3, 19);
    }
}
