using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Histograms;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>Turns a row's margins into its prediction and its losses.</summary>
internal sealed class ModelLoss(PlannedLabel label, Link link)
{
    // Bounds the logarithm of a prediction over the label's size, so that no trial step overflows.
    private const double LogRatioMax = 20;
    private const double ProbabilityMin = 1e-16;

    private readonly double _logSize = Math.Log(Math.Max(float.Epsilon, label.Size));
    private readonly double _deviation = label.Deviation > 0 ? label.Deviation : 1;
    private readonly double _mean = Math.Max(label.Mean, label.Size / 100);
    private readonly bool _isNonNegative = label.IsNonNegative;

    /// <summary>The margin that one standardised unit stands for.</summary>
    public double MarginUnit => link == Link.Identity ? _deviation : 1;

    /// <summary>The range to which <see cref="Predict"/> clamps a margin; null if there is none.</summary>
    public (double Min, double Max)? Bounds => link switch
    {
        Link.Log => (_logSize - LogRatioMax, _logSize + LogRatioMax),
        Link.Identity when _isNonNegative => (0, double.PositiveInfinity),
        _ => null,
    };

    /// <summary>The name of <see cref="Measure"/>.</summary>
    public string MeasureName => label.Kind switch
    {
        LabelKind.Class => "log loss",
        LabelKind.Count => "Poisson deviance",
        _ => "RMSE",
    };

    /// <summary>
    /// Replaces the margins by a number, by the probability of the second of two classes, or by all probabilities.
    /// </summary>
    public void Predict(Span<double> margins)
    {
        if (margins.Length > 1)
        {
            ApplySoftmax(margins);
            return;
        }

        margins[0] = link switch
        {
            Link.Logit => 1 / (1 + Math.Exp(-margins[0])),
            Link.Log => Math.Exp(Math.Clamp(margins[0], _logSize - LogRatioMax, _logSize + LogRatioMax)),
            _ => _isNonNegative ? Math.Max(0, margins[0]) : margins[0],
        };
    }

    /// <summary>Returns the standardised loss by which predictions are compared. It is the same for every link.</summary>
    public double Measure(ReadOnlySpan<double> prediction, double truth) => label.Kind switch
    {
        LabelKind.Class => LogLoss(prediction, truth),
        LabelKind.Count => PoissonLoss.Deviance(prediction[0], truth) / _mean,
        _ => Square((prediction[0] - truth) / _deviation),
    };

    /// <summary>Converts a mean log loss, Poisson deviance or squared error to the unit of <see cref="Measure"/>.</summary>
    public double Standardise(double loss) => label.Kind switch
    {
        LabelKind.Class => loss,
        LabelKind.Count => loss / _mean,
        _ => loss / Square(_deviation),
    };

    /// <summary>Converts a mean of <see cref="Measure"/> to the unit of <see cref="MeasureName"/>.</summary>
    public double Present(double measure) => label.Kind switch
    {
        LabelKind.Class => measure,
        LabelKind.Count => measure * _mean,
        _ => Math.Sqrt(measure) * _deviation,
    };

    /// <summary>
    /// Returns the standardised training loss, and replaces the margins by its derivatives in standardised units.
    /// </summary>
    public double Differentiate(Span<double> margins, double truth)
    {
        if (link == Link.Identity)
        {
            margins[0] = (margins[0] - truth) / _deviation;
            return Square(margins[0]) / 2;
        }

        Predict(margins);
        if (link == Link.Log)
        {
            double deviance = PoissonLoss.Deviance(margins[0], truth);
            margins[0] = (margins[0] - truth) / _mean;
            return deviance / 2 / _mean;
        }

        double loss = LogLoss(margins, truth);
        margins[margins.Length > 1 ? (int)truth : 0] -= margins.Length > 1 ? 1 : truth;
        return loss;
    }

    /// <summary>
    /// Estimates a row's second derivative from its first. The mean is right for a calibrated model, and for any other it keeps a
    /// Newton step below 2.
    /// </summary>
    public double EstimateCurvature(double derivative, double truth) => link switch
    {
        Link.Logit => Math.Abs(derivative) / 2,
        Link.Log => (derivative / 2) + (truth / _mean),
        _ => 1,
    };

    private static double Square(double value) => value * value;

    private static double LogLoss(ReadOnlySpan<double> probabilities, double truth)
    {
        double ofTruth = probabilities.Length > 1 ? probabilities[(int)truth] : Math.Abs(1 - truth - probabilities[0]);
        return -Math.Log(Math.Max(ProbabilityMin, ofTruth));
    }

    private static void ApplySoftmax(Span<double> margins)
    {
        (double max, double sum) = (System.Numerics.Tensors.TensorPrimitives.Max<double>(margins), 0);
        foreach (ref double value in margins)
        {
            sum += value = Math.Exp(value - max);
        }

        foreach (ref double value in margins)
        {
            value /= sum;
        }
    }
}
