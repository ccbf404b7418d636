using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>Closes a round that has asked for class sums, or has only validated their fit. Only the last layer changes.</summary>
/// <param name="load">Returns a stored model or stored sums.</param>
/// <param name="store">Stores sums like a model, and returns their digest.</param>
internal sealed class LastLayerStep(
    RoundPlan plan, ModelShape shape, Func<Sha256Digest, ModelVector> load, Func<ModelVector, Sha256Digest> store)
{
    // Between these sizes, scaled features are neither clamped nor lost in the rounding of a masked sum.
    private const double MagnitudeMin = 1.0 / 16, MagnitudeMax = SumsLayout.FeatureMax / 8, ScaleMax = 1L << 30;

    private const float ShiftPerRound = 1f / 4096;

    private readonly ClassSumsTask _task = plan.Local.Automatic!.Sums!;

    private SumsLayout Layout => field ??= SumsLayout.Find(shape, _task)!;

    /// <param name="next">On entry, the round's model.</param>
    /// <param name="own">The server's vectors.</param>
    /// <returns>Null if the round has only validated a fit.</returns>
    public SumsOutcome? Take(IClosedSum sum, Span<float> next, Span<float> own)
    {
        SumsOutcome? outcome = null;
        if (_task.OnlyValidates)
        {
            load(plan.Control!.LastLayer!.Last!.Trained!.Value).Values.CopyTo(next);
        }
        else
        {
            outcome = Fit(sum, next, own);
        }

        // A site unmasks only two sums for one model, so every round must lead to a new one. The same change of all biases
        // leaves the probabilities as they are.
        Span<float> biases = next.Slice(Layout.Layer.Biases.Offset, Layout.Layer.Outputs);
        TensorPrimitives.Add(biases, ShiftPerRound * plan.Round.Value, biases);
        return outcome;
    }

    /// <summary>The server's momentum belongs to the layer that is replaced.</summary>
    public static void ForgetCourse(LinearLayer layer, Span<float> own)
    {
        own.Slice(layer.Weights.Offset, layer.Weights.Length).Clear();
        own.Slice(layer.Biases.Offset, layer.Biases.Length).Clear();
    }

    private SumsOutcome Fit(IClosedSum sum, Span<float> next, Span<float> own)
    {
        ClassMoments moments = Layout.Read(sum);
        if (!Enumerable.Range(0, moments.Classes).Any(moments.Has))
        {
            return new SumsOutcome.Empty();
        }

        double scale = ChooseScale(moments.Magnitude);
        if (moments.Magnitude is not (>= MagnitudeMin and <= MagnitudeMax))
        {
            return new SumsOutcome.Misscaled(scale);
        }

        moments.Rescale(1 / _task.Scale);
        SumSeries series = plan.Control!.LastLayer!.Series!;
        moments = series.Sums is { } earlier ? moments.Combine(Layout.Read(load(earlier).Values)) : moments;
        if (!series.Classes.All(moments.Has))
        {
            return new SumsOutcome.Incomplete(Store(moments));
        }

        Discriminant.Fit(moments, Layout, plan.Local.ClassWeights, next);
        if (plan.Control.TrainsOnFits)
        {
            ForgetCourse(Layout.Layer, own);
        }

        return new SumsOutcome.Fitted(Store(moments), scale);
    }

    /// <summary>Returns the power of two that brings the features closest to a size of 1.</summary>
    private double ChooseScale(double magnitude)
    {
        double wanted = magnitude > 0 ? _task.Scale / magnitude : _task.Scale / MagnitudeMin;
        return Math.ScaleB(1, Math.ILogB(Math.Clamp(wanted, 1 / ScaleMax, ScaleMax)));
    }

    private Sha256Digest Store(ClassMoments moments)
    {
        var stored = new ModelVector(shape);
        Layout.Write(moments, divisor: 1, stored.Values);
        return store(stored);
    }
}
