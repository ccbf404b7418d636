namespace FedActors.Sites.Records;

/// <summary>A change of sites on which a steward decides: this site's joining and absences, or another site's removal.</summary>
/// <param name="RemovedKey">The key digest of the revoked site; null if the site is this one.</param>
internal sealed record SiteChange(string Site, string? RemovedKey = null)
{
    public Sha256Digest Digest() => Sha256Digest.Of(Encoding.UTF8.GetBytes($"change of sites {RemovedKey}"));

    /// <summary>Puts a decision into words, without a full stop.</summary>
    public string Describe(Approval decision)
    {
        string subject = RemovedKey is null
            ? "Masked results with and without this site, which reveal its totals"
            : $"Masked results without the revoked site {Site}, which reveal its totals";
        string verdict = decision.Verdict == Verdict.Approved ? "allowed" : "not allowed";
        return $"{subject}: {verdict} by {decision.By}";
    }
}
