namespace FedActors.Cli.Site;

/// <summary>Records a decision on a change of sites, and sends it to the seed nodes, so that the node need not be running.</summary>
/// <param name="file">The node's configuration file.</param>
internal sealed class StatementSender(NodeOptions node, string file, string[] settings) : IDisposable
{
    private readonly Approvals _approvals = new(node.State);
    private readonly SiteKit _kit = SiteKit.Load(node.Kit);
    private ClusterConnection? _cluster;

    /// <inheritdoc cref="Approvals.DecideConsent"/>
    public Approval Consent(bool consents, string by, string? reason) =>
        Publish(_approvals.DecideConsent(_kit.Identity.Name, consents, by, reason));

    /// <exception cref="UsageException">The site is not revoked.</exception>
    public Approval DecideRemoval(string site, Verdict verdict, string by, string? reason)
    {
        // Withdrawing an approval needs no seed node.
        SiteChange? decided = _approvals.ListChanges().Select(each => each.Change!)
            .LastOrDefault(change => change.Site == site && change.RemovedKey is not null);
        SiteChange change = verdict != Verdict.Approved && decided is not null ? decided : new(site, FindRemovedKey(site));
        return Publish(_approvals.DecideChange(change, verdict, by, reason));
    }

    public void Dispose() => _cluster?.Dispose();

    private string FindRemovedKey(string site) =>
        Send(signed: null).Removed.GetValueOrDefault(site) ?? throw new UsageException(SafeText.Line(
            $"the seed nodes know no revoked site named {site}. Until a site is revoked, only its own steward can decide, "
            + $"with {ChangeDecisions.ConsentCommand}."));

    private Approval Publish(Approval decision)
    {
        SignedStatement? signed = new OwnStatement(node.State, _approvals).Sign(_kit.Certificate, null, DateTimeOffset.UtcNow);
        try
        {
            Send(signed);
        }
        catch (Exception error) when (Reply.Classify(error) is not null)
        {
            ErrorLine.Warn([$"the decision is recorded, but the other sites cannot learn it yet: {error.Message.TrimEnd('.')}. "
                + "A running node sends it as soon as it can; otherwise repeat the decision later."]);
        }

        return decision;
    }

    private StatementReceipt Send(SignedStatement? signed)
    {
        var upload = new StatementUpload(signed?.Text);
        byte[] body = JsonSerializer.SerializeToUtf8Bytes(upload, AgreementJson.Default.StatementUpload);
        _cluster ??= ClusterConnection.Open(file, [], settings, Terminal.Errors);
        return _cluster.AskAny(client => client.PutStatementAsync(body, AgreementJson.Default.StatementReceipt));
    }
}
