namespace FedActors.Core.Policy;

/// <summary>What a site brings to protect its data. <see cref="CreateClient"/> makes a client that applies all of it.</summary>
internal sealed record SiteSecurity
{
    /// <summary>Where keys, masks and noise come from; null for a site that takes no masked task.</summary>
    public ISecretRandomness? Secrets { get; init; }

    /// <summary>
    /// The site's identity and how it verifies others; null for a site that takes no masked task and signs no receipt.
    /// </summary>
    public ISiteTrust? Trust { get; init; }

    /// <summary>What the site takes part in; null for anything.</summary>
    public SitePolicy? Policy { get; init; }

    /// <summary>What the site remembers of runs; required with a policy.</summary>
    public ISiteMemory? Memory { get; init; }

    /// <summary>The number of parameters of the site's model, for its policy; null if unknown.</summary>
    public int? Dimension { get; init; }

    /// <summary>What may leave beside updates. A node narrows its policy's list by its disclosure threshold.</summary>
    public MetricsPolicy Metrics { get => field ?? MetricsPolicy.Of(Policy); init; }

    /// <summary>The computation that the site has approved; null for training.</summary>
    public QuerySite? Queries { get; init; }

    public ClientMachine CreateClient(
        ClientId client, long examples, ClientOptions options, Capabilities? capabilities = null, bool isRegion = false)
    {
        Invariant.Require(Policy is null || Memory is not null);
        var rules = new SiteRules(this);
        return new ClientMachine(client, examples, options, capabilities)
        {
            IsRegion = isRegion,
            Secrets = Secrets,
            Trust = Trust,
            Rules = rules,
            Sum = Queries is { } approved ? new QueryClient(approved.IsMasked, Secrets, Trust, rules.AdmitCohort)
                : Secrets is null || Trust is null ? PlainSumClient.Instance : new MaskedClient(Secrets, Trust, rules),
        };
    }
}
