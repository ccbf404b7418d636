using System.Security.Cryptography.X509Certificates;

namespace FedActors.Seed.Tabular.Stored;

/// <summary>Keeps each site's latest statement on changes of sites, so that it also counts while the site is absent.</summary>
internal sealed class StoredStatements(FederationStore store, SiteDirectory sites)
{
    private const string Kind = "statement";

    /// <summary>Stores a statement, unless a later one under the same key is stored.</summary>
    /// <returns>False if another request has just changed the site's statement.</returns>
    public bool TrySave(string site, SignedStatement signed)
    {
        string? before = store.Documents.Find(Kind, site);
        SignedStatement? known = before is null ? null : Parse(before);
        return (known?.Key == signed.Key && known.Statement.Time >= signed.Statement.Time) || store.Documents.TryReplace(
            Kind, site, before, JsonSerializer.Serialize(signed, AgreementJson.Default.SignedStatement));
    }

    /// <summary>Returns the key digest of each revoked site.</summary>
    public Dictionary<string, string> ListRemoved() => (
        from site in sites.Roster().Revoked
        let key = FindKey(site)
        where key is not null
        select (site, key)).ToDictionary();

    public ChangeDecisions ReadDecisions(FederationOptions run) => new(
        Load().ToDictionary(each => each.Key, each => each.Value.Statement), ListRemoved(), NameDataSet(run));

    /// <summary>Returns what the nodes need to verify the decisions of these sites.</summary>
    public SiteEvidence[] ListEvidence(IEnumerable<string> concerned)
    {
        (Dictionary<string, SignedStatement> signed, IReadOnlySet<string> revoked) = (Load(), sites.Roster().Revoked);
        return
        [
            .. from site in concerned
               let certificate = sites.FindCertificate(site)
               where certificate is not null
               select new SiteEvidence(site, certificate)
               {
                   Statement = signed.GetValueOrDefault(site)?.Text, IsRevoked = revoked.Contains(site),
               },
        ];
    }

    public static string NameDataSet(FederationOptions run) => run.Data.Request.Set ?? SiteRequest.DefaultDataSet;

    private static SignedStatement Parse(string text) => JsonSerializer.Deserialize(text, AgreementJson.Default.SignedStatement)!;

    /// <summary>A statement does not outlast its key, because the nodes would not accept it.</summary>
    private Dictionary<string, SignedStatement> Load() => (
        from document in store.Documents.All(Kind)
        let signed = Parse(document.Body)
        where (FindKey(document.Name) ?? signed.Key) == signed.Key
        select (document.Name, signed)).ToDictionary();

    private string? FindKey(string site)
    {
        using X509Certificate2? certificate =
            sites.FindCertificate(site) is { } raw ? X509CertificateLoader.LoadCertificate(raw) : null;
        return certificate is null ? null : KeyDigest.Of(certificate);
    }
}
