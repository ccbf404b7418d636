using System.Numerics.Tensors;
using static FedActors.Core.Vectors.LimitedMemoryBfgs;

namespace FedActors.Core.Training;

/// <summary>
/// The server's L-BFGS step for a linear model. It reads only the sum of the sites' gradients, because a masked round discloses
/// no training loss. Decision record 41 gives the reasons for the constants.
/// </summary>
internal sealed class QuasiNewtonStep(TrainingControl control, AveragedAdam.Terms terms)
{
    // A step is taken back if the loss rises at its end almost as steeply as it fell at its start.
    private const double SlopeRatioMax = 0.8;

    // After a step that promised less, the change of the gradient is mostly rounding.
    private const double PromiseMin = 1e-6;

    // The loss of separable classes tends to zero, so a fall is measured against at least this share of the first loss.
    private const double LossShareMin = 0.01;

    // The loss that is assumed if no site reports one.
    private const double LossUnknown = 0.1;

    private readonly double[] _penalty = [.. terms.Shape.Tensors.SelectMany(tensor =>
        Enumerable.Repeat(tensor.Dimensions.Count > 1 ? terms.Decay : 0, tensor.Length))];

    private double Loss => control.History is { First: > 0 } losses
        ? Math.Max(losses.Best, LossShareMin * losses.First)
        : LossUnknown;

    /// <summary>Writes the next model, and returns the fit's new state.</summary>
    public ConvexFit Take(
        IClosedSum sum, IEnumerable<ClientId> sites, ReadOnlySpan<float> model, Span<float> next, CurvatureMemory memory)
    {
        ConvexFit fit = control.Convex!;
        int[] absent = [.. control.Seen.Except(sites.Select(site => site.Value)).Order()];
        var source = new GradientSource(sum.Count, sum.TotalWeight, Validates: control.AnnealsAfter is null, model.Length)
        {
            Absent = absent is [] ? null : InvariantText.Join(" ", absent),
        };
        float[] gradient = ReadGradient(sum);
        bool mayLackClass = sum.Count < control.CoastsBelow;
        if (mayLackClass || fit.Obstacle is not null || (!HasSameSites(fit, source) && ConvexSteps.IsOnTrial(control)))
        {
            return Retreat(model, next, memory, IsConfirmed(model, gradient, memory));
        }

        fit = source == fit.Source ? Judge(fit, model, gradient, memory) : Restart(fit, source);
        if (fit.Rejections == 0)
        {
            model.CopyTo(memory.Model);
            gradient.CopyTo(memory.Gradient);
        }

        double promise = Propose(memory, fit, next) / Loss;
        bool isIdle = fit.Rejections == 0 && promise < ConvexSteps.ConvergedPromise;
        return fit with
        {
            Steps = fit.Steps + 1, Promise = promise, IdleSteps = isIdle ? fit.IdleSteps + 1 : 0, HasRetreated = false,
        };
    }

    /// <summary>
    /// Takes no new step, and goes back to the last accepted model. It stays just beside it, because two sums of
    /// different sites for one model would reveal an update.
    /// </summary>
    /// <param name="isConfirmed">Whether the present model counts as accepted.</param>
    public ConvexFit Retreat(ReadOnlySpan<float> model, Span<float> next, CurvatureMemory memory, bool isConfirmed = false)
    {
        ReadOnlySpan<float> accepted = isConfirmed || ConvexSteps.IsAtFirstStep(control) ? model : memory.Model;
        for (int i = 0; i < next.Length; i++)
        {
            next[i] = accepted[i] + (AveragedAdam.CoastingRate * (model[i] - memory.Model[i]));
        }

        return ConvexSteps.Interrupt(control.Convex!) with { HasRetreated = true };
    }

    private static bool HasSameSites(ConvexFit fit, GradientSource source) =>
        fit.Source is null || fit.Source with { Validates = source.Validates } == source;

    /// <summary>Other rows have another gradient, but nearly the same curvature.</summary>
    private static ConvexFit Restart(ConvexFit fit, GradientSource source) => new()
    {
        Source = source,
        Pairs = source.Dimension == fit.Source?.Dimension ? fit.Pairs : 0,
        Interruptions = fit.Interruptions + (HasSameSites(fit, source) ? 0 : 1),
    };

    private float[] ReadGradient(IClosedSum sum)
    {
        var mean = new double[sum.Dimension];
        sum.MeanInto(mean, 0, sum.TotalWeight);
        return Array.ConvertAll(mean, update => (float)(-update / terms.Work));
    }

    /// <summary>Decides whether the last step stands. Even one that went too far has measured the curvature.</summary>
    private ConvexFit Judge(ConvexFit fit, ReadOnlySpan<float> model, float[] gradient, CurvatureMemory memory)
    {
        if (fit.Promise < PromiseMin)
        {
            return fit with { Rejections = 0 };
        }

        float[] step = new float[model.Length], change = new float[model.Length];
        TensorPrimitives.Subtract(model, memory.Model, step);
        TensorPrimitives.Subtract(gradient, memory.Gradient, change);
        (double before, double after) = MeasureSlopes(model, gradient, memory);
        if (after > before)
        {
            memory.Remember(step, change);
            fit = fit with { Pairs = Math.Min(fit.Pairs + 1, CurvatureMemory.PairsMax) };
        }

        return fit with { Rejections = after > -SlopeRatioMax * before ? fit.Rejections + 1 : 0 };
    }

    /// <summary>
    /// Whether the remaining sites find the loss flatter at the end of the last step, in either direction. A steep fall would be
    /// at the absent sites' expense. So may any step that makes room for a newcomer.
    /// </summary>
    private bool IsConfirmed(ReadOnlySpan<float> model, float[] gradient, CurvatureMemory memory)
    {
        (double before, double after) = MeasureSlopes(model, gradient, memory);
        return control.JoinedAt is null && Math.Abs(after) <= -SlopeRatioMax * before;
    }

    /// <summary>Returns the slopes of the loss at both ends of the last step.</summary>
    private (double Before, double After) MeasureSlopes(ReadOnlySpan<float> model, float[] gradient, CurvatureMemory memory)
    {
        var step = new float[model.Length];
        TensorPrimitives.Subtract(model, memory.Model, step);
        return (Dot(Widen(step), CurvatureMemory.AddPenalty(memory.Gradient, memory.Model, _penalty)),
            Dot(Widen(step), CurvatureMemory.AddPenalty(gradient, model, _penalty)));
    }

    /// <summary>Steps from the last accepted model, and returns the fall of the loss that the curvature predicts.</summary>
    private double Propose(CurvatureMemory memory, ConvexFit fit, Span<float> next)
    {
        double[] model = Widen(memory.Model);
        double[] gradient = CurvatureMemory.AddPenalty(memory.Gradient, memory.Model, _penalty);
        double[] ascent = memory.FindAscent(gradient, fit.Pairs, _penalty);

        // Far from the optimum, a classifier's slope is nearly constant, and would not reveal that a step is much too long.
        double lengthMax = 1 + Math.Sqrt(Dot(model, model));
        if (control.JoinedAt is not null)
        {
            // The remembered curvature is far too low along a newcomer's class, so the steps start at length 1 again.
            lengthMax = Math.Min(lengthMax, 1 + fit.Steps);
        }

        double share = lengthMax / Math.Max(lengthMax, Math.Sqrt(Dot(ascent, ascent)));
        for (int i = 0; i < next.Length; i++)
        {
            next[i] = (float)(model[i] - (share * ascent[i]));
        }

        return Dot(gradient, ascent) / 2;
    }
}
