namespace FedActors.Federation.Sites;

/// <summary>The rules under which a site offers one data set.</summary>
internal sealed record DataSetRules
{
    public const int CellMinDefault = 5;

    /// <summary>Which runs may use it, and what may leave; null for any run and everything.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>The fewest rows on which a name or figure that leaves may rest. It holds without a policy too.</summary>
    public int CellMin { get; init; } = CellMinDefault;

    public ApprovalMode Approval { get; init; }

    /// <summary>What may be learnt about its examples over all tasks; null keeps the account and sets no bound.</summary>
    public ExampleBudget? ExampleBudget { get; init; }

    /// <summary>Whether losses leave although a task has example privacy.</summary>
    public bool TellsLosses { get; init; }

    /// <summary>What may leave beside updates.</summary>
    public MetricsPolicy Metrics => MetricsPolicy.Of(Policy) with { CellMin = CellMin };
}
