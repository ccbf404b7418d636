namespace FedActors.Core.Edges;

/// <summary>
/// Trains a model on one site's data. Implementations must be pure functions of the task, the model and the data.
/// </summary>
public interface ITrainer
{
    /// <summary>The site's number of training examples, which is its update's weight in FedAvg.</summary>
    long Examples { get; }

    /// <summary>
    /// Returns the highest learning rate that is stable for the site's data. A task's learning rate is capped at this value.
    /// </summary>
    /// <param name="local">The task's training settings.</param>
    double LearningRateMax(LocalTraining local) => double.PositiveInfinity;

    /// <summary>Trains from <paramref name="model"/> and writes the resulting update.</summary>
    /// <param name="task">
    /// The task: epochs, batch size, learning rate, the random seeds for the batch order, and any additional objective.
    /// </param>
    /// <param name="model">The model to start from, float32[d].</param>
    /// <param name="update">
    /// float32[d], which receives the trained model minus the starting model, or the mean gradient if the task requests
    /// gradients. Its content is undefined if training fails.
    /// </param>
    /// <param name="cancellation">Stops training early with an <see cref="OperationCanceledException"/>.</param>
    TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation);
}

/// <summary>
/// A trainer that implements <see cref="LocalTraining.ExamplePrivacy"/>: it samples each batch at
/// <see cref="LocalTraining.SamplingRateOn"/>, clips each example's gradient and adds noise, for at most
/// <see cref="LocalTraining.StepsOn"/> steps. If a custom trainer does not implement this interface, the node refuses tasks
/// with example-level privacy, because the privacy accounting would be wrong.
/// </summary>
public interface IPrivateTrainer : ITrainer;
