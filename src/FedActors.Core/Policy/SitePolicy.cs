using System.IO.Enumeration;

namespace FedActors.Core.Policy;

/// <summary>
/// What a site takes part in, decided at the site before anything is fetched or trained. A policy allows only what it names: without
/// <see cref="Runs"/> it allows no run. Pure but for <see cref="ISiteMemory"/>.
/// </summary>
public sealed record SitePolicy
{
    /// <summary>Names of the runs allowed, with * for any characters and ? for one.</summary>
    public IReadOnlyList<string> Runs { get; init; } = [];

    /// <summary>
    /// Models that a run may be joined at: its task must start from one of them, or the site must have taken part in the run before. Empty
    /// allows any.
    /// </summary>
    public IReadOnlyList<Sha256Digest> Models { get; init; } = [];

    /// <summary>How many parameters a model may have; empty allows any number.</summary>
    public IReadOnlyList<int> Dimensions { get; init; } = [];

    /// <summary>The fewest updates among which one of this site may be released.</summary>
    public int CohortMin { get; init; } = 1;

    /// <summary>Whose presence must be hidden at least.</summary>
    public PrivacyUnit PrivacyRequired { get; init; }

    /// <summary>The most epsilon a run may be allowed to spend; null for any, and for runs that promise none.</summary>
    public double? EpsilonMax { get; init; }

    /// <summary>The most epsilon that all runs together may spend on this site's taking part, at <see cref="TotalDelta"/>; null for any.</summary>
    public double? TotalEpsilonMax { get; init; }

    /// <summary>The delta at which <see cref="TotalEpsilonMax"/> is meant, above 0 and below 1.</summary>
    public double TotalDelta { get; init; } = 1e-5;

    /// <summary>The greatest clip bound; null for any, and for none.</summary>
    public double? ClipMax { get; init; }

    /// <summary>The smallest noise multiplier; null for any, and for none.</summary>
    public double? NoiseMin { get; init; }

    public bool EncryptionRequired { get; init; }

    public MaskStrength Masks { get; init; } = new();

    public bool ReceiptsRequired { get; init; }

    /// <summary>How many rounds this site may begin on one day; null for any number.</summary>
    public int? RoundsPerDay { get; init; }

    public MetricsPolicy Metrics { get; init; } = new();

    /// <summary>Patterns of the settings that a run may pass to the site's script.</summary>
    internal IReadOnlyList<string> ScriptSettings { get; init; } = [];

    /// <summary>Patterns of the arguments that a run may pass to the site's script.</summary>
    internal IReadOnlyList<string> ScriptArguments { get; init; } = [];

    /// <summary>Patterns of the kinds of analysis that a run may compute.</summary>
    internal IReadOnlyList<string> Analyses { get; init; } = [];

    /// <summary>The first rule that the task breaks; null where it keeps them all. Which rounds were begun is not changed.</summary>
    /// <param name="dimension">d of this site's model; null where it is not known.</param>
    public PolicyRefusal? Judge(ClientMessage.TrainTask task, int? dimension, ISiteMemory memory)
    {
        if (task.Terms is not { } terms)
        {
            return new PolicyRefusal("terms", "the task does not say what its run promises; upgrade the seeds, or remove the policy");
        }

        MaskPlan? masks = task.Masked is { } masked ? MaskPlan.Of(masked.Setting)
            : task.Query is { IsMasked: true } ? MaskPlan.OfFixedCohort(terms.Cohort) : null;
        return JudgeName(terms.RunId) ?? (task.Query is null ? JudgeRun(task, terms, dimension, memory) : null) ?? JudgeCohort(terms, masks)
            ?? JudgePrivacy(task, terms, asksForNoise: task.Masked?.NoiseDeviation is not null) ?? JudgeTotal(task, terms, memory)
            ?? JudgeTransport(terms, task.HidesUpdate || task.IsKept, masks);
    }

    /// <summary>The first rule that a run breaks by its promises alone, before there is a task. Models and rounds per day are judged by task.</summary>
    internal PolicyRefusal? JudgePromises(RunTerms terms, LocalTraining local, bool isMasked, MaskPlan? masks, ISiteMemory memory)
    {
        var task = new ClientMessage.TrainTask(default, default, 0, local, TimeSpan.Zero, Terms: terms);
        return JudgeName(terms.RunId) ?? JudgeCohort(terms, masks) ?? JudgePrivacy(task, terms, asksForNoise: true)
            ?? JudgeTotal(task, terms, memory) ?? JudgeTransport(terms, isMasked, masks);
    }

    internal PolicyRefusal? JudgeName(string run) =>
        Runs.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, run, ignoreCase: false)) ? null : new PolicyRefusal(
            "runs", $"run {run}: its name is not listed; this site allows {(Runs.Count == 0 ? "no run at all: name some in policy.runs" : string.Join(", ", Runs))}");

    private PolicyRefusal? JudgeTransport(RunTerms terms, bool isMasked, MaskPlan? masks) =>
        EncryptionRequired && !isMasked ? Refusal("encryption-required", terms, "its updates are not masked", "masked updates")
        : masks is not null && Masks.Judge(masks) is var (found, allowed) ? Refusal("masks", terms, found, allowed)
        : ReceiptsRequired && terms.Receipts == ReceiptDemand.Off ? Refusal("receipts-required", terms, "it keeps no receipts", "run.receipts = accepted or required")
        : null;

    private PolicyRefusal? JudgeRun(ClientMessage.TrainTask task, RunTerms terms, int? dimension, ISiteMemory memory)
    {
        if (task.Masked is { } masked && masked.Setting.RunId != terms.RunId)
        {
            return Refusal("runs", terms, $"its masks are those of run {masked.Setting.RunId}", "one name for both");
        }

        // The first round starts from the first model, which a run may change for as long as nothing is committed.
        bool isFollowed = memory.Find(terms.RunId) is not null && task.Key.Round.Value > 1;
        if (Models.Count > 0 && !Models.Contains(task.Model) && !isFollowed)
        {
            return Refusal("models", terms, $"it begins here with model {task.Model}", string.Join(", ", Models));
        }

        return Dimensions.Count > 0 && !(dimension is { } known && Dimensions.Contains(known))
            ? Refusal("models", terms, $"its model has {(dimension is null ? "an unknown number of" : $"{dimension}")} parameters", string.Join(", ", Dimensions))
            : null;
    }

    /// <summary>The cohort may be large and the sum still one site's own: what counts is how few may be in it.</summary>
    private PolicyRefusal? JudgeCohort(RunTerms terms, MaskPlan? masks)
    {
        int least = Math.Min(Math.Min(terms.Cohort, terms.UploadsMin), masks?.SurvivorsMin ?? int.MaxValue);
        return least >= CohortMin ? null
            : Refusal("cohort-min", terms, $"a sum of {least} updates may be released (cohort {terms.Cohort}, run.uploads-min {terms.UploadsMin})", $"{CohortMin} or more");
    }

    private PolicyRefusal? JudgePrivacy(ClientMessage.TrainTask task, RunTerms terms, bool asksForNoise)
    {
        PrivacyTerms? privacy = terms.Privacy;
        ExamplePrivacy? own = task.Local.ExamplePrivacy;
        // Without noise there is a clip bound and no privacy.
        PrivacyUnit unit = privacy is { NoiseMultiplier: > 0 } ? privacy.Unit : own is { NoiseMultiplier: > 0 } ? PrivacyUnit.Example : PrivacyUnit.None;
        if (unit < PrivacyRequired)
        {
            return Refusal("privacy-required", terms, $"it hides {Word(unit)}", $"what hides {Word(PrivacyRequired)}");
        }

        if (privacy?.Mechanism == PrivacyMechanism.Distributed && !asksForNoise)
        {
            // The noise is said to be the sites' own, and this one is not asked for any.
            return Refusal("privacy-required", terms, "its noise is distributed, and this task asks for none", "noise that is drawn here");
        }

        if (!(EpsilonMax is not { } epsilon || privacy?.EpsilonMax <= epsilon))
        {
            return Refusal("epsilon-max", terms, $"it may spend epsilon {(privacy is null ? "without a bound" : $"{privacy.EpsilonMax:R}")}", $"at most {EpsilonMax}");
        }

        double multiplier = MultiplierOf(task, privacy);
        if (EpsilonMax is { } most && OneRound(multiplier, terms.Cohort, privacy!) is var one && one > most)
        {
            // A bound that the first round breaks is only a word.
            return Refusal("epsilon-max", terms, $"one round costs epsilon {one:0.####} at its noise multiplier of {multiplier:0.####}", $"at most {EpsilonMax} for a run");
        }

        if (!(ClipMax is not { } clip || task.Local.ClipNorm <= clip))
        {
            return Refusal("clip-max", terms, $"updates are clipped to {(task.Local.ClipNorm is { } bound ? $"{bound:R}" : "nothing")}", $"at most {ClipMax}");
        }

        return NoiseMin is not { } noise || multiplier >= noise ? null : Refusal("noise-min", terms, $"its noise multiplier is {multiplier:R}", $"at least {noise:R}");
    }

    /// <summary>What this site's part in one release of the task's round costs: 1 / z^2, or 0 where nothing hides whether it took part.</summary>
    internal static double CostOf(ClientMessage.TrainTask task) =>
        task.Terms?.Privacy is { Unit: PrivacyUnit.Client } privacy && MultiplierOf(task, privacy) is > 0 and var multiplier ? 1 / (multiplier * multiplier) : 0;

    /// <summary>Runs may each keep their bounds and spend more together than this site allows.</summary>
    private PolicyRefusal? JudgeTotal(ClientMessage.TrainTask task, RunTerms terms, ISiteMemory memory)
    {
        if (TotalEpsilonMax is not { } most)
        {
            return null;
        }

        double cost = CostOf(task), after = cost == 0 ? double.PositiveInfinity : memory.Spent.With(cost).Epsilon(TotalDelta);
        return after <= most ? null : Refusal("total-epsilon-max", terms,
            $"after this round all runs together would have spent {(cost == 0 ? "epsilon without a bound" : $"epsilon {after:0.####}")} on this site", $"at most {most} at delta {TotalDelta}");
    }

    /// <summary>What one round costs at that noise, by what the run says of its population.</summary>
    private static double OneRound(double multiplier, int cohort, PrivacyTerms privacy)
    {
        if (!(multiplier > 0 && privacy is { Delta: > 0 and < 1 }))
        {
            return double.PositiveInfinity;
        }

        double rate = privacy.Mechanism == PrivacyMechanism.Distributed ? 1 : Math.Clamp((double)cohort / Math.Max(1, privacy.PopulationSize), 0, 1);
        return new RdpAccountant().Epsilon([new PrivacyEvent.SampledGaussian(Math.Min(multiplier, 1e6), rate, 1)], privacy.Delta);
    }

    /// <summary>What is said of the noise; where the sites draw it, no more than what the fewest honest survivors would draw as this one is asked to.</summary>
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
        PrivacyUnit.Client => "a centre",
        PrivacyUnit.Example => "an example",
        _ => "nobody",
    };
}

/// <summary>Why a site does not take a task.</summary>
/// <param name="Rule">The rule's name: all that the aggregator is told.</param>
/// <param name="Detail">What was found and what the site allows, as a sentence for its own log.</param>
public sealed record PolicyRefusal(string Rule, string Detail);
