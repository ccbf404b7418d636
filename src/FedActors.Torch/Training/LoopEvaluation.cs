using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Evaluates a network with a user's loop.</summary>
internal sealed class LoopEvaluation(Network network, IExamples examples, string site) : LoopTask(network, examples)
{
    private const int RowsInBatch = 256;
    private const double Rounding = 1e-4;

    public override string Site => site;

    public override int Round => 0;

    public override double LearningRate => 0;

    public override int BatchSize => RowsInBatch;

    public override int Seed => 0;

    public override IEnumerable<Dictionary<string, Tensor>> Batches() =>
        Batches(LoadBatches(Enumerable.Range(0, Examples.Count).Chunk(BatchSize).Select(rows => new ReadOnlyMemory<int>(rows))));

    public override IEnumerable<TBatch> Batches<TBatch>(IEnumerable<TBatch> loader) => Provide(loader, () => true);

    public override void Backward(Tensor loss) =>
        throw new ShareableException("Evaluate calls task.Backward. Report the loss with task.Report(\"loss\", loss)");

    /// <summary>Returns the loop's metrics, and the built-in scores that it has not replaced.</summary>
    /// <param name="scored">The network for the built-in scores; null if only the user's code can run it.</param>
    public (TrainerMessage.Evaluated Result, float[] Answers) Run(TorchTrainer trainer, Network? scored, bool wantsAnswers)
    {
        using IDisposable untracked = no_grad();
        using var scope = NewDisposeScope();
        Module.eval();
        trainer.EvaluateModule(Module, this);
        (TrainerMessage.Evaluated? builtIn, float[] answers) = scored is null ? (null, []) : Score(scored, wantsAnswers);
        double? own = FindMean("loss");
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

    private (TrainerMessage.Evaluated? Result, float[] Answers) Score(Network scored, bool wantsAnswers)
    {
        if (Examples is SentExamples)
        {
            return Measurement.Of(scored, Examples, wantsAnswers);
        }

        // A loop may pad or scale a data set's items before its network sees them. An equal loss shows that it does not.
        try
        {
            (TrainerMessage.Evaluated result, float[] answers) = Measurement.Of(scored, Examples, wantsAnswers);
            bool agrees = FindMean("loss") is not { } own || Math.Abs(own - (result.Loss ?? double.NaN)) < Rounding * (1 + own);
            return agrees ? (result, answers) : (null, []);
        }
        catch (Exception error) when (error is ExternalException or ShareableException or ArgumentException)
        {
            return (null, []);
        }
    }
}
