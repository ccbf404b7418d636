using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Evaluates a network with a user's loop.</summary>
internal sealed class LoopEvaluation(Network network, IExamples examples, string site) : LoopTask(network, examples)
{
    private const double Rounding = 1e-4;

    // The first batch of Batches(), and the loss that the loop has reported for it.
    private (int[] Rows, double Loss)? _first;

    /// <inheritdoc cref="TrainerMessage.Evaluate.WantsOnlyLoss"/>
    public bool WantsOnlyLoss { get; init; }

    public override string Site => site;

    public override int Round => 0;

    public override int RoundsMax => 0;

    public override int Steps => (Examples.Count + BatchSize - 1) / BatchSize;

    public override SiteState State => throw new ShareableException("Evaluate reads task.State, but an evaluation scores the "
        + "shared model alone. Use task.State only in Train");

    public override double LearningRate => 0;

    public override int BatchSize => Network.ChunkRows;

    public override int Seed => 0;

    public override IEnumerable<Dictionary<string, Tensor>> Batches()
    {
        int[][] batches = [.. Enumerable.Range(0, Examples.Count).Chunk(BatchSize)];
        bool isFirst = FindMean("loss") is null;
        return Provide(batches, rows => LoadBatch(rows), () =>
        {
            if (isFirst && FindMean("loss") is { } loss)
            {
                _first = (batches[0], loss);
            }

            isFirst = false;
            return true;
        });
    }

    public override IEnumerable<TBatch> Batches<TBatch>(IEnumerable<TBatch> loader) => Provide(loader, Move, () => true);

    public override int CountSteps(long batchesInEpoch) => checked((int)batchesInEpoch);

    public override void Backward(Tensor loss) =>
        throw new ShareableException("Evaluate calls task.Backward. Report the loss with task.Report(\"loss\", loss)");

    /// <summary>Lets the loop evaluate the examples.</summary>
    public void Pass(TorchTrainer trainer)
    {
        using IDisposable untracked = no_grad();
        using var scope = NewDisposeScope();
        Module.eval();
        trainer.EvaluateModule(Module, this);
    }

    /// <summary>Returns the loop's metrics, and the built-in scores that it has not replaced.</summary>
    /// <param name="scored">The network for the built-in scores; null if only the user's code can run it.</param>
    public (TrainerMessage.Evaluated Result, float[] Answers) Run(TorchTrainer trainer, Network? scored, bool wantsAnswers)
    {
        using IDisposable untracked = no_grad();
        using var scope = NewDisposeScope();
        Pass(trainer);
        double? own = FindMean("loss");
        (TrainerMessage.Evaluated? builtIn, float[] answers) =
            scored is null || (own is not null && WantsOnlyLoss) ? (null, []) : Score(scored, own, wantsAnswers);
        if (own is null && builtIn is null)
        {
            throw new ShareableException(
                $"{trainer.GetType().Name}.Evaluate reports no loss. Call task.Report(\"loss\", loss) for each batch");
        }

        return (new TrainerMessage.Evaluated
        {
            Examples = Examples.Count,
            Loss = (own ?? builtIn!.Loss) is { } loss && double.IsFinite(loss) ? loss : null,
            Accuracy = FindMean("accuracy") is >= 0 and <= 1 and var share ? share : builtIn?.Accuracy,
            Classes = builtIn?.Classes ?? 0,
            IsCustom = own is not null || builtIn!.IsCustom,
            Metrics = [.. ValidMetrics, .. builtIn?.Metrics?.Where(metric => FindMean(metric.Name) is null) ?? []],
            Problem = MetricProblem,
        }, answers);
    }

    private static bool Agrees(double own, TrainerMessage.Evaluated builtIn) =>
        Math.Abs(own - (builtIn.Loss ?? double.NaN)) < Rounding * (1 + own);

    /// <summary>Makes a second pass over the examples, unless the first batch shows that its result would be useless.</summary>
    private (TrainerMessage.Evaluated? Result, float[] Answers) Score(Network scored, double? own, bool wantsAnswers)
    {
        if (Examples is SentExamples)
        {
            return Measurement.Of(scored, Examples, wantsAnswers);
        }

        // A loop may pad or scale a data set's items before its network sees them. An equal loss shows that it does not.
        try
        {
            if (own is not null && (!Measurement.GivesScores(scored, Examples, wantsAnswers) || DiffersOnFirstBatch(scored)))
            {
                return (null, []);
            }

            (TrainerMessage.Evaluated result, float[] answers) = Measurement.Of(scored, Examples, wantsAnswers);
            return own is not { } loss || Agrees(loss, result) ? (result, answers) : (null, []);
        }
        catch (Exception error) when (error is ExternalException or ShareableException or ArgumentException)
        {
            return (null, []);
        }
    }

    private bool DiffersOnFirstBatch(Network scored) => _first is var (rows, loss) && rows.Length < Examples.Count
        && !Agrees(loss, Measurement.Of(scored, new SelectedExamples(Examples, rows), wantsAnswers: false).Result);
}
