namespace FedActors.Computations.Statistics;

/// <summary>Adds up columns in the place of training: to the aggregator, the rounds that agree on a schema are rounds like others.</summary>
internal sealed class SumsTrainer(ColumnLayout layout, ColumnSums sums) : ITrainer
{
    /// <summary>The kind of trainer that nodes name which can do this.</summary>
    public const string Kind = "columns";

    public long Examples => sums.Rows;

    /// <summary>Told each part in readable form, before it is handed on.</summary>
    public Action<System.Text.Json.Nodes.JsonObject>? Filled { get; init; }

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (model.Length != layout.Length || task.Round.Value > ColumnLayout.Rounds)
        {
            return new TrainingOutcome.Failed($"Round {task.Round} of a vector of {model.Length} sums cannot be filled here: the columns that were agreed give {layout.Length}.");
        }

        sums.Fill(task.Round.Value, model, update);
        Filled?.Invoke(SumsReading.Of(layout, task.Round.Value, model, update));

        // The server takes a step against what it is sent.
        System.Numerics.Tensors.TensorPrimitives.Negate(update, update);
        return new TrainingOutcome.Trained(Math.Max(1, Examples), Steps: 0, TrainLoss: null, GlobalModel: null);
    }
}
