using FedActors.Configuration.Sections;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Federation.Tasks;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Reports.Summaries;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>The parts of automatic training, each on its own.</summary>
public sealed class AutomaticPartsTests
{
    [Fact]
    public void A_split_keeps_people_whole_and_holds_out_the_threshold_or_nobody()
    {
        var random = new Random(3);
        int divided = 0;
        for (int trial = 0; trial < 300; trial++)
        {
            (int rows, int least, bool isTimed) = (random.Next(1, 400), random.Next(5, 12), trial % 3 == 0);
            int[] people = [.. Enumerable.Range(0, rows).Select(row => trial % 2 == 0 ? row : row / 3)];
            int[] labels = [.. people.Select(person => person % 41 == 7 ? 2 : person % 2)];
            var examples = ExampleSet.Classification([.. people.Select(_ => random.NextSingle())], 1, labels, 3);

            var split = ValidationSplit.Of(examples, people, isTimed, least);

            Assert.Equal(Enumerable.Range(0, rows), split.Train.Concat(split.HeldOut).Order());
            int[] held = [.. split.HeldOut.Select(row => people[row]).Distinct()];
            Assert.Empty(held.Intersect(split.Train.Select(row => people[row])));
            Assert.True(held.Length == 0 || held.Length >= least);
            Assert.True(isTimed ? split.HeldOut.All(row => row > split.Train[^1])
                : !labels.Except(split.Train.Select(row => labels[row])).Any());
            Assert.Equal(labels.Except(split.HeldOut.Select(row => labels[row])).Any(), split.Notice is not null);
            divided += Math.Sign(held.Length);
        }

        Assert.InRange(divided, 200, 290);
    }

    [Fact]
    public void The_pooled_loss_does_not_depend_on_who_delivers_in_which_round()
    {
        var random = new Random(5);
        ValidationSum[] sites = [.. Enumerable.Range(0, 6).Select(site => new ValidationSum([site], site * site, 10, 0))];
        var control = new TrainingControl(60, 10, []) { History = new([0, 1, 2, 3, 4, 5], [], 1, 1, 1, 1) };
        List<double> losses = [];
        for (int round = 0; round < 100; round++)
        {
            ValidationSum sum =
                ValidationPool.Add(control, [.. sites.Where(_ => random.NextDouble() < 0.7)], 6, out bool isComplete);
            control = control with { Pending = isComplete ? null : sum };
            losses.AddRange(isComplete ? [sum.Total / sum.Weight] : []);
        }

        Assert.Equal([55.0 / 60], losses.Distinct());
        Assert.InRange(losses.Count, 25, 70);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_diverging_task_is_repeated_at_a_lower_rate_unless_the_rate_was_stated(bool isChosen)
    {
        float[] values = [.. Enumerable.Range(0, 64).Select(row => 100f * row)];
        var spec = ModelSpec.LinearRegression(1);
        var trainer = new TrainedSites(spec, [ExampleSet.Regression(values, 1, values, 1)], [], null, null).TrainerOf(new(0));
        var task =
            new TrainingTask(1, new(1), new(0), new() { Epochs = 5, LearningRate = 0.002, Automatic = new(false, isChosen) });
        var update = new float[2];

        TrainingOutcome outcome = trainer.Train(task, new float[2], update, CancellationToken.None);

        Assert.Equal(isChosen, outcome is TrainingOutcome.Trained { Notice: not null } && Math.Abs(update[0] - 1) < 0.01);
        Assert.Equal(isChosen, outcome is not TrainingOutcome.Failed { HasDiverged: true });
    }

    [Theory]
    [InlineData(20, 0.9, "still falling")]
    [InlineData(20, 1.0, null)]
    [InlineData(20, 1.3, "lower training.learning-rate")]
    [InlineData(2, 0.5, null)]
    [InlineData(20, 0.9, null, true)]
    public void The_losses_of_a_manual_run_show_what_would_help(
        int rounds, double factor, string? expected, bool isPartial = false)
    {
        var evidence = new ModelEvidence(RunSettings.Defaults)
        {
            Last = Contracts.Records.Make(rounds, new Epoch(1), null),
            ReadRounds = (from, count) => Enumerable.Range(from, count).Select(round => new RoundMetrics(Math.Pow(factor, round))),
            PartialCause = isPartial ? RunEndReason.WaitExpired : null,
        };

        string? said = ModelSummary.AddFindings(null, Finding.FindAll(evidence))?.TrainingWarning;

        Assert.Equal(expected is null, said is null);
        Assert.Contains(expected ?? "", said ?? "");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(9)]
    public void Validation_rows_count_towards_the_weight_of_a_site_that_skips_its_last_batch(int skipped)
    {
        float[] values = [.. Enumerable.Range(0, 400).Select(row => (float)row)];
        var trainer = new AutomaticTrainer(
            ModelSpec.LinearRegression(1).Shape, ExampleSet.Regression(values, 1, values, 1), null, false,
            rows => new Skipping(rows.Count, skipped),
            rows => TrainedSites.EvaluatorOn(ModelSpec.LinearRegression(1), null, rows, threadsMax: 1)!, (_, _) => null);
        var task = new TrainingTask(1, new(1), new(0), new() { BatchSize = 10, Automatic = new(true, false) });

        var trained = (TrainingOutcome.Trained)trainer.Train(task, new float[2], new float[2], CancellationToken.None);

        Assert.Equal((400 - skipped, AutomaticTask.LossName), (trained.Examples, trained.Metrics!.Single().Name));
    }

    private sealed record Skipping(long Examples, int Skipped) : ITrainer
    {
        public TrainingOutcome Train(
            TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation) =>
            new TrainingOutcome.Trained(Examples - Skipped, 1, null, null);
    }
}
