using System.Security.Cryptography.X509Certificates;

namespace FedActors.Sites.Changes;

/// <summary>Turns the steward's decisions into the site's signed statement. Both the node and the commands use it.</summary>
internal sealed class OwnStatement(string state, Approvals approvals)
{
    private readonly string _path = Path.Combine(state, "statement.json");

    /// <summary>Returns what the site states at present, without a time.</summary>
    public static SiteStatement Compose(Approvals approvals, IReadOnlyList<string>? ownSums) => new(default(DateTimeOffset))
    {
        Consents = approvals.FindConsent(), OwnSums = ownSums is [] ? null : ownSums,
        Removals = approvals.ListRemovals() is [_, ..] keys ? keys : null,
    };

    /// <summary>Returns the data sets for which a node permits <c>own-sums</c>.</summary>
    public static string[] ListOwnSums(NodeOptions node) =>
    [
        .. node.DataSets.Prepend(new(DataSetRules.DefaultName, node.Federation.Data, node.Rules))
            .Where(set => set.Rules.PermitsOwnSums).Select(set => set.Name),
    ];

    /// <summary>Returns the signed statement, or null if the site has never had anything to state.</summary>
    /// <param name="ownSums">Null to keep what the node has stated, because a command may not know the node's settings.</param>
    public SignedStatement? Sign(X509Certificate2 certificate, IReadOnlyList<string>? ownSums, DateTimeOffset now)
    {
        SignedStatement? last = JsonLines.Read(_path, AgreementJson.Default.SignedStatement).FirstOrDefault();
        SiteStatement present = Compose(approvals, ownSums ?? last?.Statement.OwnSums);
        if (present.Repeats(last?.Statement ?? new(now)) && (last is null || last.Key == KeyDigest.Of(certificate)))
        {
            return last;
        }

        // The time orders a site's statements, so it must rise even if the clock has been set back.
        DateTimeOffset time = last?.Statement.Time >= now ? last.Statement.Time.AddMilliseconds(1) : now;
        var signed = SignedStatement.Sign(present with { Time = time }, certificate);
        DurableFile.Replace(_path, file => JsonSerializer.Serialize(file, signed, AgreementJson.Default.SignedStatement));
        return signed;
    }
}
