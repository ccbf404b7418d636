using System.Numerics.Tensors;

namespace FedActors.Learning.Training;

/// <summary>
/// An extra loss term that a strategy adds, stored in the layout of the working copy of the weights. Its gradient is mu * w +
/// (correction - mu * anchor).
/// </summary>
/// <param name="scratch">
/// The memory for the constant part of the gradient. It has the size of one working copy of the model.
/// </param>
internal sealed unsafe class ObjectiveTerm(LocalObjective objective, NetworkPlan plan, Scratch scratch)
{
    private readonly float* _constant = scratch.Take(plan.CopyLength);

    /// <summary>The proximal coefficient mu, which acts like weight decay.</summary>
    public double Proximal => objective.Proximal;

    /// <summary>Computes the part of the gradient that is constant during a training task.</summary>
    /// <param name="start">The model that training starts from, float32[d].</param>
    public void Begin(float* start)
    {
        int dimension = plan.Spec.Shape.Dimension;
        float[] constant = objective.Correction is { } correction ? [.. correction] : new float[dimension];
        ReadOnlySpan<float> anchor = objective.Anchor ?? new ReadOnlySpan<float>(start, dimension);
        if (objective.Proximal != 0)
        {
            TensorPrimitives.MultiplyAdd(anchor, (float)-objective.Proximal, constant, constant);
        }

        fixed (float* first = constant)
        {
            plan.Pack(first, _constant);
        }
    }

    /// <summary>
    /// Applies the constant part of this term's gradient to the weights. The weights must already have been multiplied by 1 -
    /// rate * mu.
    /// </summary>
    public void StepAfterDecay(float* weights, double rate)
    {
        var w = new Span<float>(weights, plan.WorkLength);
        TensorPrimitives.MultiplyAdd(new ReadOnlySpan<float>(_constant, plan.WorkLength), (float)-rate, w, w);
    }

    public void AddGradient(float* weights, float* gradient)
    {
        var g = new Span<float>(gradient, plan.WorkLength);
        TensorPrimitives.Add(g, new ReadOnlySpan<float>(_constant, plan.WorkLength), g);
        if (objective.Proximal != 0)
        {
            TensorPrimitives.MultiplyAdd(new ReadOnlySpan<float>(weights, plan.WorkLength), (float)objective.Proximal, g, g);
        }
    }
}
