using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Runs one training task in tensor operations, on the network's device. Call it inside a dispose scope.</summary>
internal sealed class LocalSteps(Network network, NetworkTensors tensors, IExamples examples, TrainerMessage.Train task)
    : IDisposable
{
    private readonly TensorOptimiser _optimiser = new(task, tensors.Trained.Count);
    private readonly optim.Optimizer? _custom = (network.Module as ICustomOptimizer)
        ?.CreateOptimizer([.. tensors.Trained.Select(trained => trained.Tensor)], task.LearningRate);

    /// <summary>Null if the strategy adds nothing to the gradients.</summary>
    public GradientTerms? Terms { get; init; }

    /// <summary>Null if the task distils no classes.</summary>
    public TeacherTargets? Teacher { get; init; }

    /// <summary>Null unless the task's changes are reweighted.</summary>
    public GradientRecord? Gradients { get; init; }

    /// <summary>Smaller batches are skipped.</summary>
    public int RowsMin { get; init; } = 1;

    /// <summary>A task that only computes a gradient uses all examples, unless it requests the gradient of one step.</summary>
    public static int BatchOf(TrainerMessage.Train task, int rows) =>
        task.BatchSize == 0 || (task.GradientOnly && task.StepsMax != 1) ? rows : Math.Min(task.BatchSize, rows);

    /// <summary>Returns how many examples of a batch pass through the network at once.</summary>
    public static int PartOf(TrainerMessage.Train task, int batch) => Math.Min(batch, task.BatchMax ?? batch);

    public void Dispose()
    {
        tensors.ForgetGradients();
        _optimiser.Dispose();
        _custom?.Dispose();
    }

    /// <summary>Runs the task, and writes the trained model or the mean gradient to the result.</summary>
    public TrainerMessage.Trained Run(Span<float> result, TrainerTurn turn)
    {
        double loss = 0;
        long seen = 0;
        foreach (ReadOnlyMemory<int> rows in DrawBatches(task, examples.Count, RowsMin).Take(task.BatchesMax ?? int.MaxValue))
        {
            (loss, seen) = (loss + AddGradients(rows.Span), seen + rows.Length);
            if (!double.IsFinite(loss))
            {
                throw new ShareableException($"the loss is {loss} in step {turn.Steps + 1}. Lower the learning rate "
                    + $"(currently {task.LearningRate}) or check that the features are finite");
            }

            if (task.GradientOnly)
            {
                tensors.SaveGradients(result);
                return new TrainerMessage.Trained(examples.Count, 0, loss / seen);
            }

            Gradients?.AddGradients();
            Step();
            NativeHeap.TrimIfGrown();
            if (!turn.GoesOn())
            {
                break;
            }
        }

        tensors.Save(result);
        return new TrainerMessage.Trained(examples.Count, turn.Steps, loss / seen);
    }

    /// <param name="loop">The number of earlier loops over batches in this task. Each has another order.</param>
    public static IEnumerable<ReadOnlyMemory<int>> DrawBatches(TrainerMessage.Train task, int rows, int rowsMin, int loop = 0)
    {
        var random = new SeededRandom(task.Seed, loop, 0, RandomPurpose.BatchOrder);
        int[] order = [.. Enumerable.Range(0, rows)];
        int batch = BatchOf(task, order.Length);
        for (int epoch = 0; epoch < task.Epochs; epoch++)
        {
            if (PartOf(task, batch) < order.Length)
            {
                random.Shuffle(order.AsSpan());
            }

            for (int start = 0; start + rowsMin <= order.Length; start += batch)
            {
                yield return order.AsMemory(start, Math.Min(batch, order.Length - start));
            }
        }
    }

    /// <summary>Computes the mean gradient of a batch, and returns the sum of the examples' losses.</summary>
    private double AddGradients(ReadOnlySpan<int> rows)
    {
        // A user's network gets the whole batch if that fits, because layers such as batch normalisation combine its examples.
        int chunk = PartOf(task, network.IsBuiltIn ? network.ChunkRows : rows.Length);
        double sum = 0;
        for (int start = 0; start + RowsMin <= rows.Length; start += chunk)
        {
            using DisposeScope scope = NewDisposeScope();
            DeviceMemory.BeginBatch();
            (Tensor objective, double loss) = Forward(rows[start..Math.Min(rows.Length, start + chunk)], rows.Length);
            objective.backward();
            sum += loss;
        }

        return sum;
    }

    /// <summary>Releases the intermediate results on return, so that only those that the backward pass needs remain.</summary>
    private (Tensor Objective, double Loss) Forward(ReadOnlySpan<int> rows, int batch)
    {
        using DisposeScope scope = NewDisposeScope();
        (Tensor inputs, Tensor targets) = examples.Load(rows);
        Tensor output = network.Run(inputs), target = targets.to(network.Device);
        if (network.Module is ICustomLoss custom)
        {
            Tensor mean = Losses.MeanOf(custom, output, target);
            return ((mean * ((double)rows.Length / batch)).MoveToOuterDisposeScope(), mean.ToDouble() * rows.Length);
        }

        Tensor losses = Losses.Of(output, target);
        losses = Teacher?.Soften(losses, output, rows) ?? losses;
        Tensor objective = Losses.Weighted(losses, target, task.ClassWeights).sum() / batch;
        return (objective.MoveToOuterDisposeScope(), losses.sum().ToDouble());
    }

    private void Step()
    {
        using IDisposable untracked = no_grad();
        foreach ((int index, (Tensor weights, int start)) in tensors.Trained.Index())
        {
            using DisposeScope scope = NewDisposeScope();
            if (NetworkTensors.GradientOf(weights) is not { } gradient)
            {
                continue;
            }

            Terms?.AddTo(gradient, weights, start);
            if (_custom is null)
            {
                _optimiser.Step(index, weights, gradient);
            }
            else
            {
                weights.grad = gradient;
            }
        }

        _custom?.step();
        tensors.ForgetGradients();
    }
}
