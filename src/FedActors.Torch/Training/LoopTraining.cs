using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Runs one training task with a user's loop. Call it inside a dispose scope.</summary>
internal sealed class LoopTraining(
    Network network, NetworkTensors tensors, IExamples examples, TrainerMessage.Train task, TrainerTurn turn)
    : LoopTask(network, examples)
{
    private const string Loss = "loss";

    private bool _hasReadRate, _hasCalledBackward, _hasOwnLoader, _isOver;
    private int _loops, _lateBatches;
    private SiteState? _state;

    /// <summary>Null if the strategy adds nothing to the gradients.</summary>
    public GradientTerms? Terms { get; init; }

    /// <summary>Null unless the task's changes are reweighted.</summary>
    public GradientRecord? Gradients { get; init; }

    /// <summary>Receives a warning that need not stop the task.</summary>
    public required Action<string> Warn { get; init; }

    public override string Site => task.Site!;

    public override int Round => task.Round;

    public override int RoundsMax => task.Rounds
        ?? throw new ShareableException("the seed node does not report task.RoundsMax. Upgrade it, or use model.settings");

    public override int Steps => CountSteps((Examples.Count - RowsMin + BatchOfRun) / BatchOfRun);

    public override SiteState State => _state ??= new SiteState(turn.StateBefore, Device);

    public override int BatchSize => LocalSteps.PartOf(task, BatchOfRun);

    public override int Seed => (int)(task.Seed & int.MaxValue);

    public override double LearningRate
    {
        get
        {
            _hasReadRate = true;
            return task.LearningRate;
        }
    }

    private int BatchOfRun => LocalSteps.BatchOf(task, Examples.Count);

    /// <summary>A last batch of one row is skipped if there are others, because batch normalisation cannot train on it.</summary>
    private int RowsMin => tensors.Buffers.Any() ? Math.Min(2, BatchOfRun) : 1;

    /// <summary>More steps on smaller batches would give a small node more weight, so each batch is cut instead.</summary>
    public override IEnumerable<Dictionary<string, Tensor>> Batches() => Loop(
        number => LocalSteps.DrawBatches(task, Examples.Count, RowsMin, number),
        rows => LoadBatch(rows[..Math.Min(rows.Length, BatchSize)]));

    /// <summary>A simulated time limit does not count, because a real site cannot foresee its own.</summary>
    public override int CountSteps(long batchesInEpoch)
    {
        int stepsMax = task is { StepsMax: > 0, IsCutShort: false } ? task.StepsMax : int.MaxValue;
        return (int)Math.Min(task.Epochs * batchesInEpoch, Math.Min(stepsMax, task.BatchesMax ?? int.MaxValue));
    }

    public override IEnumerable<TBatch> Batches<TBatch>(IEnumerable<TBatch> loader)
    {
        _hasOwnLoader = true;
        return Loop(_ => Enumerable.Range(0, task.Epochs).SelectMany(_ => loader), Move);
    }

    public override void Backward(Tensor loss)
    {
        if (loss.numel() != 1)
        {
            throw new ShareableException($"Backward got a tensor of shape [{InvariantText.Join(", ", loss.shape)}]; expected "
                + "the batch's mean loss as one value");
        }

        // A loop that accumulates the gradients of several batches gets the strategy's terms once for each step.
        bool beginsStep = Terms is not null && tensors.Trained.All(each => IsEmpty(each.Tensor.grad));
        loss.backward();
        if (beginsStep)
        {
            Terms!.AddToAll(tensors);
        }

        _hasCalledBackward = true;
        Gradients?.AddGradients();
        Report(Loss, loss);
    }

    /// <summary>Runs the loop, and writes the trained model to the result.</summary>
    public TrainerMessage.Trained Run(TorchTrainer trainer, ReadOnlySpan<float> received, Span<float> result)
    {
        try
        {
            trainer.TrainModule(Module, this);
        }
        finally
        {
            tensors.ForgetGradients();
        }

        RequireUsed(trainer.GetType().Name);
        tensors.Save(result);
        if (!HasChanged(received, result))
        {
            Warn($"{trainer.GetType().Name}.Train has changed no weight. Check that it calls its optimiser's step()");
        }

        if (tensors.FindMovedStatistic() is { } statistic)
        {
            Warn($"{statistic} is frozen, so its changes are discarded. Call train() before the loop over the batches, and not "
                + "inside it, or list the statistics in training.parameters");
        }

        bool isAdaptive = Gradients?.Reweight(received, result) ?? false;
        turn.StateAfter = _state?.Pack();
        return new TrainerMessage.Trained(Examples.Count, turn.Steps, FindMean(Loss))
        {
            Metrics = ValidMetrics.Where(metric => metric.Name != Loss).OrNull(),
            Problem = MetricProblem,
            IsAdaptive = isAdaptive,
            LateBatches = _lateBatches,
            LargestBatch = _hasOwnLoader ? LargestBatch : 0,
        };
    }

    private static bool IsEmpty(Tensor? gradient) => gradient is null || gradient.count_nonzero().ToInt64() == 0;

    private bool HasChanged(ReadOnlySpan<float> received, ReadOnlySpan<float> result)
    {
        foreach ((Tensor parameter, int start) in tensors.Trained)
        {
            int length = (int)parameter.numel();
            if (!received.Slice(start, length).SequenceEqual(result.Slice(start, length)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A straggler's later loops get one batch each, because the user's code may divide by their number.</summary>
    /// <param name="draw">Returns the batches, given the number of earlier loops in this task.</param>
    private IEnumerable<TBatch> Loop<TSource, TBatch>(Func<int, IEnumerable<TSource>> draw, Func<TSource, TBatch> load)
    {
        if (task is { ContinuesLoops: true, StepsMax: > 0, IsCutShort: false } && turn.Steps >= task.StepsMax)
        {
            yield break;
        }

        int earlier = task.ContinuesLoops ? _loops++ : 0;
        foreach (TBatch batch in Provide(draw(earlier).Take(task.BatchesMax ?? int.MaxValue), load, FinishStep))
        {
            tensors.HoldStatistics();
            yield return batch;
        }
    }

    private bool FinishStep()
    {
        if (!_hasCalledBackward)
        {
            Gradients?.AddGradients();
        }

        NativeHeap.TrimIfGrown();
        _lateBatches += _isOver ? 1 : 0;
        _isOver = !turn.GoesOn();
        return !_isOver;
    }

    private void RequireUsed(string trainer)
    {
        if (turn.Steps == 0)
        {
            throw new ShareableException($"{trainer}.Train completed no batch of task.Batches. Loop over task.Batches() or "
                + "task.Batches(loader), so that FedActors can count the steps and shorten a straggler's task");
        }

        if (FindMean(Loss) is { } loss && !double.IsFinite(loss))
        {
            throw new ShareableException($"the loss is {loss}. Lower the learning rate (currently {task.LearningRate}) or "
                + "check that the features are finite");
        }

        if (Terms is { HasBeenAdded: false })
        {
            throw new ShareableException($"the strategy {task.Strategy} changes the gradients, but {trainer}.Train does not "
                + "call task.Backward(loss). Call it instead of loss.backward()");
        }

        if (!_hasReadRate)
        {
            Warn($"{trainer}.Train does not read task.LearningRate, so training.learning-rate has no effect");
        }
    }
}
