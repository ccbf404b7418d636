namespace FedActors.Node.Admission;

/// <summary>What the admissions of all lanes of a node share.</summary>
/// <param name="HasTrainer">Whether a program's own trainer has the default data.</param>
internal sealed record SiteContext(NodeOptions Options, string Federation, SiteLog Record, SiteLedgers Ledgers, bool HasTrainer)
{
    public Approvals Approvals { get; } = new(Options.State);

    public RunLimit Limit { get; } = new(Options.RunsMax);
}
