namespace FedActors.Configuration.Tabular;

/// <summary>The rules under which a site offers one data set.</summary>
internal sealed record DataSetRules
{
    /// <summary>The name of the data set that a node's <c>data</c> section describes.</summary>
    public const string DefaultName = "default";

    public const int CellMinDefault = FederationOptions.CellMinDefault;

    /// <summary>Which runs may use the data set and what may be disclosed; null allows everything.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>
    /// The disclosure threshold: the minimum number of rows that any disclosed name or statistic must be based on. It applies
    /// even without a policy.
    /// </summary>
    public int CellMin { get; init; } = CellMinDefault;

    /// <summary>
    /// The threshold for a training run's sums and metrics, which count rows. A node raises it for a run in which people have
    /// several rows. This property is not a configuration setting.
    /// </summary>
    public int RowsMin { get => Math.Max(field, CellMin); init; }

    /// <summary>Where the rows of a masked study are counted for <see cref="CellMin"/>.</summary>
    public ThresholdScope CellMinScope { get; init; }

    /// <summary>What becomes of the values of short lists that no other site has.</summary>
    public OwnValueRule OwnValues { get; init; }

    public ApprovalMode Approval { get; init; }

    /// <summary>Whether the site declines runs that no member of an approved project has signed.</summary>
    public bool RequiresProject { get; init; }

    /// <summary>Whether a run's code may use installed packages whose versions differ from those that it states.</summary>
    public bool AcceptsOtherVersions { get; init; }

    /// <summary>Whether the node reports its machine and the times of its tasks to the operators.</summary>
    public bool TellsMachine { get; init; } = true;

    /// <summary>The additional permissions granted to analyses. They also apply without a policy.</summary>
    public SitePermissions Permissions { get; init; }

    /// <summary>
    /// The example-level privacy budget across all tasks. If null, privacy spending is still recorded but is not limited.
    /// </summary>
    public ExampleBudget? ExampleBudget { get; init; }

    /// <summary>How many other sites may collude with the seed node in a run with <c>person-privacy</c>, if stated.</summary>
    public int? Colluders { get; init; }

    /// <summary>Whether the site describes its table for training in rounds.</summary>
    public bool DescribesTable => Metrics.Allows(SiteMetrics.Columns) && ExampleBudget is null;

    /// <summary>The total epsilon of noisy counts that need no approval; null if the site offers none.</summary>
    public double? CountOffer { get; init; }

    /// <summary>The lowest <c>person-privacy.sites-per-person</c> that a run may have.</summary>
    public int SitesPerPerson { get; init; } = 1;

    /// <summary>
    /// Whether the site spends its budget on runs with <c>person-privacy</c>. Training must then not give away the counts that
    /// those runs pay for.
    /// </summary>
    public bool AnswersPrivately => ExampleBudget is not null && (CountOffer is not null || Policy is { Analyses: [_, ..] });

    public bool RequiresPrivacy => ExampleBudget is not null || Policy is { PrivacyRequired: not PrivacyUnit.None }
        or { EpsilonMax: not null } or { TotalEpsilonMax: not null } or { NoiseMin: not null };

    /// <summary>Whether losses are reported even if a task uses example-level privacy.</summary>
    public bool TellsLosses { get; init; }

    /// <summary>The metrics that may be sent with updates. A site that answers privately must list counts.</summary>
    public MetricsPolicy Metrics => (MetricsPolicy.Of(Policy) with { CellMin = RowsMin })
        .Within(AnswersPrivately && Policy is null ? ~(SiteMetrics.Examples | SiteMetrics.Steps) : SiteMetrics.All);

    /// <summary>A site shares the noise of a model only if it has said so. Analyses share theirs by default.</summary>
    public int ChooseColluders(StudyPlan plan) =>
        Colluders ?? (plan.HoldsOut ? PersonPrivacy.AllSites : PersonPrivacy.ColludersDefault);

    /// <summary>The fewest sites that the policy allows in a sum.</summary>
    public int SitesMin => Math.Max(Policy?.CohortMin ?? 1, Policy?.Masks.CountSitesNeeded() ?? 1);

    /// <summary>A policy that demands several sites in every sum overrides the permission.</summary>
    public bool PermitsOwnSums => SitesMin == 1 && Permissions.HasFlag(SitePermissions.OwnSums);

    /// <summary>The request that a steward approves for a training run does not state this consent.</summary>
    public bool PermitsOwnSumsInTraining => PermitsOwnSums && Approval == ApprovalMode.Automatic;
}

internal enum ApprovalMode { Automatic, Manual }

internal enum ThresholdScope { Site, AllSites }

internal enum OwnValueRule { Withhold, Disclose }

/// <summary>A site's lifetime budget for example-level privacy, across all tasks.</summary>
/// <param name="Delta">The delta at which epsilon is computed, in (0, 1). It is set by the site, not by the task.</param>
internal sealed record ExampleBudget(double EpsilonMax, double Delta);
