using System.Security.Cryptography.X509Certificates;

namespace FedActors.Seed.Membership;

/// <summary>
/// What the federation knows about its sites across runs: who they are, whether they are connected or revoked, and the names of
/// the data sets and columns that they have disclosed. Thread-safe.
/// </summary>
/// <param name="expected">The sites in <c>seed-node.sites</c>.</param>
internal sealed class SiteDirectory(SitePresence presence, TrustAnchors anchors, IReadOnlyList<string> expected)
{
    private const int NamesMax = 2000, DataSetsMax = 100;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, SiteFacts> _sites = expected.Distinct().ToDictionary(site => site, _ => new SiteFacts());
    private readonly HashSet<string> _unsaved = [];

    public SitePresence Presence => presence;

    /// <summary>The revoked sites of the latest roster.</summary>
    public IReadOnlySet<string> Revoked { get; private set; } = new HashSet<string>();

    /// <summary>Reads what other seed nodes and earlier processes have stored.</summary>
    public void Load(FederationStore store)
    {
        (IReadOnlyList<RegisteredSite> registered, var stored) = (store.Sites.All(), store.SiteFacts.All());
        Dictionary<string, string> signed = stored is [] ? SerialsOfReceipts(store) : [];
        lock (_gate)
        {
            foreach (string site in registered.Select(site => site.Site.Name).Except(stored.Select(known => known.Site)))
            {
                Change(site, FactsOf(site) with { HasConnected = true, Serial = signed.GetValueOrDefault(site) });
            }

            foreach ((string site, string facts) in stored)
            {
                _sites[site] = JsonSerializer.Deserialize(facts, MembershipJson.Default.SiteFacts)!;
            }
        }
    }

    public void Save(FederationStore store)
    {
        (string Site, SiteFacts Facts)[] changed = _gate.Read(() => _unsaved.Select(site => (site, _sites[site])).ToArray());
        if (changed.Length > 0)
        {
            store.SiteFacts.Save(
                [.. changed.Select(each => (each.Site, JsonSerializer.Serialize(each.Facts, MembershipJson.Default.SiteFacts)))]);
            _gate.Read(() => changed.Count(each => _sites[each.Site] == each.Facts && _unsaved.Remove(each.Site)));
        }
    }

    public SiteRoster Roster()
    {
        lock (_gate)
        {
            HashSet<string> connected = [];
            foreach ((string site, string serial, bool isConnected) in presence.All)
            {
                // An attempt with an old, revoked certificate says nothing about a site that has a newer one.
                Change(site, isConnected || FactsOf(site).Serial is null
                    ? FactsOf(site) with { Serial = serial, Certificate = presence.FindCertificate(site), HasConnected = true }
                    : null);
                connected.UnionWith(isConnected ? [site] : []);
            }

            HashSet<string> revoked =
                [.. _sites.Where(site => site.Value.Serial is { } serial && anchors.IsRevoked(serial)).Select(site => site.Key)];
            return new SiteRoster(_sites.Keys.ToHashSet(), connected, Revoked = revoked);
        }
    }

    /// <summary>Returns the certificate with which a site last connected, if the seed nodes have kept it.</summary>
    public byte[]? FindCertificate(string site) =>
        _gate.Read(() => FactsOf(site).Certificate) is { } text ? Convert.FromBase64String(text) : null;

    public bool HasConnected(string site) => _gate.Read(() => FactsOf(site).HasConnected);

    /// <summary>Remembers the latest run that a site has accepted on a data set.</summary>
    public void NoteRun(string site, string dataSet, string run)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Dictionary<string, string> runs = new(FactsOf(site).LastRuns ?? []) { [dataSet] = run };
        bool isLater = FindLastRun(site, dataSet) != run && runs.Count <= DataSetsMax;
        Change(site, isLater ? FactsOf(site) with { LastRuns = runs } : null);
    }

    /// <summary>Remembers the names that a site has disclosed to a run.</summary>
    public void Learn(string site, string dataSet, IEnumerable<string> names)
    {
        lock (_gate)
        {
            Dictionary<string, string[]> sets = new(FactsOf(site).Columns ?? []);
            string[] before = sets.GetValueOrDefault(dataSet, []);
            sets[dataSet] = [.. before.Union(names).Where(name => name.Length is > 0 and <= 200).Take(NamesMax)];
            Change(site,
                sets[dataSet].Length > before.Length && sets.Count <= DataSetsMax ? FactsOf(site) with { Columns = sets } : null);
        }
    }

    /// <summary>Returns the run that was noted last, by which a node notices a lost state; null if none.</summary>
    public string? FindLastRun(string site, string dataSet) =>
        _gate.Read(() => FactsOf(site).LastRuns?.GetValueOrDefault(dataSet));

    /// <summary>Returns the known columns of each known data set, over all sites.</summary>
    public ILookup<string, string> Columns() => _gate.Read(() => _sites.Values.SelectMany(site => site.Columns ?? [])
        .SelectMany(set => set.Value.Select(column => (set.Key, column))).Distinct()
        .ToLookup(each => each.Key, each => each.column));

    /// <summary>Earlier releases kept a site's certificate only with its receipts.</summary>
    private Dictionary<string, string> SerialsOfReceipts(FederationStore store)
    {
        List<(string? Site, string Serial, DateTime From)> found = [];
        foreach (byte[] bytes in store.SiteFacts.Certificates())
        {
            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(bytes);
            found.Add((anchors.Examine(bytes)?.Identity?.Name, certificate.SerialNumber, certificate.NotBefore));
        }

        return found.GroupBy(each => each.Site ?? "")
            .ToDictionary(site => site.Key, site => site.MaxBy(each => each.From).Serial);
    }

    private SiteFacts FactsOf(string site) => _sites.GetValueOrDefault(site) ?? new SiteFacts();

    private void Change(string site, SiteFacts? facts)
    {
        if (facts is not null && facts != _sites.GetValueOrDefault(site))
        {
            _sites[site] = facts;
            _unsaved.Add(site);
        }
    }
}

/// <param name="Serial">The serial number of the certificate with which the site last connected.</param>
/// <param name="Columns">The disclosed column names of each data set.</param>
internal sealed record SiteFacts(bool HasConnected = false, string? Serial = null, Dictionary<string, string[]>? Columns = null)
{
    /// <summary>The latest run that the site has accepted on each data set.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? LastRuns { get; init; }

    /// <summary>That certificate in base64. With it, the other sites can verify the site's revocation.</summary>
    public string? Certificate { get; init; }
}
