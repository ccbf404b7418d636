namespace FedActors.Learning.Predictions;

/// <summary>
/// Computes a model's predictions: the probability of each class, or values in the label's units. It is not thread-safe.
/// </summary>
internal sealed unsafe class Scorer : IDisposable
{
    private const int BlockRows = 256;

    private readonly TrainedModel _model;
    private readonly NetworkPlan _plan;
    private readonly Scratch _scratch;
    private readonly ForwardPass _forward;
    private readonly float* _weights;

    /// <summary>Copies the model's parameters, so that later changes to the model do not affect this scorer.</summary>
    public Scorer(TrainedModel model)
    {
        _model = model;
        _plan = new NetworkPlan(model.Spec);
        _scratch = new Scratch(Scratch.Rounded(_plan.CopyLength) + ForwardPass.ScratchLength(_plan, BlockRows));
        _weights = _scratch.Take(_plan.CopyLength);
        _forward = new ForwardPass(_plan, _scratch, BlockRows);
        fixed (float* parameters = model.Parameters.Values)
        {
            _plan.Pack(parameters, _weights);
        }
    }

    /// <param name="features">Row-major float32[rows x features].</param>
    /// <param name="scores">
    /// Receives [rows x <see cref="TrainedModel.AnswerCount"/>] scores, which are NaN if the model has diverged.
    /// </param>
    /// <exception cref="ArgumentException">The lengths are inconsistent.</exception>
    public void Score(ReadOnlySpan<float> features, Span<double> scores)
    {
        int width = _model.Spec.Features, answers = _model.AnswerCount, rows = features.Length / width;
        if (features.Length != rows * width || scores.Length != rows * answers)
        {
            throw new ArgumentException($"{features.Length} feature values at {width} per row need {rows * answers} scores, but "
                + $"the score buffer has length {scores.Length}.", nameof(scores));
        }

        _model.Link.Apply(ComputeMargins(features)).CopyTo(scores);
    }

    /// <summary>Returns the margins of whole rows of features, row by row.</summary>
    public double[] ComputeMargins(ReadOnlySpan<float> features)
    {
        int width = _model.Spec.Features, outputs = _model.Spec.Outputs, rows = features.Length / width;
        (double mean, double deviation) = _model.OutputScale;
        var margins = new double[rows * outputs];
        LayerPlan last = _plan.Layers[^1];
        fixed (float* x = features)
        {
            for (int start = 0; start < rows; start += BlockRows)
            {
                int count = Math.Min(BlockRows, rows - start);
                _forward.Run(_weights, x + ((nint)start * width), width, count);
                for (int row = 0; row < count; row++)
                {
                    float* own = _forward.OutputsOf(_plan.Layers.Length - 1) + ((nint)row * last.OutputStride);
                    for (int output = 0; output < outputs; output++)
                    {
                        margins[((start + row) * outputs) + output] = (own[output] * deviation) + mean;
                    }
                }
            }
        }

        return margins;
    }

    public void Dispose() => _scratch.Dispose();
}
