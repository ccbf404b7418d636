using System.IO.Enumeration;

namespace FedActors.Core.Policy;

/// <summary>
/// The rules that decide which tasks a site accepts. They are checked at the site before anything is fetched or trained. A
/// policy is an allow-list: without <see cref="Runs"/> it allows no run. Its decisions depend on no state other than
/// <see cref="ISiteMemory"/>.
/// </summary>
internal sealed record SitePolicy
{
    /// <summary>
    /// Wildcard patterns for the allowed run names: * matches any sequence of characters and ? matches one character.
    /// </summary>
    public IReadOnlyList<string> Runs { get; init; } = [];

    /// <summary>
    /// The digests of the models that the site accepts as a starting point when it joins a run. A task must start from one of
    /// these models unless the site has already taken part in the run. An empty list allows any model.
    /// </summary>
    public IReadOnlyList<Sha256Digest> Models { get; init; } = [];

    /// <summary>The allowed parameter counts of a model; an empty list allows any count.</summary>
    public IReadOnlyList<int> Dimensions { get; init; } = [];

    /// <summary>The minimum number of updates in any released sum that includes this site's update.</summary>
    public int CohortMin { get; init; } = 1;

    /// <summary>The weakest unit of differential privacy (example or client) that the site accepts.</summary>
    public PrivacyUnit PrivacyRequired { get; init; }

    /// <summary>
    /// The maximum epsilon budget of a run. Null sets no limit and also allows runs without differential privacy.
    /// </summary>
    public double? EpsilonMax { get; init; }

    /// <summary>
    /// The maximum total epsilon that this site may spend across all runs, at <see cref="TotalDelta"/>; null for no limit.
    /// </summary>
    public double? TotalEpsilonMax { get; init; }

    /// <summary>The delta at which <see cref="TotalEpsilonMax"/> applies, in (0, 1).</summary>
    public double TotalDelta { get; init; } = 1e-5;

    /// <summary>The maximum clip bound. Null sets no limit and also allows runs without clipping.</summary>
    public double? ClipMax { get; init; }

    /// <summary>The minimum noise multiplier. Null sets no limit and also allows runs without noise.</summary>
    public double? NoiseMin { get; init; }

    public bool EncryptionRequired { get; init; }

    public MaskStrength Masks { get; init; } = new();

    public bool ReceiptsRequired { get; init; }

    /// <summary>The maximum number of rounds that this site starts per day; null for no limit.</summary>
    public int? RoundsPerDay { get; init; }

    public MetricsPolicy Metrics { get; init; } = new();

    /// <summary>Wildcard patterns for the settings that a run may pass to the site's script.</summary>
    internal IReadOnlyList<string> ScriptSettings { get; init; } = [];

    /// <summary>Wildcard patterns for the arguments that a run may pass to the site's script.</summary>
    internal IReadOnlyList<string> ScriptArguments { get; init; } = [];

    /// <summary>Wildcard patterns for the kinds of analysis that a run may perform.</summary>
    internal IReadOnlyList<string> Analyses { get; init; } = [];

    /// <summary>Returns the first rule that the task violates, or null. It does not record the round as started.</summary>
    /// <param name="dimension">The number of parameters in this site's model; null if unknown.</param>
    public PolicyRefusal? Judge(ClientMessage.TrainTask task, int? dimension, ISiteMemory memory)
    {
        if (task.Terms is not { } terms)
        {
            return new PolicyRefusal("terms", "the task does not state its run's terms, so this site's policy cannot be "
                + "checked; upgrade the seed nodes, or remove node.policy");
        }

        MaskPlan? masks = task.Masked is { } masked ? MaskPlan.Of(masked.Setting)
            : task.Query is { IsMasked: true } ? MaskPlan.OfFixedCohort(terms.Cohort) : null;
        return JudgeName(terms.RunId) ?? (task.Query is null ? JudgeRun(task, terms, dimension, memory) : null) ?? JudgeCohort(terms, masks)
            ?? JudgePrivacy(task, terms, asksForNoise: task.Masked?.NoiseDeviation is not null) ?? JudgeTotal(task, terms, memory)
            ?? JudgeTransport(terms, task.HidesUpdate || task.IsKept, masks);
    }

    /// <summary>
    /// Returns the first rule that a run's terms violate, before any task exists. The rules on starting models and rounds per
    /// day are checked later, for each task.
    /// </summary>
    internal PolicyRefusal? JudgePromises(RunTerms terms, LocalTraining local, bool isMasked, MaskPlan? masks, ISiteMemory memory)
    {
        var task = new ClientMessage.TrainTask(default, default, 0, local, TimeSpan.Zero, Terms: terms);
        return JudgeName(terms.RunId) ?? JudgeCohort(terms, masks) ?? JudgePrivacy(task, terms, asksForNoise: true)
            ?? JudgeTotal(task, terms, memory) ?? JudgeTransport(terms, isMasked, masks);
    }

    internal PolicyRefusal? JudgeName(string run) =>
        Runs.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, run, ignoreCase: false)) ? null : new PolicyRefusal(
            "runs", $"run {run}: its name is not listed; this site allows "
                + $"{(Runs.Count == 0 ? "no run at all: add the allowed runs to policy.runs" : string.Join(", ", Runs))}");

    private PolicyRefusal? JudgeTransport(RunTerms terms, bool isMasked, MaskPlan? masks) =>
        EncryptionRequired && !isMasked ? Refusal("encryption-required", terms, "its updates are not masked", "masked updates")
        : masks is not null && Masks.Judge(masks) is var (found, allowed) ? Refusal("masks", terms, found, allowed)
        : ReceiptsRequired && terms.Receipts == ReceiptDemand.Off ? Refusal("receipts-required", terms, "it keeps no receipts", "run.receipts = accepted or required")
        : null;

    private PolicyRefusal? JudgeRun(ClientMessage.TrainTask task, RunTerms terms, int? dimension, ISiteMemory memory)
    {
        if (task.Masked is { } masked && masked.Setting.RunId != terms.RunId)
        {
            return Refusal("runs", terms, $"its masks belong to run {masked.Setting.RunId}", "only masks of the same run");
        }

        // A run may change its initial model until its first commit, so the starting model of round 1 is always checked.
        bool isFollowed = memory.Find(terms.RunId) is not null && task.Key.Round.Value > 1;
        if (Models.Count > 0 && !Models.Contains(task.Model) && !isFollowed)
        {
            return Refusal("models", terms, "this site would join the run starting from model "
                + $"{task.Model}", string.Join(", ", Models));
        }

        if (Dimensions.Count == 0 || (dimension is { } known && Dimensions.Contains(known)))
        {
            return null;
        }

        string count = dimension is null ? "an unknown number of" : $"{dimension}";
        return Refusal("models", terms, $"its model has {count} parameters", InvariantText.Join(", ", Dimensions));
    }

    /// <summary>
    /// Checks the minimum number of updates in a sum. Even in a large cohort, a sum could contain only this site's update.
    /// </summary>
    private PolicyRefusal? JudgeCohort(RunTerms terms, MaskPlan? masks)
    {
        int least = Math.Min(Math.Min(terms.Cohort, terms.UploadsMin), masks?.SurvivorsMin ?? int.MaxValue);
        return least >= CohortMin ? null
            : Refusal("cohort-min", terms, $"a sum of as few as {least} updates may be released (cohort {terms.Cohort}, "
                + $"run.uploads-min {terms.UploadsMin})", $"{CohortMin} or more");
    }

    private PolicyRefusal? JudgePrivacy(ClientMessage.TrainTask task, RunTerms terms, bool asksForNoise)
    {
        PrivacyTerms? privacy = terms.Privacy;
        ExamplePrivacy? own = task.Local.ExamplePrivacy;
        // A clip bound without noise gives no privacy.
        PrivacyUnit unit = privacy is { NoiseMultiplier: > 0 } ? privacy.Unit : own is { NoiseMultiplier: > 0 } ? PrivacyUnit.Example : PrivacyUnit.None;
        if (unit < PrivacyRequired)
        {
            return Refusal("privacy-required", terms, $"it has {Word(unit)} privacy", $"only {Word(PrivacyRequired)} privacy or stronger");
        }

        if (privacy?.Mechanism == PrivacyMechanism.Distributed && !asksForNoise)
        {
            // The run claims that the sites add the noise, but this site is not asked to add any.
            return Refusal("privacy-required", terms, "it claims distributed noise, but this task requests none",
                "only tasks that require the site to add its share of the noise");
        }

        if (!(EpsilonMax is not { } epsilon || privacy?.EpsilonMax <= epsilon))
        {
            return Refusal("epsilon-max", terms, "its epsilon budget is "
                + $"{(privacy is null ? "unlimited" : $"{privacy.EpsilonMax:R}")}", $"at most {EpsilonMax}");
        }

        double multiplier = MultiplierOf(task, privacy);
        if (EpsilonMax is { } most && OneRound(multiplier, terms.Cohort, privacy!) is var one && one > most)
        {
            // Refuse the run if a single round already exceeds the epsilon budget.
            return Refusal("epsilon-max", terms, $"one round costs epsilon {one:0.####} at its noise multiplier of {multiplier:0.####}", $"at most {EpsilonMax} for a run");
        }

        if (!(ClipMax is not { } clip || task.Local.ClipNorm <= clip))
        {
            return Refusal("clip-max", terms, "updates are "
                + $"{(task.Local.ClipNorm is { } bound ? $"clipped to {bound:R}" : "not clipped")}", $"at most {ClipMax}");
        }

        return NoiseMin is not { } noise || multiplier >= noise ? null : Refusal("noise-min", terms, $"its noise multiplier is {multiplier:R}", $"at least {noise:R}");
    }

    /// <summary>
    /// Returns this site's privacy cost for one release of the round's sum: 1 / z^2, where z is the noise multiplier, or 0
    /// without client-level privacy.
    /// </summary>
    internal static double CostOf(ClientMessage.TrainTask task) =>
        task.Terms?.Privacy is { Unit: PrivacyUnit.Client } privacy && MultiplierOf(task, privacy) is > 0 and var multiplier ? 1 / (multiplier * multiplier) : 0;

    /// <summary>
    /// Checks the site's total privacy budget. Several runs can each stay within their own budget and still exceed the site's
    /// budget together.
    /// </summary>
    private PolicyRefusal? JudgeTotal(ClientMessage.TrainTask task, RunTerms terms, ISiteMemory memory)
    {
        if (TotalEpsilonMax is not { } most)
        {
            return null;
        }

        double cost = CostOf(task), after = cost == 0 ? double.PositiveInfinity : memory.Spent.With(cost).Epsilon(TotalDelta);
        return after <= most ? null : Refusal("total-epsilon-max", terms,
            "after this round, the total epsilon that all runs have spent on this site would be "
            + $"{(cost == 0 ? "unbounded" : $"{after:0.####}")}", $"at most {most} at delta {TotalDelta}");
    }

    /// <summary>
    /// Returns the epsilon of one round for the given noise multiplier, using the run's stated population size.
    /// </summary>
    private static double OneRound(double multiplier, int cohort, PrivacyTerms privacy)
    {
        if (!(multiplier > 0 && privacy is { Delta: > 0 and < 1 }))
        {
            return double.PositiveInfinity;
        }

        double rate = privacy.Mechanism == PrivacyMechanism.Distributed ? 1 : Math.Clamp((double)cohort / Math.Max(1, privacy.PopulationSize), 0, 1);
        return new RdpAccountant().Epsilon([new PrivacyEvent.SampledGaussian(Math.Min(multiplier, 1e6), rate, 1)], privacy.Delta);
    }

    /// <summary>
    /// Returns the noise multiplier that the run declares. With distributed noise, the result is capped at the multiplier that
    /// is actually guaranteed, assuming that only the minimum number of honest sites survive and each adds this task's share of
    /// the noise.
    /// </summary>
    private static double MultiplierOf(ClientMessage.TrainTask task, PrivacyTerms? privacy)
    {
        double said = privacy?.NoiseMultiplier ?? task.Local.ExamplePrivacy?.NoiseMultiplier ?? 0;
        return privacy?.Mechanism == PrivacyMechanism.Distributed && task is { Masked: { NoiseDeviation: > 0 } masked, Local.ClipNorm: { } clip }
            ? Math.Min(said, NoiseShare.Multiplier(masked, clip))
            : said;
    }

    private static PolicyRefusal Refusal(string rule, RunTerms terms, string found, string allowed) =>
        new(rule, $"run {terms.RunId}: {found}; this site allows {allowed}");

    private static string Word(PrivacyUnit unit) => unit switch
    {
        PrivacyUnit.Client => "site-level",
        PrivacyUnit.Example => "example-level",
        _ => "no",
    };
}

/// <summary>The reason why a site refuses a task.</summary>
/// <param name="Rule">The name of the violated rule. This is all that the aggregator learns.</param>
/// <param name="Detail">What was found and what the site allows, for the site's own log.</param>
internal sealed record PolicyRefusal(string Rule, string Detail);
