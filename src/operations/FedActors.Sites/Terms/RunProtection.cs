namespace FedActors.Sites.Terms;

/// <summary>The protections that a run guarantees for its sites' updates.</summary>
/// <param name="UploadsMin">The minimum number of updates that a round combines.</param>
internal sealed record RunProtection(int Cohort, int UploadsMin, bool IsMasked, ReceiptDemand Receipts)
{
    /// <summary>
    /// The secure aggregation parameters for a full cohort; null if secure aggregation is off or such a round cannot be
    /// planned.
    /// </summary>
    public MaskPlan? Masks { get; init; }

    /// <inheritdoc cref="SecAggOptions.FollowsQuorum"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FollowsQuorum { get; init; }

    public double? ClipNorm { get; init; }

    public PrivacyTerms? Privacy { get; init; }

    public ExamplePrivacy? ExamplePrivacy { get; init; }

    public static RunProtection Of(FederationOptions options) =>
        Of(options.Run) is var training && options is TrainingOptions ? training
        : new(training.Cohort, training.UploadsMin, training.IsMasked, training.Receipts)
        {
            Masks = training.IsMasked ? MaskPlan.OfFixedCohort(training.UploadsMin) : null,
        };

    public static RunProtection Of(RunOptions run) => new(
        ProtectionOffer.CohortOf(run), run.UploadsMin, run.Encryption is not null, run.Receipts)
    {
        Masks = ProtectionOffer.MasksOf(run),
        FollowsQuorum = run.Encryption is { FollowsQuorum: true },
        ClipNorm = run.Privacy?.ClipNorm ?? run.Local.ClipNorm,
        Privacy = ProtectionOffer.PrivacyOf(run),
        ExamplePrivacy = run.Local.ExamplePrivacy,
    };

    /// <summary>
    /// Returns the first rule of a site's policy that these protections violate, or null if they satisfy the policy.
    /// </summary>
    public PolicyRefusal? Judge(SitePolicy policy, string run, ISiteMemory memory) => policy.JudgePromises(
        new RunTerms(run, Cohort, UploadsMin, Privacy, Receipts), new LocalTraining { ClipNorm = ClipNorm, ExamplePrivacy = ExamplePrivacy },
        IsMasked, Masks, memory);

    /// <inheritdoc cref="RunDescription.Violation"/>
    public string? Violation(ClientMessage.TrainTask task, RunTerms terms)
    {
        if (Privacy is { } promised)
        {
            // Compare the privacy terms except the clip bound, which changes every round if it is adaptive. The quorum is not
            // checked, because a private round may select fewer sites.
            return terms.Privacy is { } given && given with { ClipNorm = promised.ClipNorm } == promised ? null
                : "its differential privacy settings differ from the run's description";
        }

        return task.Local.ExamplePrivacy != ExamplePrivacy ? "its example privacy settings differ from the run's description"
            : ClipNorm is { } bound && !(task.Local.ClipNorm <= bound) ? $"it does not clip updates to a norm of {bound}"
            : terms.UploadsMin < UploadsMin ? $"its round may combine as few as {terms.UploadsMin} updates"
            : IsWeakenedBy(task.Masked?.Setting) ? "its masks allow a sum of only two sites"
            : null;
    }

    private bool IsWeakenedBy(SecAggSetting? masks) =>
        masks?.SurvivorsMin == SecAggSetting.PairSize && Masks?.SurvivorsMin > SecAggSetting.PairSize;
}
