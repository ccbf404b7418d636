using FedActors.Actors;

namespace FedActors.Seed.Regions;

/// <summary>
/// A region's connection to one parent run while this seed node leads the region. The parent treats the region as one site, and
/// the region executes each training task as one of its own rounds.
/// </summary>
internal sealed class RegionLink : IAsyncDisposable
{
    private const int MailboxMax = 4096;

    // The delay before rejoining allows a former leader's lease to expire, and prevents two regions with the same kit from
    // repeatedly evicting each other.
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(1), ComesBackAfter = TimeSpan.FromSeconds(30);

    private readonly RunAbove _above;
    private readonly Action<string> _misfit;
    private readonly ILogger _log;
    private readonly StopRequest _stop;
    private readonly LinkWords _words = new(TimeProvider.System);
    private readonly WorkPool _work = new(1);
    private readonly SiteReceipts _receipts;
    private readonly CancellationTokenSource _leaving = new();
    private readonly Action<string> _onEnded;
    private readonly Func<(NodeLink Link, RunInbox<ClientInput> Client)> _join;
    private (NodeLink Link, RunInbox<ClientInput> Client) _part;
    private Task _comingBack = Task.CompletedTask;

    public RegionLink(
        RunAbove above, SeedOptions options, FederationOptions run, SeedTask task, SiteKit kit, PeerTransport transport, IInbox<RunInput> aggregator, RegionBridge bridge,
        Action<string> misfit, QuerySite? queries, ILogger log, StopRequest stop)
    {
        (_above, _misfit, _log, _stop) = (above, misfit, log, stop);
        string state = Path.Combine(options.State, "upstream");
        _receipts = new SiteReceipts(Path.Combine(state, "receipts"), NodeSettings.Defaults.ReceiptsMax);
        var end = new RegionEnd(run.Name, bridge, transport, misfit, log, _leaving.Token);
        _onEnded = queries is null ? reason => _ = end.BringAsync(_part.Link, reason) : bridge.EndQueries;
        _join = () =>
        {
            var link = new NodeLink(
                new NodeLinkOptions
                {
                    Seeds = above.Seeds,
                    Software = HostSoftware.Name,
                    Shape = queries is null ? SharedLayout.ModelOf(task.Shape) : null,
                    Rest = task.Rest,
                    RunId = run.Name,
                    Downloads = Path.Combine(state, "downloads"),
                },
                transport, OnLink);
            ClientMachine machine = new SiteSecurity
            {
                Secrets = SystemRandomness.Instance,
                Trust = CertificateTrust.Of(kit, TimeProvider.System, out _),
                Memory = FileSiteMemory.Open(state, () => DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime), trouble => log.Event(LogLevel.Warning, "above-memory", trouble)),
                Dimension = task.Shape.Dimension,
                Queries = queries,
            }.CreateClient(
                kit.Identity.Client!.Value, examples: 0, run.Clients,
                new Capabilities(run.ThreadCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, [run.TrainerKind])
                {
                    // The region's sites compare their code with the run's.
                    Code = run.Model.Code is { Digest: not null } code ? code.Label : null,
                },
                isRegion: true);
            var limits = new ActorLimits(_work, MailboxMax, cause => stop.Ask("the actor that represents the region in the "
                + $"parent run failed: {cause.Message}", HostExit.Failed));
            RunInbox<ClientInput> client = above.Tree.StartClient(run.Name, new ClientExecutor(machine, link, bridge, OnEffect, keepReceipt: _receipts.Take), limits);
            bridge.Connect(aggregator, client);
            client.Tell(new ClientInput.Start(null));
            return (link, client);
        };
        Join();
    }

    /// <summary>Disconnects without leaving the parent run, so that the region's next leader can resume participation.</summary>
    public async ValueTask DisposeAsync()
    {
        await _leaving.CancelAsync();
        await _comingBack;
        await PartAsync();
        try
        {
            _receipts.Write();
        }
        catch (IOException error)
        {
            _log.Event(LogLevel.Warning, "above-receipt", "parent run: could not save the most recent receipts: "
                + $"{error.Message}", ("reason", error.Message));
        }

        _work.Dispose();
    }

    private void Join()
    {
        _part = _join();
        _part.Link.Start(_part.Client);
    }

    private async Task PartAsync()
    {
        await _part.Client.StopAsync(EndMax);
        await _part.Link.DisposeAsync();
    }

    /// <summary>Rejoins after a delay, as a new incarnation.</summary>
    private async Task ComeBackAsync()
    {
        await Task.Delay(ComesBackAfter, _leaving.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_leaving.IsCancellationRequested)
        {
            return;
        }

        try
        {
            await PartAsync();
            Join();
        }
        catch (Exception error)
        {
            _stop.Ask($"the region cannot rejoin the parent run: {error.Message}", HostExit.Failed);
        }
    }

    private void OnLink(LinkEvent happened)
    {
        _above.Hear(happened);
        if (_words.Of(happened) is { } line)
        {
            _log.Event(line.Weight switch { LinkLine.Matters.Trouble => LogLevel.Warning, LinkLine.Matters.News => LogLevel.Information, _ => LogLevel.Debug }, $"above-{line.Event}",
                $"parent run: {line.Text}", line.Fields);
        }

        if (happened is LinkEvent.Refused { Refusal: { Reason: Reasons.RunEnded or Reasons.ScoresFirst } ended })
        {
            _onEnded(ended.Detail);
        }
        else if (happened is LinkEvent.GaveUp { Refusal: var refusal })
        {
            GiveUp(refusal);
        }
    }

    private void GiveUp(Refusal refusal)
    {
        if (refusal.Reason == Reasons.RunEnded)
        {
            _onEnded(refusal.Detail);
        }
        else if (refusal.Reason == Reasons.Superseded)
        {
            _log.Event(LogLevel.Warning, "above-superseded",
                "parent run: another process has joined as this region. This seed node will rejoin in "
                + $"{ComesBackAfter.TotalSeconds:0} s if it is still the leader. If this keeps happening, two regions are using "
                + "the same kit.");
            _comingBack = ComeBackAsync();
        }
        else if (refusal.Reason == Reasons.BadTensors)
        {
            _misfit("the region's seed nodes need the parent's run file, so that both describe the same model "
                + $"({refusal.Reason}): {refusal.Detail}");
        }
        else if (!_leaving.IsCancellationRequested)
        {
            _stop.Ask($"the parent run has refused this region ({refusal.Reason}): {refusal.Detail}", HostExit.Refused);
        }
    }

    private void OnEffect(ClientEffect effect)
    {
        if (effect is ClientEffect.TaskEnded ended)
        {
            bool isCounted = ended.Answer is UpdateAnswer.Counted or UpdateAnswer.CountedLate;
            string outcome = isCounted ? "the region's sum was counted" : $"the region's sum was not counted: {ended.Detail}";
            _log.Event(isCounted ? LogLevel.Debug : ended.Answer == UpdateAnswer.RefusedInvalid ? LogLevel.Warning : LogLevel.Information, "above-task",
                $"parent run: round {ended.Key.Round}: {outcome}",
                ("round", ended.Key.Round.Value), ("answer", ended.Answer?.ToString()), ("detail", ended.Detail));
        }
        else if (effect is ClientEffect.Report report)
        {
            _log.Event(LogLevel.Warning, "above-trouble", $"parent run: {report.Message}");
        }
    }
}
