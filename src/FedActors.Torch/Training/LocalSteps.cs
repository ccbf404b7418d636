using System.Numerics.Tensors;
using TorchSharp;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace FedActors.Torch.Training;

/// <summary>
/// Runs one training task. libtorch computes the gradients, and the FedActors optimiser updates the weights in place, so that
/// the training settings have the same meaning for every model.
/// </summary>
internal sealed unsafe class LocalSteps : IDisposable
{
    private readonly Network _network;
    private readonly NetworkTensors _tensors;
    private readonly Examples _examples;
    private readonly TrainerMessage.Train _task;
    private readonly float[]? _constant;
    private readonly Scratch _scratch;
    private readonly OptimiserState _optimiser;
    private readonly int[] _order;
    private readonly int _batch;

    public LocalSteps(Network network, NetworkTensors tensors, Examples examples, TrainerMessage.Train task, float[] anchor, float[]? correction)
    {
        (_network, _tensors, _examples, _task) = (network, tensors, examples, task);
        _constant = ConstantOf(task, anchor, correction);
        _order = [.. Enumerable.Range(0, examples.About.Rows)];

        // A task that only computes a gradient uses all examples, unless it requests the gradient of a single step.
        _batch = task.BatchSize == 0 || (task.GradientOnly && task.StepsMax != 1) ? _order.Length : Math.Min(task.BatchSize, _order.Length);
        LocalTraining local = task.Local;
        _scratch = new Scratch(OptimiserState.ScratchLength(local, tensors.Length));
        _optimiser = new OptimiserState(local, _scratch, tensors.Length);
    }

    public void Dispose()
    {
        ForgetGradients();
        _scratch.Dispose();
    }

    /// <summary>Runs the task, and writes the trained model or the mean gradient to the result.</summary>
    public TrainerMessage.Trained Run(Span<float> result, TrainerTurn turn)
    {
        var random = new SeededRandom(_task.Seed, 0, 0, RandomPurpose.BatchOrder);
        double loss = 0;
        long seen = 0;
        bool goesOn = true;
        for (int epoch = 0; epoch < (_task.GradientOnly ? 1 : _task.Epochs) && goesOn; epoch++)
        {
            if (_batch < _order.Length)
            {
                random.Shuffle(_order.AsSpan());
            }

            for (int start = 0; start < _order.Length && goesOn; start += _batch)
            {
                int rows = Math.Min(_batch, _order.Length - start);
                double sum = AddGradients(_order.AsSpan(start, rows));
                (loss, seen) = (loss + sum, seen + rows);
                if (!double.IsFinite(sum))
                {
                    throw new ShareableException($"the loss is {sum} in step {turn.Steps + 1}. Lower the learning rate "
                        + $"(currently {_task.LearningRate}) or check that the features are finite");
                }

                if (_task.GradientOnly)
                {
                    TakeGradients(result);
                    return new TrainerMessage.Trained(_order.Length, 0, loss / seen);
                }

                Step();
                goesOn = turn.GoesOn();
            }
        }

        _tensors.Save(result);
        return new TrainerMessage.Trained(_order.Length, turn.Steps, loss / seen);
    }

    /// <summary>Returns the constant part of the strategy's gradient term: correction - mu * anchor.</summary>
    private static float[]? ConstantOf(TrainerMessage.Train task, float[] anchor, float[]? correction)
    {
        if (task.Proximal == 0)
        {
            return correction;
        }

        float[] constant = correction ?? new float[anchor.Length];
        TensorPrimitives.MultiplyAdd(anchor, (float)-task.Proximal, constant, constant);
        return constant;
    }

    /// <summary>
    /// Adds the mean gradient over the given examples to each parameter's gradient, and returns the sum of the examples'
    /// losses.
    /// </summary>
    private double AddGradients(ReadOnlySpan<int> rows)
    {
        double sum = 0;
        for (int start = 0; start < rows.Length; start += Examples.PartRows)
        {
            using DisposeScope scope = NewDisposeScope();
            (Tensor features, Tensor answers) = _examples.Load(rows[start..Math.Min(rows.Length, start + Examples.PartRows)]);
            Tensor losses = _examples.LossesOf(_examples.Ask(_network, features), answers);
            (Examples.Weighted(losses, answers, _task.ClassWeights).sum() / rows.Length).backward();
            foreach (float loss in NetworkTensors.ValuesOf(losses))
            {
                sum += loss;
            }
        }

        return sum;
    }

    private void Step()
    {
        using DisposeScope scope = NewDisposeScope();
        _optimiser.Begin();
        foreach ((Tensor tensor, int start) in _tensors.Trained)
        {
            // A layer that did not take part in the forward pass has no gradient.
            if (tensor.grad?.contiguous() is not { } gradient)
            {
                continue;
            }

            Span<float> weights = NetworkTensors.ValuesOf(tensor), values = NetworkTensors.ValuesOf(gradient);
            if (_task.Proximal != 0)
            {
                TensorPrimitives.MultiplyAdd(weights, (float)_task.Proximal, values, values);
            }

            if (_constant is not null)
            {
                TensorPrimitives.Add(values, _constant.AsSpan(start, values.Length), values);
            }

            // Both spans are in libtorch's native memory, so they need no pinning. The weight pointer is shifted back, because
            // the optimiser's offsets are relative to the start of the whole model vector.
            _optimiser.Step((float*)Unsafe.AsPointer(ref weights[0]) - start, (float*)Unsafe.AsPointer(ref values[0]), start, values.Length);
        }

        ForgetGradients();
    }

    private void TakeGradients(Span<float> result)
    {
        using DisposeScope scope = NewDisposeScope();
        result.Clear();
        _tensors.Save(result, buffersOnly: true);
        foreach ((Tensor tensor, int start) in _tensors.Trained)
        {
            if (tensor.grad?.contiguous() is { } gradient)
            {
                NetworkTensors.ValuesOf(gradient).CopyTo(result[start..]);
            }
        }
    }

    /// <summary>
    /// Discards the gradients, so that the next backward pass assigns them instead of adding to zeroed tensors.
    /// </summary>
    private void ForgetGradients()
    {
        foreach ((Tensor tensor, _) in _tensors.Trained)
        {
            tensor.grad = null;
        }
    }
}
