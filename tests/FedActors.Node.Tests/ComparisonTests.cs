using System.Collections.Concurrent;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Results;
using FedActors.Analyses.Scores;
using FedActors.Analyses.Validation;
using FedActors.Core.Edges;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>A site's comparison of the federated model with its own. <c>test_own_models.py</c> checks the own models.</summary>
public sealed class ComparisonTests
{
    [Theory]
    [InlineData(12, 1)]
    [InlineData(100, 1)]
    [InlineData(30, 5)]
    public void Equally_good_models_get_a_verdict_about_once_in_twenty_comparisons(int people, int rowsEach)
    {
        var random = new Random(people);
        int[] groups = [.. Enumerable.Range(0, people * rowsEach).Select(row => row / rowsEach)];
        double[] Draw() =>
            [.. Enumerable.Range(0, people).SelectMany(_ => Enumerable.Repeat(random.NextDouble(), rowsEach))];

        int verdicts = Enumerable.Range(0, 1000).Select(_ => Draw()).Count(outcomes => !TestComparison.Of(
                TrainedFolds.TargetOf(0), outcomes, outcomes, groups,
                _ => (new Predicted(Draw(), outcomes), new Predicted(Draw(), outcomes)))
            .Method!.StartsWith("Neither", StringComparison.Ordinal));

        Assert.InRange(verdicts, 25, 75);
    }

    [Theory]
    [InlineData(30, 2)]
    [InlineData(60, 2)]
    [InlineData(150, 2)]
    [InlineData(60, 3)]
    public void A_model_that_underrates_a_rare_outcome_seldom_wins_for_lack_of_cases(int rows, int classes)
    {
        var random = new Random(rows);
        PredictionTarget target = TrainedFolds.TargetOf(classes);
        bool IsWrong()
        {
            double[] risks = [.. Enumerable.Range(0, rows).Select(_ => 0.04 * random.NextDouble())];
            double[] outcomes = Array.ConvertAll(risks, risk => random.NextDouble() < risk ? 1.0 : 0);
            double[] List(double risk) => classes == 2 ? [risk] : [1 - risk, risk, 0];
            HeldOut Predict(double factor) =>
                HeldOut.Of(target, [new Predicted([.. risks.SelectMany(risk => List(factor * risk))], outcomes)]);
            return OwnModelComparison.Pair(Predict(1), Predict(0.3), [.. Enumerable.Range(0, rows)])[^1].Sign < 0;
        }

        Assert.InRange(Enumerable.Range(0, 400).Count(_ => IsWrong()), 0, 20);
    }

    [Theory]
    [InlineData("01", "010101010", "too few test rows (9 of the 10 needed)")]
    [InlineData("01", "000000000001", "too few test rows (two classes need 2 each)")]
    [InlineData("00", "010101010101", "all have one class")]
    public void A_site_that_cannot_compare_is_told_why_and_trains_nothing(string trained, string tested, string reason)
    {
        AnalysisResult result = TestComparison.Of(
            TrainedFolds.TargetOf(2), [.. trained.Select(char.GetNumericValue)], [.. tested.Select(char.GetNumericValue)],
            [.. Enumerable.Range(0, tested.Length)], _ => throw new OperationCanceledException());

        Assert.Contains(reason, result.Method, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1000, true)]
    [InlineData(500_000, false)]
    public void An_own_model_says_if_the_bound_on_work_has_ended_its_training(int examplesMax, bool isCutShort)
    {
        var random = new Random(1);
        float[] features = [.. Enumerable.Range(0, 200).Select(_ => random.NextSingle())];
        var rows = ExampleSet.Classification(features, 1, [.. features.Select(x => random.NextSingle() < x ? 1 : 0)], 2);
        var spec = ModelSpec.Mlp([1, 16, 2], Activation.Relu, Loss.CrossEntropy);
        LocalNetwork network = LocalNetwork.Of(spec, spec.Initialise(1).Values.ToArray()) with { ExamplesMax = examplesMax };
        List<string> warnings = [];

        new NetworkAlone(network, 1, null, CancellationToken.None).Train(rows, [.. Enumerable.Range(0, 200)], warnings);

        Assert.Equal(isCutShort, warnings.Contains(OwnModelComparison.CutShort));
    }

    [Theory]
    [InlineData(false, new[] { 280, 350 })]
    [InlineData(true, new[] { 300 })]
    public void An_own_model_is_trained_again_on_all_rows_or_holds_out_as_few_as_a_run(bool skipsRepeat, int[] rowsOfFits)
    {
        var random = new Random(1);
        float[] features = [.. Enumerable.Range(0, 350).Select(_ => random.NextSingle())];
        var rows = ExampleSet.Classification(features, 1, [.. features.Select(x => random.NextSingle() < x ? 1 : 0)], 2);
        var spec = ModelSpec.Mlp([1, 16, 2], Activation.Relu, Loss.CrossEntropy);
        LocalNetwork network = LocalNetwork.Of(spec, spec.Initialise(1).Values.ToArray());
        List<int> fits = [];
        ITrainer Count(ExampleSet fitted)
        {
            fits.Add(fitted.Count);
            return network.TrainerOn(fitted);
        }

        new NetworkAlone(network with { TrainerOn = Count }, 1, null, CancellationToken.None) { SkipsRepeat = skipsRepeat }
            .Train(rows, [.. Enumerable.Range(0, 350)], []);

        Assert.Equal(rowsOfFits, fits);
    }

    [Fact]
    public async Task Neither_a_later_run_nor_the_nodes_stop_waits_for_a_comparison()
    {
        var kept = new ConcurrentDictionary<string, AnalysisResult>();
        var started = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var release = new ManualResetEventSlim();
        var background = new BackgroundWork(NullLogger.Instance, TimeProvider.System);
        var queue = new ComparisonQueue((run, result) => kept[run] = result, background);
        foreach (string run in (string[])["a", "b", "c", "d", "e"])
        {
            queue.Add(run, (_, cancellation) =>
            {
                started.SetResult(cancellation);
                release.Wait(CancellationToken.None);
                return new AnalysisResult("late");
            });
        }

        CancellationToken training = await started.Task;
        Assert.Equal(TestComparison.PendingKind, kept["d"].Kind);
        Assert.Contains("busy", kept["e"].Method, StringComparison.Ordinal);

        await background.CancelAsync();
        release.Set();
        await queue.Idle;

        Assert.True(training.IsCancellationRequested);
        Assert.All("abcd", run => Assert.Contains("the node stopped", kept[$"{run}"].Method, StringComparison.Ordinal));
    }
}
