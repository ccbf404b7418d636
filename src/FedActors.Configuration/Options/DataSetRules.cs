namespace FedActors.Configuration.Options;

/// <summary>The rules under which a site offers one data set.</summary>
internal sealed record DataSetRules
{
    /// <summary>The name of the data set that a node's <c>data</c> section describes.</summary>
    public const string DefaultName = "default";

    public const int CellMinDefault = 5;

    /// <summary>Which runs may use it, and what may leave; null for any run and everything.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>The fewest rows on which a name or figure that leaves may rest. It holds without a policy too.</summary>
    public int CellMin { get; init; } = CellMinDefault;

    public ApprovalMode Approval { get; init; }

    /// <summary>What analyses may do beyond the usual. It holds without a policy too.</summary>
    public SitePermissions Permissions { get; init; }

    /// <summary>What may be learnt about its examples over all tasks; null keeps the account and sets no bound.</summary>
    public ExampleBudget? ExampleBudget { get; init; }

    /// <summary>Whether losses leave although a task has example privacy.</summary>
    public bool TellsLosses { get; init; }

    /// <summary>What may leave beside updates.</summary>
    public MetricsPolicy Metrics => MetricsPolicy.Of(Policy) with { CellMin = CellMin };
}

internal enum ApprovalMode { Automatic, Manual }

/// <summary>What a site allows to be learnt about each of its examples, over all tasks that it ever takes.</summary>
/// <param name="Delta">At which epsilon is computed, in (0, 1); the site's own and not the task's.</param>
internal sealed record ExampleBudget(double EpsilonMax, double Delta);
