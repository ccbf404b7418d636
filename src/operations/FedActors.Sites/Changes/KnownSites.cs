using System.Security.Cryptography.X509Certificates;

namespace FedActors.Sites.Changes;

/// <summary>
/// Keeps each other site's key and latest statement. A seed node therefore cannot bring back a consent once this site has seen
/// it withdrawn, and a new kit under an absent site's name cannot speak for that site. Thread-safe.
/// </summary>
/// <param name="identify">Returns the node that a certificate names, or null if the authority has not issued it.</param>
internal sealed class KnownSites(string state, Func<byte[], (string Name, bool IsRevoked)?> identify)
{
    private readonly Lock _gate = new();
    private readonly string _path = Path.Combine(state, "known-sites.jsonl");

    private Dictionary<string, KnownSite> Known => field ??= JsonLines.Read(_path, KnownSiteJson.Default.KnownSite)
        .OfType<KnownSite>().GroupBy(each => each.Site).ToDictionary(site => site.Key, site => site.Last());

    /// <summary>Whether the seed node reports a revocation that this node's list lacks.</summary>
    public bool LacksRevocation(IEnumerable<SiteEvidence> evidence) =>
        evidence.Any(each => each.IsRevoked && identify(each.Certificate) is { IsRevoked: false });

    /// <summary>Verifies and records what a seed node has relayed, and returns all decisions that the site knows.</summary>
    /// <param name="own">This site's name and present statement, which no relayed one replaces.</param>
    public ChangeDecisions Verify(RunBrief brief, (string Site, SiteStatement Statement) own, string dataSet)
    {
        using Lock.Scope turn = _gate.EnterScope();
        Dictionary<string, string> removed = [];
        List<KnownSite> changed = [];
        foreach (SiteEvidence each in brief.Evidence ?? [])
        {
            if (identify(each.Certificate) is not var (name, isRevoked) || name != each.Site)
            {
                continue;
            }

            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(each.Certificate);
            var offered = new KnownSite(each.Site, each.Certificate, KeyDigest.Of(certificate));
            KnownSite? before = Known.GetValueOrDefault(each.Site);
            bool takesPart = brief.Sites?.Contains(each.Site) == true;
            KnownSite known = before is null || (takesPart && before.Key != offered.Key) ? offered : before;
            known = AddStatement(known, each.Statement);
            if (known != before)
            {
                changed.Add(known);
            }

            // The revocation of a former key does not remove a site that has a newer one.
            if (isRevoked && (known.Key == offered.Key || identify(known.Certificate) is { IsRevoked: true }))
            {
                removed[each.Site] = offered.Key;
            }
        }

        if (changed is not [])
        {
            JsonLines.Append(_path, KnownSiteJson.Default.KnownSite, changed);
            changed.ForEach(each => Known[each.Site] = each);
        }

        Dictionary<string, SiteStatement> statements =
            Known.Values.Where(each => each.Signed is not null).ToDictionary(each => each.Site, each => each.Signed!.Statement);
        statements[own.Site] = own.Statement;
        return new ChangeDecisions(statements, removed, dataSet);
    }

    private static KnownSite AddStatement(KnownSite known, string? text)
    {
        if (text is null || text == known.Signed?.Text || SignedStatement.Open(text) is not { } signed || signed.Key != known.Key)
        {
            return known;
        }

        return signed.Statement.Time <= known.Signed?.Statement.Time ? known : known with { Signed = signed };
    }
}

/// <summary>The key with which a site last took part beside this one, and its latest statement under that key.</summary>
internal sealed record KnownSite(string Site, byte[] Certificate, string Key)
{
    public SignedStatement? Signed { get; init; }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(KnownSite))]
internal sealed partial class KnownSiteJson : JsonSerializerContext;
