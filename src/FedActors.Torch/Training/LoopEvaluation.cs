using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Evaluates a network with a user's loop.</summary>
internal sealed class LoopEvaluation(Network network, IExamples examples, string site) : LoopTask(network, examples)
{
    private const int RowsInBatch = 256;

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

    public TrainerMessage.Evaluated Run(TorchTrainer trainer)
    {
        using IDisposable untracked = no_grad();
        using var scope = NewDisposeScope();
        Module.eval();
        trainer.EvaluateModule(Module, this);
        double loss = FindMean("loss") ?? throw new ShareableException(
            $"{trainer.GetType().Name}.Evaluate reports no loss. Call task.Report(\"loss\", loss) for each batch");
        return new TrainerMessage.Evaluated
        {
            Examples = Examples.Count,
            Loss = double.IsFinite(loss) ? loss : null,
            Accuracy = FindMean("accuracy") is >= 0 and <= 1 and var share ? share : null,
            IsCustom = true,
            Metrics = ValidMetrics,
            Problem = MetricProblem,
        };
    }
}
