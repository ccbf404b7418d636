namespace FedActors.Learning.Attacks;

/// <summary>Infers which examples a model was trained on (membership inference).</summary>
/// <remarks>
/// Implements the loss threshold of S. Yeom et al., "Privacy risk in machine learning", CSF 2018, and the calibrated likelihood
/// ratio of L. Watson et al., "On the importance of difficulty calibration in membership inference attacks", ICLR 2022. The
/// likelihood-ratio score is log p(label | attacked) - log p(label | reference). It uses one reference model that was not
/// trained on the examples, instead of many shadow models.
/// </remarks>
internal static class MembershipAttack
{
    /// <summary>Scores examples by their loss, which tends to be lower for members of the training set.</summary>
    /// <param name="others">Examples from the same population that the model was not trained on.</param>
    /// <param name="together">The number of consecutive examples that belong to one site and are scored together.</param>
    public static MembershipResult ByLoss(ModelSpec spec, ReadOnlySpan<float> model, ExampleSet members, ExampleSet others, int together = 1) =>
        MembershipResult.Of(Means(Negated(ExampleLosses.Of(spec, members, model)), together), Means(Negated(ExampleLosses.Of(spec, others, model)), together));

    /// <summary>
    /// Scores each example by how much lower its loss is under the attacked model than under a reference model. This corrects
    /// for the example's difficulty.
    /// </summary>
    /// <param name="reference">The parameters of a reference model that was not trained on any of the examples.</param>
    public static MembershipResult ByLikelihoodRatio(
        ModelSpec spec, ReadOnlySpan<float> model, ReadOnlySpan<float> reference, ExampleSet members, ExampleSet others, int together = 1) =>
        MembershipResult.Of(Means(Ratios(spec, model, reference, members), together), Means(Ratios(spec, model, reference, others), together));

    private static double[] Ratios(ModelSpec spec, ReadOnlySpan<float> model, ReadOnlySpan<float> reference, ExampleSet examples)
    {
        double[] ratios = ExampleLosses.Of(spec, examples, reference), attacked = ExampleLosses.Of(spec, examples, model);
        for (int i = 0; i < ratios.Length; i++)
        {
            ratios[i] -= attacked[i];
        }

        return ratios;
    }

    private static double[] Means(double[] scores, int together) => [.. scores.Chunk(together).Select(centre => centre.Average())];

    private static double[] Negated(double[] losses) => [.. losses.Select(loss => -loss)];
}

/// <summary>How well a score separates the members of one model's training data from non-members.</summary>
/// <param name="Auc">The probability that a member scores higher than a non-member; 0.5 is chance.</param>
/// <param name="Found">
/// The ROC curve: the true-positive rate for each number of false positives, from 0 to all non-members.
/// </param>
internal sealed record MembershipResult(double Auc, IReadOnlyList<double> Found)
{
    /// <summary>
    /// Evaluates an attack from its scores, where a higher score indicates a likely member of the training set. Tied scores
    /// count as half in the AUC.
    /// </summary>
    /// <param name="members">The scores of examples in the training set; at least one.</param>
    /// <param name="others">The scores of examples outside the training set; at least one.</param>
    public static MembershipResult Of(ReadOnlySpan<double> members, ReadOnlySpan<double> others)
    {
        ArgumentOutOfRangeException.ThrowIfZero(members.Length);
        ArgumentOutOfRangeException.ThrowIfZero(others.Length);
        var found = new double[others.Length + 1];
        double[] sorted = others.ToArray();
        Array.Sort(sorted, (left, right) => right.CompareTo(left));
        foreach (double member in members)
        {
            for (int k = 0; k < sorted.Length; k++)
            {
                found[k] += member > sorted[k] ? 1.0 / members.Length : 0;
            }
        }

        found[^1] = 1;
        return new MembershipResult(RocArea.ComputeFromScores(members.ToArray(), sorted)!.Value, found);
    }
}

/// <summary>The results of membership attacks on several models with the same training settings.</summary>
/// <param name="Epsilon">
/// The privacy parameter epsilon of each model's training, at delta = 1e-3; null without differential privacy.
/// </param>
/// <param name="Accuracy">The models' mean accuracy on examples that they were not trained on.</param>
/// <param name="ByLikelihoodRatio">The results of the likelihood-ratio attack.</param>
internal sealed record MembershipRow(string Setting, double? Epsilon, double Accuracy, MembershipTrials ByLoss, MembershipTrials ByLikelihoodRatio)
{
    /// <summary>True if either attack succeeds, false if both fail, and null if the result is inconclusive.</summary>
    public bool? Succeeds => ByLoss.Succeeds | ByLikelihoodRatio.Succeeds;

    /// <summary>Combines the results for two or more models.</summary>
    public static MembershipRow Of(string setting, IReadOnlyList<MembershipTrial> each) => new(
        setting, each[0].Epsilon, each.Average(one => one.Accuracy), new([.. each.Select(one => one.ByLoss)]), new([.. each.Select(one => one.ByLikelihoodRatio)]));
}

/// <summary>The results of membership attacks on one model.</summary>
/// <param name="Epsilon">
/// The privacy parameter epsilon of the model's training, at delta = 1e-3; null without differential privacy.
/// </param>
/// <param name="Accuracy">The accuracy on examples that the model was not trained on.</param>
/// <param name="ByLikelihoodRatio">The result of the likelihood-ratio attack.</param>
internal sealed record MembershipTrial(double? Epsilon, double Accuracy, MembershipResult ByLoss, MembershipResult ByLikelihoodRatio);
