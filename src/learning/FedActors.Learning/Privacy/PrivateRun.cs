using System.Numerics.Tensors;

namespace FedActors.Learning.Privacy;

/// <summary>
/// One site's training in one round with example-level differential privacy. Every step clips gradients and adds noise, on
/// Poisson-sampled batches or, with DP-FTRL, on batches in a fixed order.
/// </summary>
/// <remarks>
/// M. Abadi et al., "Deep learning with differential privacy", CCS 2016, algorithm 1. The sum is divided by the expected batch
/// size, because the actual size must stay secret; an empty batch gives a step of pure noise. Every step runs regardless of the
/// loss, so the end of training depends only on settings and time, never on the examples. With
/// <see cref="ExampleMechanism.Ftrl"/>, the noise comes from <see cref="TreeGradient"/>, and a task continues the batch order
/// from where the previous round's steps would have ended. Momentum, Adam and weight decay apply to the noisy gradient.
/// </remarks>
internal sealed unsafe class PrivateRun : IDisposable
{
    private readonly NetworkPlan _plan;
    private readonly TrainingTask _task;
    private readonly LocalTraining _local;
    private readonly int _examples, _chunkRows;
    private readonly bool _releasesMetrics;
    private readonly Scratch _scratch;
    private readonly float* _work, _gradient, _tile;
    private readonly BatchBuffer _batch;
    private readonly ForwardPass _forward;
    private readonly ClippedBackwardPass _backward;
    private readonly OptimiserState _optimiser;
    private readonly PrivateSteps _steps;
    private readonly NoisePlaces _places = new();
    private double _lossSum;
    private long _seen;

    /// <param name="task">A task with <see cref="LocalTraining.ExamplePrivacy"/> set.</param>
    /// <param name="releasesMetrics">
    /// Whether losses are reported. Reported losses are not protected by differential privacy.
    /// </param>
    public PrivateRun(NetworkPlan plan, ExampleSet examples, TrainingTask task, ISecretRandomness secrets, bool releasesMetrics)
    {
        _plan = plan;
        _task = task;
        _local = task.Local;
        _examples = examples.Count;
        _releasesMetrics = releasesMetrics;
        _steps = new PrivateSteps(_local, _examples, task.Round.Value, plan.WorkLength, secrets);

        // Batch sizes vary, so size each chunk at about twice the expected batch size. Larger batches are split into several
        // chunks, so no sampled example is dropped.
        _chunkRows = (int)Math.Min(_examples, Math.Min(LocalRun.ChunkRows, (2 * _steps.ExpectedBatch) + 8));
        _scratch = new Scratch(
            (2 * Scratch.Rounded(plan.WorkLength)) + NoisePlaces.TileLength
            + BatchBuffer.ScratchLength(examples, _chunkRows)
            + (2 * ForwardPass.ScratchLength(plan, _chunkRows))
            + OptimiserState.ScratchLength(_local, plan.WorkLength));
        _work = _scratch.Take(plan.WorkLength);
        _gradient = _scratch.Take(plan.WorkLength);
        _tile = _scratch.Take(NoisePlaces.TileLength);
        _batch = new BatchBuffer(examples, task, _scratch, _chunkRows);
        _forward = new ForwardPass(plan, _scratch, _chunkRows);
        _backward = new ClippedBackwardPass(plan, _scratch, _chunkRows, _steps.ClipNorm, 1 / _steps.ExpectedBatch);
        _optimiser = new OptimiserState(_local, _scratch, plan.WorkLength);
    }

    public void Dispose()
    {
        _steps.Dispose();
        _scratch.Dispose();
    }

    public TrainingOutcome Run(ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        fixed (float* start = model)
        {
            _plan.Pack(start, _work);
        }

        Evaluation? received = _local.EvaluateFirst && _releasesMetrics ? Evaluate(cancellation) : null;
        int steps = 0;
        if (_local.GradientOnly)
        {
            Gradient(_steps.Next(_batch.Order), cancellation);
        }
        else
        {
            int wanted = _local.StepsOn(_examples);
            for (; steps < wanted && !(steps > 0 && _task.Enough.IsCancellationRequested); steps++)
            {
                Step(cancellation);
                _plan.KeepRest(_work, _plan.WorkLength);
            }
        }

        WriteUpdate(model, update);
        double? loss = _releasesMetrics && _seen > 0 && double.IsFinite(_lossSum) ? _lossSum / _seen : null;
        return TensorPrimitives.IsFiniteAll<float>(update)
            ? new TrainingOutcome.Trained(_examples, steps, loss, received)
            : new TrainingOutcome.Failed(
                $"Training of {_task.Client} in round {_task.Round} ended after {steps} steps with a non-finite parameter. "
                + $"Lower the learning rate (currently {_local.LearningRate}) or the noise multiplier (currently "
                + $"{_local.ExamplePrivacy!.NoiseMultiplier}).");
    }

    private void WriteUpdate(ReadOnlySpan<float> model, Span<float> update)
    {
        fixed (float* destination = update)
        {
            _plan.Unpack(_local.GradientOnly ? _gradient : _work, destination);
        }

        if (!_local.GradientOnly)
        {
            TensorPrimitives.Subtract(update, model, update);
        }
        else if (_local.WeightDecay != 0)
        {
            TensorPrimitives.MultiplyAdd(model, (float)_local.WeightDecay, update, update);
        }
    }

    private void Step(CancellationToken cancellation)
    {
        int drawn = _steps.Next(_batch.Order);
        if (drawn > _chunkRows || _steps.IsTree)
        {
            Gradient(drawn, cancellation);
            _optimiser.Step(_work, _gradient);
            return;
        }

        // If the batch fits in one chunk, noise and the optimiser step are applied tile by tile in the L1 cache, and the full
        // gradient is never stored.
        cancellation.ThrowIfCancellationRequested();
        Backward(0, drawn);
        _optimiser.Begin();
        for (int layer = 0; layer < _plan.Layers.Length; layer++)
        {
            for (int panel = 0; panel < _plan.Layers[layer].Layout.Panels; panel++)
            {
                StepPanel(layer, panel);
            }
        }
    }

    private void StepPanel(int index, int panel)
    {
        LayerPlan layer = _plan.Layers[index];
        PanelLayout layout = layer.Layout;
        int width = layout.Width(panel), rowsMax = NoisePlaces.RowsOf(width), used = Math.Min(width, layout.Outputs - layout.FirstOutput(panel));
        fixed (int* places = _places.Of(width, used))
        {
            for (int row = 0; row <= layout.Inputs; row += rowsMax)
            {
                int rows = Math.Min(rowsMax, layout.Inputs + 1 - row), start = layer.WorkOffset + layout.Offset(panel) + (row * width);
                _backward.Tile(index, panel, row, rows, _tile);
                if (_steps.Noise is { } noise && _optimiser.IsPlainDescent)
                {
                    noise.Step(_tile, _work + start, places, NoisePlaces.CountOf(used, rows), (float)_local.LearningRate);
                    LayerKernel.ClearPadding(layout, panel, _work + start, rows);
                    continue;
                }

                _steps.Noise?.AddTo(_tile, places, NoisePlaces.CountOf(used, rows));
                LayerKernel.ClearPadding(layout, panel, _tile, rows);
                _optimiser.Step(_work, _tile, start, rows * width);
            }
        }
    }

    /// <summary>
    /// Sets the gradient to the noisy sum of the sampled examples' clipped gradients, divided by the expected batch size.
    /// </summary>
    private void Gradient(int drawn, CancellationToken cancellation)
    {
        new Span<float>(_gradient, _plan.WorkLength).Clear();
        for (int start = 0; start < drawn; start += _chunkRows)
        {
            cancellation.ThrowIfCancellationRequested();
            Backward(start, Math.Min(_chunkRows, drawn - start));
            _backward.AddTo(_gradient);
        }

        cancellation.ThrowIfCancellationRequested();
        _steps.Protect(_gradient);
        _plan.ClearPadding(_gradient);
    }

    private void Backward(int start, int rows)
    {
        if (rows == 0)
        {
            _backward.RunEmpty();
            return;
        }

        LossTally tally = Forward(start, rows, _backward.OutputGradient);
        _backward.Run(_work, _forward, _batch.Features, _batch.FeatureStride, rows);
        _lossSum += tally.LossSum;
        _seen += rows;
    }

    private LossTally Forward(int start, int rows, float* gradient)
    {
        _batch.Load(start, rows);
        _forward.Run(_work, _batch.Features, _batch.FeatureStride, rows);
        return _forward.Measure(rows, _batch.Targets, gradient, 1);
    }

    private Evaluation Evaluate(CancellationToken cancellation)
    {
        var tally = default(LossTally);
        for (int start = 0; start < _examples; start += _chunkRows)
        {
            cancellation.ThrowIfCancellationRequested();
            tally += Forward(start, Math.Min(_chunkRows, _examples - start), null);
        }

        return Evaluations.Of(_plan.Spec.Loss, _examples, tally);
    }
}
