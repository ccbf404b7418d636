namespace FedActors.Core.Policy;

/// <summary>A site's data protection components. <see cref="CreateClient"/> creates a client that applies all of them.</summary>
internal sealed record SiteSecurity
{
    /// <summary>The randomness for keys, masks and noise; null if the site accepts no masked tasks.</summary>
    public ISecretRandomness? Secrets { get; init; }

    /// <summary>
    /// The site's identity and the means to verify other sites' identities; null if the site accepts no masked tasks and signs
    /// no receipts.
    /// </summary>
    public ISiteTrust? Trust { get; init; }

    /// <summary>The site's policy; null accepts every task.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>The site's record of its runs; required if there is a policy.</summary>
    public ISiteMemory? Memory { get; init; }

    /// <summary>
    /// The number of parameters in the site's model, which is checked against the site's policy; null if unknown.
    /// </summary>
    public int? Dimension { get; init; }

    /// <summary>
    /// The policy for the metrics that are sent with updates. On a node, it combines the site policy's allowed metrics with the
    /// node's disclosure threshold.
    /// </summary>
    public MetricsPolicy Metrics { get => field ?? MetricsPolicy.Of(Policy); init; }

    /// <summary>The computation that the site has approved; null for training.</summary>
    public QuerySite? Queries { get; init; }

    public ClientMachine CreateClient(
        ClientId client, long examples, ClientOptions options, Capabilities? capabilities = null, bool isRegion = false)
    {
        (ISiteRules rules, ISumClient sum) = CreateProtection();
        return new ClientMachine(client, examples, options, capabilities)
        {
            IsRegion = isRegion, Secrets = Secrets, Trust = Trust, Rules = rules, Sum = sum,
        };
    }

    private (ISiteRules Rules, ISumClient Sum) CreateProtection()
    {
        Invariant.Require(Policy is null || Memory is not null);
        var rules = new SiteRules(this);
        if (Queries is { } approved)
        {
            SignedCore? core = approved.Core is { } sites ? new(sites, approved.Subject) : null;
            return (rules, new QueryClient(approved.IsMasked, Secrets, Trust, rules.AdmitCohort) { Core = core });
        }

        return (rules, Secrets is null || Trust is null ? PlainSumClient.Instance : new MaskedClient(Secrets, Trust, rules));
    }
}
