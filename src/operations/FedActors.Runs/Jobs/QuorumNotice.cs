namespace FedActors.Runs.Jobs;

/// <summary>Says why a model's run cannot do without any of its sites. An analysis always needs all of them.</summary>
internal static class QuorumNotice
{
    /// <summary>Returns one sentence with its fix, or nothing if the run survives a dropout.</summary>
    /// <param name="policyMin">The largest <c>node.policy.cohort-min</c> of the sites, as far as it is known.</param>
    public static IEnumerable<string> Describe(FederationOptions run, int sites, int policyMin = 1)
    {
        if (sites > 1 && !run.HasFixedSites && !run.Run.IsEvaluation && Explain(run, sites, policyMin) is var (what, fix))
        {
            yield return $"{what}, so the run waits while one is absent. To survive a dropout, {fix}.";
        }
    }

    private static (string What, string Fix)? Explain(FederationOptions options, int sites, int policyMin)
    {
        RunOptions run = options.Run;
        string all = $"all {sites} sites";
        return run switch
        {
            { Encryption: not null } when options is TrainingOptions && Steering.MaskedMin(run) >= sites =>
                ($"Secure aggregation needs {all} to begin a round", "add a site"),
            _ when Math.Max(run.UploadsMin, run.MembersNeeded(hasRounds: true)) < sites => null,
            { Rule: { } rule } when rule.UpdatesMin >= sites =>
                ($"aggregation.rule = {rule.Name} needs {all} in every round ({rule.UpdatesMinReason})",
                    "add a site, or choose a rule that needs fewer"),
            { Privacy: not null } =>
                ($"The privacy of privacy.mechanism is planned for {all}", "state a lower run.members-min and run.uploads-min"),
            _ when policyMin >= sites => ($"node.policy.cohort-min needs {all} in every round", "add a site"),
            _ when run.UploadsMin >= sites => ($"run.uploads-min needs {all} in every round", "add a site, or lower it"),
            _ => ($"run.members-min needs {all} for every round", "set run.members-expected instead"),
        };
    }
}
