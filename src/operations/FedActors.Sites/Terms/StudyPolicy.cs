using System.IO.Enumeration;
using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Terms;

/// <summary>Applies a site's rules to a run of analyses, before any data are read.</summary>
internal static class StudyPolicy
{
    private const SiteMetrics Needed = SiteMetrics.Columns | SiteMetrics.Examples;
    private const SiteMetrics Scores = SiteMetrics.TestLoss | SiteMetrics.TestAccuracy | SiteMetrics.TestScores;

    /// <summary>Returns the first rule that the run violates, or null if it complies.</summary>
    /// <param name="forOperator">
    /// A clause for the seed node that names the setting. It discloses nothing about the site's rows.
    /// </param>
    public static PolicyRefusal? Validate(
        RunDescription run, StudyPlan plan, AnalysisNeeds needs, DataSetRules rules, out string? forOperator)
    {
        (string Rule, string Problem)? broken = OwnRule(plan, Required(needs, run.Protection.IsMasked), rules)
            ?? OverlapRule(plan, Math.Min(rules.SitesPerPerson, run.Sites?.Count ?? int.MaxValue));
        PolicyRefusal? refusal = rules.Policy?.JudgeName(run.Run);
        if (refusal is null && broken is var (rule, problem))
        {
            forOperator = $"policy: {rule}: {problem}";
            return new PolicyRefusal(rule, $"run {run.Run}: {problem}");
        }

        // An empty run history is sufficient here. Only the privacy budget check reads the history, and a policy with a budget
        // has already rejected this run above.
        refusal ??= ForQueries(rules.Policy, plan.Privacy is not null) is { } policy
            ? run.Protection.Judge(policy, run.Run, new SiteMemory(() => default))
            : null;
        forOperator = refusal is null ? null : $"policy: {refusal.Rule}";
        return refusal;
    }

    /// <summary>Whether a site takes part in this kind of study without noise.</summary>
    public static bool AllowsExact(DataSetRules rules, string kind) =>
        !rules.RequiresPrivacy && (rules.Policy is not { } policy || Lists(policy, kind));

    /// <summary>Returns the permissions that every site must grant.</summary>
    public static SitePermissions Required(AnalysisNeeds needs, bool isMasked) =>
        needs.Permissions | (needs.GrowsTrees && !isMasked ? SitePermissions.UnmaskedHistograms : 0);

    /// <summary>
    /// Returns a site's policy without the rules for model updates. A study's privacy is checked in its review.
    /// </summary>
    public static SitePolicy? ForQueries(SitePolicy? policy, bool isPrivate = false) => policy is null ? null
        : !isPrivate ? policy with { ClipMax = null }
        : policy with { ClipMax = null, PrivacyRequired = PrivacyUnit.None, EpsilonMax = null, NoiseMin = null };

    /// <summary>
    /// Returns the site's permissions for computations: those in its <c>permissions</c> setting plus those implied by its
    /// <c>metrics</c> setting.
    /// </summary>
    public static SitePermissions PermissionsOf(DataSetRules rules) => rules.Permissions
        | (rules.Metrics is { Noise: 0 } exact && exact.Allows(SiteMetrics.TestScores) ? SitePermissions.TestScores : 0)
        | (rules.Metrics is { Noise: 0 } all && all.Allows(Scores | SiteMetrics.Examples) ? SitePermissions.FiguresBySite : 0);

    /// <summary>Whether a contest may have trees among its candidates.</summary>
    public static bool AllowsTrees(DataSetRules rules) => rules.Policy is null || Lists(rules.Policy, StudyPlan.TreesKind);

    private static string NameWork(StudyPlan plan) => plan switch
    {
        { TrainsTrees: true } => "trees",
        { TrainsModel: true } => "automatic models",
        { ScoresModel: true } => "scores",
        _ => "analyses",
    };

    private static (string Rule, string Problem)? OwnRule(StudyPlan plan, SitePermissions required, DataSetRules rules)
    {
        if (plan.Privacy is { } privacy && PrivacyRule(privacy, rules.Policy) is { } weak)
        {
            return weak;
        }

        if (plan.Privacy is null && rules.RequiresPrivacy)
        {
            return ("privacy-required",
                $"{NameWork(plan)} are computed without noise, but the site requires differential "
                + "privacy in "
                + (rules.ExampleBudget is null ? "node.policy.privacy" : "node.example-privacy")
                    + (plan.CountsPeople ? "; add --epsilon 0.1" : "; set person-privacy.epsilon"));
        }

        if (rules.Policy is { } policy && plan.Analyses.FirstOrDefault(analysis => !Lists(policy, analysis.Kind)) is { } unlisted)
        {
            return ("analyses", $"the site must add \"{SafeText.Line(unlisted.Kind)}\" to node.policy.analyses"
                + (plan is { CountsPeople: true, Privacy: not null } && rules.CountOffer is not null
                    ? "; its offer of counts applies with --project none" : ""));
        }

        if (plan.Privacy is not null)
        {
            return null;
        }

        if (!rules.Metrics.Allows(Needed))
        {
            return ("metrics",
                $"{NameWork(plan)} disclose column names and row counts, so the site must add "
                + "\"columns\" and \"examples\" to node.policy.metrics");
        }

        SitePermissions lacking = required & ~rules.Permissions;
        string instead = !lacking.HasFlag(SitePermissions.UnmaskedHistograms) ? ""
            : $", or the run must use secure aggregation, which needs {SecAggSetting.CohortMin} or more sites";
        return PermissionNames.Of(lacking) is [_, ..] names
            ? ("permissions", $"the site must add {string.Join(" and ", names)} to node.policy.permissions{instead}") : null;
    }

    private static (string Rule, string Problem)? PrivacyRule(PersonPrivacy privacy, SitePolicy? policy) => policy switch
    {
        { PrivacyRequired: PrivacyUnit.Client } or { TotalEpsilonMax: not null } =>
            ("privacy-required", "person-privacy protects people, but node.policy.privacy requires privacy for the whole site"),
        { EpsilonMax: { } most } when privacy.Epsilon > most => ("epsilon-max", $"the site allows an epsilon of {most} per run"),
        { NoiseMin: { } least } when StudyNoise.Multiplier(privacy.Epsilon, privacy.Delta) < least =>
            ("noise-min", $"the site requires a noise multiplier of {least}; lower the epsilon"),
        _ => null,
    };

    private static (string Rule, string Problem)? OverlapRule(StudyPlan plan, int least) =>
        plan.Privacy?.SitesPerPerson < least
            ? ("sites-per-person", $"the site shares people with others; set person-privacy.sites-per-person = {least}") : null;

    private static bool Lists(SitePolicy policy, string kind) =>
        policy.Analyses.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, kind, ignoreCase: false));
}
