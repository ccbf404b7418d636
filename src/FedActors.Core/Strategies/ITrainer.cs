namespace FedActors.Core.Edges;

/// <summary>Trains a model on the data of one centre. Implementations are pure functions of task, model and data.</summary>
public interface ITrainer
{
    /// <summary>How many examples this centre trains on; the weight of its update in FedAvg.</summary>
    long Examples { get; }

    /// <summary>The longest step that these data stand; a task that asks for a longer one is done with this.</summary>
    /// <param name="local">What the task asks for.</param>
    double LearningRateMax(LocalTraining local) => double.PositiveInfinity;

    /// <summary>Trains from <paramref name="model"/> and writes what changed.</summary>
    /// <param name="task">What to do: epochs, batch size, learning rate, the seeds of the batch order, and what is minimised beside the loss.</param>
    /// <param name="model">The model to start from, float32[d].</param>
    /// <param name="update">
    /// float32[d], receives the trained model minus that one, or the mean gradient at it when the task asks for gradients.
    /// Its contents are undefined when training fails.
    /// </param>
    /// <param name="cancellation">Stops training early with an <see cref="OperationCanceledException"/>.</param>
    TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation);
}

/// <summary>
/// A trainer that does what <see cref="LocalTraining.ExamplePrivacy"/> asks: it draws each batch at <see cref="LocalTraining.SamplingRateOn"/>, clips each example's gradient and adds
/// the noise, for at most <see cref="LocalTraining.StepsOn"/> steps. A node refuses such tasks for any other trainer of a program's own, because its account would be false.
/// </summary>
public interface IPrivateTrainer : ITrainer;
