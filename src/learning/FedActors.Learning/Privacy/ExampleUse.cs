namespace FedActors.Learning.Privacy;

/// <summary>Computes the events to record in the privacy ledger for a task with example-level differential privacy.</summary>
internal static class ExampleUse
{
    /// <summary>
    /// Returns the privacy events for all steps that a task may take. Steps are counted even if the deadline later prevents
    /// them from running, because the ledger is written before training.
    /// </summary>
    /// <param name="examples">The site's number of examples, at least 1.</param>
    public static IReadOnlyList<PrivacyEvent> Of(LocalTraining local, long examples)
    {
        ExamplePrivacy privacy = local.ExamplePrivacy ?? throw new ArgumentException("Privacy accounting requires a task that "
            + "uses example privacy.", nameof(local));
        int steps = local.GradientOnly ? 1 : local.StepsOn(examples);
        return privacy.Mechanism == ExampleMechanism.Ftrl
            ? Trees(privacy, steps, local.StepsPerPass(examples))
            : [new PrivacyEvent.SampledGaussian(privacy.NoiseMultiplier, local.SamplingRateOn(examples), steps)];
    }

    /// <summary>Returns the events for several identical tasks.</summary>
    /// <param name="tasks">The number of tasks, at least 1.</param>
    public static IReadOnlyList<PrivacyEvent> Of(LocalTraining local, long examples, int tasks) =>
    [
        .. Of(local, examples).Select(use => use switch
        {
            PrivacyEvent.SampledGaussian s => new PrivacyEvent.SampledGaussian(s.NoiseMultiplier, s.SamplingRate, s.Count * tasks),
            PrivacyEvent.Tree t => new PrivacyEvent.Tree(t.NoiseMultiplier, t.Steps, checked(((t.Restarts + 1) * tasks) - 1), t.Participations, t.Separation),
            _ => use,
        }),
    ];

    /// <summary>
    /// Returns the privacy events of the DP-FTRL noise trees. Batches repeat in a fixed order, so two steps that use the same
    /// example are a whole epoch apart.
    /// </summary>
    private static List<PrivacyEvent> Trees(ExamplePrivacy privacy, int steps, int stepsPerPass)
    {
        long most = privacy.RestartEpochs == 0 ? steps : Math.Min(steps, (long)privacy.RestartEpochs * stepsPerPass);
        var trees = new List<PrivacyEvent> { Tree(most, (int)(steps / most)) };
        if (steps % most is var rest and not 0)
        {
            trees.Add(Tree(rest, 1));
        }

        return trees;

        PrivacyEvent Tree(long leaves, int count) => new PrivacyEvent.Tree(
            privacy.NoiseMultiplier, leaves, count - 1, (int)((leaves + stepsPerPass - 1) / stepsPerPass), stepsPerPass - 1);
    }
}
