namespace FedActors.Seed.Tables;

/// <summary>
/// Tracks the sites that have not accepted the current run, based on the decision messages that their nodes send periodically.
/// Thread-safe.
/// </summary>
internal sealed class SiteDecisions(TimeProvider time)
{
    private const int NamedMax = 5, ReasonLengthMax = 400;

    // The time after which an unresponsive node's decision is discarded. Nodes resend their decision twice a second.
    private static readonly TimeSpan GoneAfter = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<ClientId, Said> _said = [];
    private IReadOnlyList<string> _only = [];

    /// <summary>
    /// Called with the site's name and a descriptive sentence when a site starts waiting for approval or declines the run.
    /// </summary>
    public Action<string, string>? Changed { get; set; }

    public void Hear(PeerIdentity node, Acceptance decision, string? reason)
    {
        var said = new Said(node.Name, decision, ShownText.OneLine(reason ?? "", ReasonLengthMax, '?').Replace('`', '\''), time.GetTimestamp());
        bool isNews;
        lock (_gate)
        {
            if (!Matters(node.Name))
            {
                return;
            }

            // A site that is re-reading its data keeps its earlier refusal.
            Said? before = _said.GetValueOrDefault(node.Client!.Value);
            said = decision == Acceptance.Considering && before is { Decision: Acceptance.Declined } ? before with { At = said.At } : said;
            isNews = said.Sentence != before?.Sentence && decision is Acceptance.Waiting or Acceptance.Declined;
            _said[node.Client.Value] = said;
        }

        if (isNews)
        {
            Changed?.Invoke(node.Name, said.Sentence);
        }
    }

    /// <summary>Clears all decisions, because sites must decide again on a new run or description.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            _said.Clear();
            _only = [];
        }
    }

    /// <summary>Limits reporting to the sites that take part in the current run. An empty list means all sites.</summary>
    public void Restrict(IReadOnlyList<string> sites) => _gate.Read(() => _only = sites);

    /// <summary>
    /// The number of connected sites whose policy refuses the run. They count towards <c>run.members-min</c>, because waiting
    /// for them would not help.
    /// </summary>
    public int RefusedByPolicy => Current().Count(said => said.Decision == Acceptance.Declined && said.Reason.StartsWith("policy: ", StringComparison.Ordinal));

    /// <summary>The sites that are waiting for manual approval or have declined the run.</summary>
    public IEnumerable<string> Objecting => Current().Where(said => said.Decision != Acceptance.Considering).Select(said => said.Site);

    /// <summary>The sites that decline because they lack a column, grouped by their reason.</summary>
    public ILookup<string, string> LackingColumns => Current()
        .Where(said => said.Decision == Acceptance.Declined && said.Reason.Contains(DataRequestException.NoSuchColumn, StringComparison.Ordinal))
        .ToLookup(said => said.Reason, said => said.Site);

    /// <summary>Whether a site has declined the run and no other site is still deciding.</summary>
    public bool IsDeclined() => Current() is { Length: > 0 } all && all.All(said => said.Decision == Acceptance.Declined);

    public bool Any(Acceptance decision) => Current().Any(said => said.Decision == decision);

    /// <summary>
    /// Returns a sentence for each site that is awaiting approval, has declined or is still reading its data. Sites awaiting
    /// approval come first.
    /// </summary>
    public IReadOnlyList<string> Sentences()
    {
        Said[] all = [.. Current().OrderBy(said => said.Decision != Acceptance.Waiting)];
        return [.. all.Take(NamedMax).Select(said => said.Sentence), .. all.Length > NamedMax ? [$"{all.Length - NamedMax} more "
            + "sites are not taking part yet"] : Array.Empty<string>()];
    }

    private Said[] Current() =>
        _gate.Read<Said[]>(() => [.. _said.Values.Where(said => said.Decision != Acceptance.Accepted && Matters(said.Site)
            && time.GetElapsedTime(said.At) < GoneAfter)]);

    private bool Matters(string site) => _only.Count == 0 || _only.Contains(site);

    private sealed record Said(string Site, Acceptance Decision, string Reason, long At)
    {
        public string Sentence => Decision switch
        {
            Acceptance.Waiting => $"{Site} has not approved the run yet",
            Acceptance.Declined => $"{Site} has declined the run: {Reason}",
            _ => $"{Site} is preparing for the run",
        };
    }
}
