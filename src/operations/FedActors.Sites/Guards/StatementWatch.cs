namespace FedActors.Sites.Guards;

/// <summary>Keeps the seed nodes informed of the site's decisions on changes of sites, also between runs.</summary>
internal sealed class StatementWatch(SiteServices node)
{
    private readonly OwnStatement _own = new(node.Options.State, node.Site.Approvals);

    // Another leader may have a restored store.
    private (string Text, (int, Uri?) Seeds)? _sent;
    private string? _trouble;

    public async Task RefreshAsync(CancellationToken closing)
    {
        try
        {
            string[] ownSums = OwnStatement.ListOwnSums(node.Site.Options);
            if (_own.Sign(node.Kit.Certificate, ownSums, node.Site.Time.GetUtcNow()) is { } signed
                && _sent != (signed.Text, node.Exit.SeedsSeen))
            {
                await node.Exit.SendStatementAsync(signed, closing);
                _sent = (signed.Text, node.Exit.SeedsSeen);
            }
        }
        catch (Exception error) when (error is NoSeedException or OperationCanceledException)
        {
            // The default address reports an outage.
        }
        catch (Exception error)
        {
            node.Log.Event(error.Message == _trouble ? LogLevel.Debug : LogLevel.Warning, "sites-changed",
                $"the site's decisions on changes of sites could not be sent, and the node will try again: {error.Message}");
            _trouble = error.Message;
        }
    }
}
