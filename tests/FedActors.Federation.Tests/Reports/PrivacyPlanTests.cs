using FedActors.Configuration.Options;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Privacy;
using FedActors.Core.Privacy.Accounting;
using FedActors.Core.Rounds;
using FedActors.Federation.Tasks;
using FedActors.Reports.PrivacyPlans;
using FedActors.Reports.Summaries;
using FedActors.Security.Accounting;
using FedActors.Sites.Ledgers;

namespace FedActors.Federation.Tests.Reports;

/// <summary>Tests that a privacy plan matches a run with the same settings.</summary>
public sealed class PrivacyPlanTests
{
    private const string Run = """
        run { rounds = 20, cohort = 6, uploads-min = 4 }
        data { source = blobs, centres = 6, blobs { features = 6, classes = 3, examples = 80 } }
        aggregation.stage-timeout = 5 minutes    # nobody drops out, however busy the machine is
        privacy { noise-multiplier = 3, epsilon = 3, delta = 1e-2, clip-norm = 0.5 }
        """;

    [Theory]
    [InlineData("mechanism = central")]
    [InlineData("mechanism = central, adaptive-clip.enabled = true, adaptive-clip.count-noise = 4")]
    [InlineData("mechanism = distributed", "secagg-plus")]
    [InlineData("mechanism = distributed, noise = skellam, accountant = rdp", "secagg-plus")]
    [InlineData("mechanism = distributed, noise = skellam, accountant = rdp", "paillier")]
    public void Run_spends_and_adds_what_was_planned(string privacy, string encryption = "none")
    {
        FederationOptions options = Texts.Options($"{Run}\nprivacy {{ {privacy} }}\naggregation {{ encryption = {encryption}, corruption-rate = 0.2, dropout-rate = 0.2 }}");
        PrivacyPlan plan = PrivacyPlan.Of(options.Run, FederatedTask.Create(options).Shape.Dimension);

        var plans = new List<RoundPlan>();
        Outcome outcome = Outcome.Of(options, new RunLog(() => 0) { Changed = happened => plans.AddRange(happened is RunEvent.RoundStarted started ? [started.Plan] : []) });
        PrivacyCharge[] charges = [.. outcome.Journal.Read("quickstart").Select(record => record.Privacy!)];

        Assert.Equal(RunEndReason.BudgetSpent, outcome.End.Reason);
        Assert.InRange(plan.RoundsWithinBudget, 2, 19);
        Assert.Equal(plan.RoundsWithinBudget, charges.Length);
        Assert.Equal(plan.Curve.Select(point => point.Epsilon), plan.Curve.Select(point => charges[point.Round - 1].Epsilon));
        Assert.Equal(plan.Shares?.Deviation, plans[0].Masked?.NoiseDeviation);
        Assert.Equal((plan.Shares?.RingExponent, plan.Shares?.SurvivorsMin), (plans[0].Masked?.Setting.Encoding.Exponent, plans[0].Masked?.Setting.SurvivorsMin));
        if (plan.Shares is { } shares)
        {
            Assert.InRange(shares.LeastMultiplier, plan.NoiseMultiplier, 1.001 * plan.NoiseMultiplier);
            Assert.Equal(shares.NoiseMultiplier * Math.Sqrt(6), plan.SumMultiplier, 1e-12);
        }
        else
        {
            Assert.Equal(plans[0].Privacy!.SumMultiplier, plan.SumMultiplier);
        }
    }

    [Fact]
    public void A_run_is_planned_for_the_centre_that_spends_most_which_need_not_be_the_smallest()
    {
        var local = new LocalTraining { BatchSize = 100, ExamplePrivacy = new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 1.2, Delta = 1e-5 } };
        long[] centres = [900, 250, 201, 200];

        ExamplePlan plan = ExamplePlan.OfCostliest(local, centres, rounds: 3, dimension: null);

        Assert.Equal((201, centres.Max(examples => ExamplePlan.Of(local, examples, rounds: 3, dimension: null).Epsilon)), (plan.Examples, plan.Epsilon));
    }

    [Fact]
    public void Node_writes_down_what_was_planned_for_its_examples()
    {
        FederationOptions options = Texts.Options("""
            data { source = blobs, centres = 2, blobs { features = 6, classes = 3, examples = 90 } }
            run { rounds = 3, cohort = 2 }
            training { batch-size = 20, epochs = 3, example-privacy { noise-multiplier = 1.5, delta = 1e-3 } }
            """);
        foreach (ExampleMechanism mechanism in Enum.GetValues<ExampleMechanism>())
        {
            LocalTraining local = options.Run.Local with { ExamplePrivacy = options.Run.Local.ExamplePrivacy! with { Mechanism = mechanism, RestartEpochs = 2 } };
            ExamplePlan plan = ExamplePlan.Of(local, 90, rounds: 3, dimension: null);
            string file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
            try
            {
                var ledger = new ExampleLedger(file);
                ITrainer trainer = new ChargedTrainer(FederatedTask.Create(options).TrainerOf(new ClientId(0)), ledger, null, _ => { });
                float[] model = FederatedTask.Create(options).InitialModel.Values.ToArray();
                for (int round = 1; round <= 3; round++)
                {
                    var task = new TrainingTask(1, new RoundNumber(round), new ClientId(0), local);
                    Assert.IsType<TrainingOutcome.Trained>(trainer.Train(task, model, new float[model.Length], CancellationToken.None));
                    Assert.Equal(new RdpAccountant().Epsilon(ledger.Spent, 1e-3), plan.Curve.Single(point => point.Round == round).Epsilon, 1e-12);
                }
            }
            finally
            {
                File.Delete(file);
            }
        }
    }
}
