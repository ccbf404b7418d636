namespace FedActors.Learning.Attacks;

/// <summary>The results of one attack on several models, trained with the same settings on different examples.</summary>
internal sealed class MembershipTrials
{
    /// <summary>
    /// The AUC threshold. An attack succeeds if the confidence interval of its AUC lies entirely above this value, and fails if
    /// it lies entirely below.
    /// </summary>
    public const double AucBound = 0.6;

    // The 97.5 % quantiles of Student's t, starting at one degree of freedom.
    private static readonly double[] Student = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262];

    /// <param name="each">One result per model, at least two, all with the same number of non-members.</param>
    public MembershipTrials(IReadOnlyList<MembershipResult> each)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(each.Count, 2);
        Auc = each.Average(one => one.Auc);
        double variance = each.Sum(one => (one.Auc - Auc) * (one.Auc - Auc)) / (each.Count - 1);
        Margin = Student[Math.Min(each.Count - 1, Student.Length) - 1] * Math.Sqrt(variance / each.Count);
        Found = [.. Enumerable.Range(0, each[0].Found.Count).Select(wrong => each.Average(one => one.Found[wrong]))];
    }

    /// <summary>The mean AUC: the probability that a member scores higher than a non-member. 0.5 is chance.</summary>
    public double Auc { get; }

    /// <summary>
    /// The half-width of the 95 % confidence interval of <see cref="Auc"/>, computed from the per-model results with Student's
    /// t distribution.
    /// </summary>
    public double Margin { get; }

    /// <summary>
    /// The mean ROC curve: the true-positive rate for each number of false positives, from 0 to all non-members.
    /// </summary>
    public IReadOnlyList<double> Found { get; }

    /// <summary>The true-positive rate at a false-positive rate of 1 %; 0.01 is chance.</summary>
    public double FoundAt1Percent => Found[(Found.Count - 1) / 100];

    /// <summary>Whether the attack succeeded; null if the confidence interval contains <see cref="AucBound"/>.</summary>
    public bool? Succeeds => Auc - Margin > AucBound ? true : Auc + Margin < AucBound ? false : null;
}

/// <summary>Computes the loss of each example, which membership attacks use as a score.</summary>
internal static unsafe class ExampleLosses
{
    public static double[] Of(ModelSpec spec, ExampleSet examples, ReadOnlySpan<float> model)
    {
        spec.ThrowIfDoesNotFit(examples);
        var plan = new NetworkPlan(spec);
        var losses = new double[examples.Count];
        using var scratch = new Scratch(Scratch.Rounded(plan.CopyLength) + ForwardPass.ScratchLength(plan, 1));
        float* work = scratch.Take(plan.CopyLength);
        var forward = new ForwardPass(plan, scratch, 1);
        fixed (float* start = model)
        fixed (float* features = examples.Features)
        fixed (int* labels = examples.Labels)
        fixed (float* values = examples.Targets)
        {
            plan.Pack(start, work);
            for (int i = 0; i < losses.Length; i++)
            {
                OutputTargets targets = default;
                targets.Labels = labels == null ? null : labels + i;
                targets.Values = values == null ? null : values + ((nint)i * examples.TargetCount);
                forward.Run(work, features + ((nint)i * examples.FeatureCount), examples.FeatureCount, 1);
                losses[i] = forward.Measure(1, targets, null, 0).LossSum;
            }
        }

        return losses;
    }
}
