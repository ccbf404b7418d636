using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Federation.SiteEvaluation;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;

namespace FedActors.Federation.Tests.Centres;

public sealed class ContributionMeterTests
{
    private const string Blobs = "data { source = blobs, centres = 4, blobs { classes = 3, examples = 40 } }, run { cohort = 4, rounds = 1 }";

    [Fact]
    public void Worth_of_an_update_is_the_model_with_it_against_the_mean_of_the_others()
    {
        FederationOptions options = Texts.Options($"{Blobs}\npartition {{ kind = quantity, distribution = linear }}");
        FederatedTask task = FederatedTask.Create(options);
        (ContributionMeter meter, _, _) = Run(options, task);

        float[][] updates = [.. Enumerable.Range(0, 4).Select(centre => Update(options, task, centre))];
        Evaluation whole = Without(task, updates, left: -1);
        foreach (int centre in Enumerable.Range(0, 4))
        {
            Evaluation rest = Without(task, updates, centre);
            Assert.Equal(rest.Loss - whole.Loss, meter.Of(centre).LossGain, 1e-5);
            Assert.Equal((whole.Accuracy - rest.Accuracy)!.Value, meter.Of(centre).AccuracyGain!.Value, 1e-9);
        }

        Assert.Equal(4, Enumerable.Range(0, 4).Select(centre => meter.Of(centre).LossGain).Distinct().Count());
        Assert.Equal(0, meter.RoundsMissed);
    }

    [Fact]
    public void Measuring_changes_no_bit_of_the_run_and_only_those_who_took_part_are_worth_something()
    {
        FederationOptions options = Texts.Options($"{Blobs}, run {{ cohort = 2, rounds = 6 }}");
        FederatedTask task = FederatedTask.Create(options);
        (ContributionMeter meter, RunEnd measured, RunLog log) = Run(options, task);

        RunEnd plain = InProcessFederation.Run(options, task, new MemoryJournal(), new MemoryModelStore(), new RunLog(() => 0), TestContext.Current.CancellationToken);

        Assert.Equal(plain.Model, measured.Model);
        Assert.All(Enumerable.Range(0, 4), centre => Assert.Equal(log.Participation.Of(centre).Counted > 0, meter.Of(centre) != default));
    }

    [Theory]
    [InlineData("fedadam")]
    [InlineData("scaffold")]
    [InlineData("fedavgm")]
    public void Strategies_that_remember_are_followed_from_round_to_round(string strategy)
    {
        FederationOptions options = Texts.Options($"{Blobs}, run {{ cohort = 3, rounds = 6 }}, strategy.name = {strategy}");
        (ContributionMeter meter, _, RunLog log) = Run(options, FederatedTask.Create(options));

        // A round counts as missed if it cannot be reproduced exactly.
        Assert.Equal((6, 0), (log.Rows.Count, meter.RoundsMissed));
        Assert.Contains(Enumerable.Range(0, 4), centre => meter.Of(centre).LossGain != 0);
    }

    [Fact]
    public void Only_update_of_a_round_is_worth_the_whole_round()
    {
        FederationOptions options = Texts.Options("data { source = linear, centres = 1 }, model.kind = linear, run { cohort = 1, rounds = 1 }");
        FederatedTask task = FederatedTask.Create(options);
        (ContributionMeter meter, _, RunLog log) = Run(options, task);

        double before = task.Evaluator!.Evaluate(task.InitialModel.Memory).Loss;
        Assert.Equal(before - log.Rows[0].EvaluatedLoss!.Value, meter.Of(0).LossGain, 1e-12);
        Assert.Null(meter.Of(0).AccuracyGain);
    }

    [Theory]
    [InlineData("training.clip-norm = 1, aggregation.encryption = secagg", "updates are masked")]
    [InlineData("privacy { mechanism = central, noise-multiplier = 2 }", "the run uses differential privacy")]
    [InlineData("data.blobs.test-examples = 0", "no test examples")]
    [InlineData("aggregation.rule = median", "compares updates with each other")]
    [InlineData("run.mode = fedbuff", "the run is asynchronous")]
    public void Runs_that_hide_their_updates_or_measure_nothing_are_refused_with_the_reason(string setting, string words)
    {
        FederationOptions options = Texts.Options($"data {{ source = blobs, centres = 100 }}\n{setting}");

        Assert.Contains(words, Assert.Throws<MalformedInputException>(
            () => ContributionMeter.For(options, FederatedTask.Create(options), _ => null)).Message);
    }

    private static (ContributionMeter Meter, RunEnd End, RunLog Log) Run(FederationOptions options, FederatedTask task)
    {
        var models = new MemoryModelStore();
        var log = new RunLog(() => 0);
        var meter = ContributionMeter.For(options, task, models.Find);
        RunEnd end = InProcessFederation.Run(options, task, new MemoryJournal(), models, log, TestContext.Current.CancellationToken, meter);
        return (meter, end, log);
    }

    private static float[] Update(FederationOptions options, FederatedTask task, int centre)
    {
        var update = new float[task.Shape.Dimension];
        ITrainer trainer = task.TrainerOf(new ClientId(centre));
        trainer.Train(
            new TrainingTask(options.Seed, new RoundNumber(1), new ClientId(centre), options.Run.Local), task.InitialModel.Values, update, TestContext.Current.CancellationToken);
        return update;
    }

    /// <summary>Evaluates FedAvg in double precision over all sites except one.</summary>
    private static Evaluation Without(FederatedTask task, float[][] updates, int left)
    {
        int[] kept = [.. Enumerable.Range(0, updates.Length).Where(centre => centre != left)];
        double total = kept.Sum(centre => (double)task.ExamplesOf(new ClientId(centre)));
        float[] model = task.InitialModel.Values.ToArray();
        for (int i = 0; i < model.Length; i++)
        {
            model[i] = (float)(model[i] + kept.Sum(centre => task.ExamplesOf(new ClientId(centre)) / total * updates[centre][i]));
        }

        return task.Evaluator!.Evaluate(model);
    }
}
