using TorchSharp;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace FedActors.Torch.Training;

/// <summary>
/// Runs one task with example-level privacy. Sampling, clipping and noise are the same as for dense models, and libtorch
/// computes the gradients.
/// </summary>
/// <remarks>
/// M. Abadi et al., "Deep learning with differential privacy", CCS 2016, algorithm 1. Every step runs regardless of the loss,
/// because the point at which training stops must not depend on the examples.
/// </remarks>
internal sealed unsafe class PrivateTraining : IDisposable
{
    private readonly Network _network;
    private readonly NetworkTensors _tensors;
    private readonly IExamples _examples;
    private readonly TrainerMessage.Train _task;
    private readonly Tensor _gradient;
    private readonly TensorOptimiser _optimiser;
    private readonly PrivateSteps _steps;
    private readonly ClippedGradients _clipped;

    public PrivateTraining(Network network, NetworkTensors tensors, IExamples examples, TrainerMessage.Train task)
    {
        (_network, _tensors, _examples, _task) = (network, tensors, examples, task);
        LocalTraining local = task.Local;
        _gradient = empty(Scratch.Rounded(tensors.Length));
        _optimiser = new TensorOptimiser(task, tensors.Trained.Count);
        _steps = new PrivateSteps(local, examples.Count, task.Round, (int)_gradient.numel(), new GivenSecret(task.Secret!));
        _clipped = new ClippedGradients(network, tensors);
    }

    /// <summary>
    /// Runs the task, and writes the trained model or the noisy mean gradient to the result. The loss is not reported.
    /// </summary>
    public TrainerMessage.Trained Run(Span<float> result, TrainerTurn turn)
    {
        Span<float> gradient = HostMemory.ValuesOf(_gradient);
        float* values = (float*)Unsafe.AsPointer(ref gradient[0]);
        var order = new int[_examples.Count];
        do
        {
            gradient.Clear();
            int drawn = _steps.Next(order);
            for (int start = 0; start < drawn; start += _network.ChunkRows)
            {
                AddGradients(order.AsSpan(start, Math.Min(_network.ChunkRows, drawn - start)));
            }

            _steps.Protect(values);
            if (_task.GradientOnly)
            {
                _tensors.SaveGradients(result);
                foreach ((Tensor tensor, int start) in _tensors.Trained)
                {
                    gradient.Slice(start, (int)tensor.numel()).CopyTo(result[start..]);
                }

                return new TrainerMessage.Trained(order.Length, 0, null);
            }

            foreach ((int index, (Tensor tensor, int start)) in _tensors.Trained.Index())
            {
                using DisposeScope scope = NewDisposeScope();
                _optimiser.Step(index, tensor, _gradient.narrow(0, start, tensor.numel()).view(tensor.shape));
            }
        }
        while (turn.GoesOn() && turn.Steps < _task.Local.StepsOn(order.Length));
        _tensors.Save(result);
        return new TrainerMessage.Trained(order.Length, turn.Steps, null);
    }

    public void Dispose()
    {
        _clipped.Dispose();
        _steps.Dispose();
        _gradient.Dispose();
        _optimiser.Dispose();
    }

    private void AddGradients(ReadOnlySpan<int> rows)
    {
        using DisposeScope scope = NewDisposeScope();
        (Tensor features, Tensor answers) = _examples.Load(rows);
        Tensor losses = Losses.Of(_network.Run(features), answers);
        _clipped.AddTo(
            Losses.Weighted(losses, answers, _task.ClassWeights), _steps.ClipNorm, 1 / _steps.ExpectedBatch, _gradient);
    }

    /// <summary>The secret that the node generated for this task.</summary>
    private sealed class GivenSecret(byte[] secret) : ISecretRandomness
    {
        public void Fill(Span<byte> destination)
        {
            secret.AsSpan(0, destination.Length).CopyTo(destination);
            secret.AsSpan().Clear();
        }
    }
}
