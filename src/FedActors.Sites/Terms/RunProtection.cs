namespace FedActors.Sites.Terms;

/// <summary>What a run promises about the updates of its sites.</summary>
/// <param name="UploadsMin">The fewest updates that a round combines.</param>
internal sealed record RunProtection(int Cohort, int UploadsMin, bool IsMasked, ReceiptDemand Receipts)
{
    /// <summary>The masks of a round with the full cohort; null without masks, or if such a round cannot be planned.</summary>
    public MaskPlan? Masks { get; init; }

    public double? ClipNorm { get; init; }

    public PrivacyTerms? Privacy { get; init; }

    public ExamplePrivacy? ExamplePrivacy { get; init; }

    public static RunProtection Of(FederationOptions options) =>
        Of(options.Run) is var training && options.Study is null ? training
        : new(training.Cohort, training.UploadsMin, training.IsMasked, training.Receipts)
        {
            Masks = training.IsMasked ? MaskPlan.OfFixedCohort(training.UploadsMin) : null,
        };

    public static RunProtection Of(RunOptions run) => new(run.CohortSize, run.UploadsMin, run.Encryption is not null, run.Receipts)
    {
        Masks = MasksOf(run),
        ClipNorm = run.Privacy?.ClipNorm ?? run.Local.ClipNorm,
        Privacy = run.Privacy is not { } promised ? null : new PrivacyTerms(
            PrivacyUnit.Client, promised.Mechanism, promised.ClipNorm, promised.NoiseMultiplier, promised.EpsilonMax, promised.Delta,
            promised.PopulationSize),
        ExamplePrivacy = run.Local.ExamplePrivacy,
    };

    /// <summary>The first rule of a site's policy that a run with these promises breaks; null if it breaks none.</summary>
    public PolicyRefusal? Judge(SitePolicy policy, string run, ISiteMemory memory) => policy.JudgePromises(
        new RunTerms(run, Cohort, UploadsMin, Privacy, Receipts), new LocalTraining { ClipNorm = ClipNorm, ExamplePrivacy = ExamplePrivacy },
        IsMasked, Masks, memory);

    /// <inheritdoc cref="RunDescription.Violation"/>
    public string? Violation(ClientMessage.TrainTask task, RunTerms terms)
    {
        if (Privacy is { } promised)
        {
            // An adaptive bound changes from round to round, and a private round may have fewer slots than the quorum.
            return terms.Privacy is { } given && given with { ClipNorm = promised.ClipNorm } == promised ? null
                : "its differential privacy is not the described one";
        }

        return task.Local.ExamplePrivacy != ExamplePrivacy ? "its example privacy is not the described one"
            : ClipNorm is { } bound && !(task.Local.ClipNorm <= bound) ? $"it does not clip updates to {bound}"
            : terms.UploadsMin < UploadsMin ? $"its round may combine as few as {terms.UploadsMin} updates"
            : null;
    }

    private static MaskPlan? MasksOf(RunOptions run)
    {
        if (run.Encryption is not { } encryption)
        {
            return null;
        }

        try
        {
            // An evaluation asks however many sites are there, so it promises only what its smallest round keeps.
            int cohort = run.IsEvaluation ? Math.Max(run.MembersMin, run.UploadsMin) : run.Versions?.BufferSize ?? run.CohortSize;
            return MaskPlan.Of((encryption with { Dimension = 1 }).TaskFor(
                run.RunId, new RoundNumber(1), 1, default, cohort, Math.Min(run.UploadsMin, cohort), clip: 1, privacy: null).Setting);
        }
        catch (ArgumentException)
        {
            // Sites still judge the masks of each task.
            return null;
        }
    }
}
