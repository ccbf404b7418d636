namespace FedActors.Learning.Processes;

/// <summary>
/// The model and training logic of a trainer process written in .NET. <see cref="TrainerLoop"/> implements the protocol and
/// calls this interface from a single thread. If a method throws, the exception's message is reported as the reason for the
/// failure.
/// </summary>
public interface ITrainerProgram
{
    /// <summary>Creates the model.</summary>
    /// <param name="start">The random seed and the shape of the examples.</param>
    /// <returns>The model's tensors and initial weights.</returns>
    (TrainerMessage.Ready Ready, float[] First) Start(TrainerMessage.Start start);

    /// <summary>Stores a set of examples. Later tasks refer to the set by its number.</summary>
    /// <param name="about">The number that identifies the example set, and the set's dimensions.</param>
    /// <param name="features">The features, float32[rows x features].</param>
    /// <param name="answers">One class per row, or the target values.</param>
    void Take(TrainerMessage.Examples about, float[] features, float[] answers);

    /// <summary>
    /// Restricts training to a subset of the tensors, so that later vectors contain only that subset. The default
    /// implementation throws.
    /// </summary>
    /// <param name="trained">The names of the trained tensors, in vector order.</param>
    /// <param name="first">The complete model. The other tensors keep these values.</param>
    /// <returns>The reason why example-level privacy is not supported for these tensors; null if it is supported.</returns>
    string? TrainOnly(IReadOnlyList<string> trained, float[] first) => throw new NotSupportedException(
        "this trainer can train only whole models. Remove training.parameters");

    /// <summary>Trains the model for one task.</summary>
    /// <param name="task">The training settings.</param>
    /// <param name="model">The model to start from, float32[d].</param>
    /// <param name="anchor">The anchor of the proximal term, float32[d].</param>
    /// <param name="correction">A vector to add to every gradient, float32[d]; null for none.</param>
    /// <param name="result">Receives the trained model or the mean gradient, float32[d].</param>
    /// <param name="turn">The task handle. Call it after every step to report progress and check whether to continue.</param>
    TrainerMessage.Trained Train(TrainerMessage.Train task, float[] model, float[] anchor, float[]? correction, Span<float> result, TrainerTurn turn);

    /// <summary>Evaluates a model.</summary>
    /// <param name="asked">Which examples to evaluate on.</param>
    /// <param name="model">The model to evaluate, float32[d].</param>
    /// <returns>The metrics, and the predictions for all examples if they were requested.</returns>
    (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(TrainerMessage.Evaluate asked, float[] model);
}

/// <summary>A trainer's handle to the current task, used to report progress and to check whether to continue.</summary>
/// <param name="pipe">The pipe on which progress is reported.</param>
/// <param name="stepsMax">The maximum number of steps; 0 sets no limit.</param>
/// <param name="time">The clock.</param>
public sealed class TrainerTurn(TrainerPipe pipe, int stepsMax, TimeProvider time)
{
    private static readonly TimeSpan TellAfter = TimeSpan.FromSeconds(1);

    private long _told = time.GetTimestamp();
    private volatile TrainerMessage.Stop? _stop;

    /// <summary>The number of steps taken.</summary>
    public int Steps { get; private set; }

    /// <inheritdoc cref="TrainerState.Before"/>
    internal float[]? StateBefore { get; init; }

    /// <inheritdoc cref="TrainerState.After"/>
    internal float[]? StateAfter { get; set; }

    /// <summary>Is called after each step, before the next batch is read.</summary>
    internal Action? Stepped { get; set; }

    /// <summary>Records a completed step.</summary>
    /// <returns>Whether to take another step.</returns>
    /// <exception cref="OperationCanceledException">The task was cancelled.</exception>
    public bool GoesOn()
    {
        Steps++;
        Stepped?.Invoke();
        if (time.GetElapsedTime(_told) > TellAfter)
        {
            _told = time.GetTimestamp();
            pipe.Write(FrameKind.Progress, JsonSerializer.SerializeToUtf8Bytes(new TrainerMessage.Progress(Steps), TrainerJson.Default.Progress));
        }

        TrainerMessage.Stop? stop = _stop;
        return stop is { Keep: false } ? throw new OperationCanceledException("the task was cancelled") : stop is null && (stepsMax == 0 || Steps < stepsMax);
    }

    internal void Stop(TrainerMessage.Stop stop) => _stop = stop;
}

/// <summary>A trainer failure whose message contains no data and may therefore leave the site.</summary>
/// <param name="message">The reason for the failure, as a sentence without a final full stop.</param>
public sealed class ShareableException(string message) : Exception(message);
