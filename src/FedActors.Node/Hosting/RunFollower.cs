namespace FedActors.Node.Hosting;

/// <summary>
/// A node with a table or pictures of its own, from run to run: it says what they are like, takes part in adding up columns, and trains on rows that are read as the run's schema
/// says. Seeds of earlier releases know none of this: there it trains on its columns by position, as it always did.
/// </summary>
/// <param name="table">Its table; null where it has pictures.</param>
/// <param name="pictures">How it would read its pictures by itself; null where it has a table.</param>
internal sealed class RunFollower(NodeOptions options, SiteKit kit, HostLog log, StopRequest stop, PeerTransport transport, Table? table, Schema? pictures)
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500), SayAgain = TimeSpan.FromSeconds(30), TryAgain = TimeSpan.FromSeconds(30);

    private readonly ClientId _number = kit.Identity.Client!.Value;
    private string? _said;
    private bool _hasSummed, _hasServed;
    private (string Run, long At)? _passedOver;
    private (string Run, ScoreCounts? Scores) _judged = ("", null);
    private int _judgedIn;
    private long _saidAt;

    public HostExit Run()
    {
        var seeds = new SeedClient(transport, options.Seeds);
        int known = -1;
        byte[]? telling = null;
        string? toldIn = null;
        Rehearsal? rehearsal = null;
        while (!stop.IsRequested)
        {
            RunBrief? brief;
            try
            {
                brief = Ask(seeds, telling, known);
            }
            catch (ProblemException error) when (error.Problem.Reason == Reasons.NotFound)
            {
                log.Say(LogLevel.Warning, "columns", "the seeds are of an earlier release: this node's columns are taken by position, and scaled by its own rows");
                return NodeHost.Run(options, NodeTask.Create(options, _number), kit, log, stop, transport);
            }

            telling = null;
            if (brief is null)
            {
                stop.Wait(AskAgain);
                known = -1;
                continue;
            }

            known = brief.Version;
            if (_passedOver is { } passed && passed.Run == brief.Run && brief.Stage != RunStage.Ended && TimeProvider.System.GetElapsedTime(passed.At) < TryAgain)
            {
                continue;
            }

            SayDetail(brief);
            HostExit? exit = null;
            if (brief.Stage is RunStage.Sum or RunStage.Train)
            {
                rehearsal?.End();
            }

            try
            {
                switch (brief.Stage)
                {
                    // Seeds of earlier releases may know only what an earlier process of this node has said.
                    case RunStage.Describe or RunStage.Wait when toldIn != brief.Run || brief.Stage == RunStage.Describe:
                        (telling, toldIn) = (Described(), brief.Run);
                        break;
                    case RunStage.Wait when rehearsal is null && table is not null:
                        rehearsal = new Rehearsal(options, kit, log, stop, transport, table, brief.IsMasked);
                        rehearsal.Begin();
                        break;
                    case RunStage.Sum when MayGiveSums && table is not null: exit = Sum(seeds, brief, table); break;
                    case RunStage.Train: exit = Train(seeds, brief); break;
                    default: (exit, telling) = End(brief); break;
                }
            }
            catch (MalformedInputException error)
            {
                MisfitReport.Tell(seeds, table?.Profile, options.Federation.Data.Csv.Table.Label!, brief.Schema, options.Rules.Metrics.Allows(SiteMetrics.Columns));
                if (!_hasServed)
                {
                    throw;
                }

                // The run has changed, and not this node's settings: the next one may fit again.
                _passedOver = (brief.Run, TimeProvider.System.GetTimestamp());
                Say("passed-over", $"run {brief.Run} is passed over: {error.Message}");
            }

            if (exit is { } code)
            {
                return code;
            }
        }

        return Stopped();
    }

    private bool MayGiveSums => options.Rules.Metrics.Allows(SiteMetrics.Columns) && options.Rules.Metrics.Allows(SiteMetrics.ColumnSums) && options.Rules.Policy?.PrivacyRequired is null or PrivacyUnit.None;

    /// <summary>What this site's policy lets out of its table; null says that nothing is told.</summary>
    private byte[] Described()
    {
        TableOptions said = options.Federation.Data.Csv.Table;
        if (table is not null && !said.IsRegression)
        {
            SchemaFit.RequireClasses(table.Profile, SchemaFit.Require(table.Profile, said.Label!), said);
        }

        SiteTable? told = !options.Rules.Metrics.Allows(SiteMetrics.Columns) ? null
            : pictures is not null ? SiteTable.Of(pictures) : SiteTable.Of(table!.Profile, said.Label!, said.IsRegression, said.Key) with { GivesSums = MayGiveSums };
        if (told is null)
        {
            log.Say(LogLevel.Warning, "columns", "node.policy.metrics does not let out the names of columns: this node reads its table by what the other sites agree on. Add columns, and column-sums for its part in means and deviations.");
        }

        return JsonSerializer.SerializeToUtf8Bytes(told, AgreementJson.Default.SiteTable!);
    }

    private (HostExit? Exit, byte[]? Telling) End(RunBrief brief)
    {
        if (brief.Stage == RunStage.Ended && options.ExitWhenRunEnds)
        {
            stop.Ask(brief.Detail ?? "the run has ended", HostExit.Done);
        }

        return brief.Stage == RunStage.AddScores && _judged.Scores is { } scores ? (AddScores(brief, scores), null)
            : (null, brief.Stage == RunStage.Judge && _judgedIn != brief.Version ? Judged(brief) : null);
    }

    /// <summary>What of the last model's answers here can be added up; nothing of how good they are.</summary>
    private byte[] Judged(RunBrief brief)
    {
        ScoreCounts? scores = options.Rules.Metrics.Allows(SiteMetrics.TestScores) && _judged.Run == brief.Run ? _judged.Scores : null;
        (_judged, _judgedIn) = ((brief.Run, scores), brief.Version);
        return JsonSerializer.SerializeToUtf8Bytes(new JudgedModel(scores?.Classes ?? 0, scores?.Outputs ?? 0), AgreementJson.Default.JudgedModel);
    }

    /// <summary>Takes part in adding up how good a run's last model is; the end of the run is the end of this.</summary>
    private HostExit? AddScores(RunBrief brief, ScoreCounts scores)
    {
        var task = new NodeTask(new ScoresTrainer(scores, options.Rules.Metrics.Allows(SiteMetrics.TestAccuracy)), ModelShape.Flat(ScoreDigits.LengthFor(scores.Classes, scores.Outputs)));
        NodeOptions own = ForSums(ScoresTrainer.Kind, ScoresRun.NamesFor) with { ExitWhenRunEnds = options.ExitWhenRunEnds };
        return NodeHost.RunOnce(own, task, kit, log, stop, transport, brief.Run, over: new TaskCompletionSource().Task).Exit;
    }

    /// <summary>This node where it adds up and does not train. Its policy speaks of runs that train; what stands beside them is added up under the same rules.</summary>
    private NodeOptions ForSums(string trainerKind, Func<string, string> namesFor) => options with
    {
        Federation = options.Federation with { TrainerKind = trainerKind },
        State = Path.Combine(options.State, trainerKind),
        ExitWhenRunEnds = false,
        Rules = options.Rules with { Policy = options.Rules.Policy is { } policy
            ? policy with { Runs = [.. policy.Runs, .. policy.Runs.Select(namesFor)], Models = [], Dimensions = [], RoundsPerDay = null, ClipMax = null } : null },
    };

    /// <summary>Takes part in adding up columns until the seed wants something else.</summary>
    private HostExit? Sum(SeedClient seeds, RunBrief brief, Table table)
    {
        var layout = new ColumnLayout(new SchemaDraft(AsHere(brief.Schema!), brief.RowsUnit));
        var task = new NodeTask(new SumsTrainer(layout, table.ProfileBy(brief.Schema!)), ModelShape.Flat(layout.Length));
        NodeOptions own = ForSums(SumsTrainer.Kind, SumsRun.NamesFor);
        using var watching = new CancellationTokenSource();
        Task over = Task.Run(async () =>
        {
            while (!watching.IsCancellationRequested && await AskAsync(seeds, null, brief.Version, watching.Token) is not { Stage: not RunStage.Sum })
            {
                await Task.Delay(10, watching.Token);
            }
        });
        HostExit? exit = NodeHost.RunOnce(own, task, kit, log, stop, transport, brief.Run, over).Exit;
        watching.Cancel();
        _hasSummed = exit is null;
        return exit;
    }

    private HostExit? Train(SeedClient seeds, RunBrief brief)
    {
        FederationOptions federation = options.Federation;
        Schema? agreed = table is null || brief.Schema is null ? brief.Schema : AsHere(brief.Schema);
        Schema? schema = brief.IsUnscaled && agreed is not null ? OwnScale.Of(agreed, table!.ProfileBy(agreed)) : agreed;
        if (_hasSummed)
        {
            _hasSummed = false;
            log.Say(LogLevel.Info, "columns", brief.IsUnscaled ? "the columns could not be added up: numbers are scaled by this node's own rows" : "the columns of all sites are added up; the run begins");
        }

        if (schema is null && table is not null)
        {
            log.Say(LogLevel.Info, "columns", "the run has no schema: columns are taken by position, and scaled by this node's own rows");
        }

        foreach (string doubt in schema is null || table is null || brief.IsUnscaled ? [] : UnitDoubt.Of(schema, table.ProfileBy(schema)).Take(5))
        {
            log.Say(LogLevel.Warning, "columns", doubt);
        }

        NodeOptions own = options with
        {
            Federation = federation with
            {
                Data = federation.Data with { AgreedSchema = schema },
                Model = schema is not null && brief.Model is { } model ? model.Over(federation.Model) : federation.Model,
            },
        };
        (HostExit? exit, ScoreCounts? scores) = NodeHost.RunOnce(
            own, NodeTask.Create(own, _number), kit, log, stop, transport, brief.Run,
            judged: () => seeds.BriefAsync(JsonSerializer.SerializeToUtf8Bytes(new JudgedModel(0, 0), AgreementJson.Default.JudgedModel), -1, AgreementJson.Default.RunBrief, CancellationToken.None),
            hasServed: _hasServed);
        (_judged, _hasServed) = ((brief.Run, scores), true);
        return exit;
    }

    /// <summary>What is predicted may have another name here than at most sites.</summary>
    private Schema AsHere(Schema agreed) => agreed with { Label = agreed.Label with { Name = options.Federation.Data.Csv.Table.Label! } };

    private RunBrief? Ask(SeedClient seeds, byte[]? telling, int known)
    {
        using var cancellation = new CancellationTokenSource();
        Task<RunBrief?> asking = AskAsync(seeds, telling, telling is null ? known : -1, cancellation.Token);
        if (Task.WaitAny(stop.Requested, asking) == 0)
        {
            cancellation.Cancel();
            return null;
        }

        return asking.GetAwaiter().GetResult();
    }

    /// <summary>What the leading seed wants; null where none can be asked now.</summary>
    private async Task<RunBrief?> AskAsync(SeedClient seeds, byte[]? telling, int known, CancellationToken cancellation)
    {
        try
        {
            RunBrief brief = await seeds.BriefAsync(telling, known, AgreementJson.Default.RunBrief, cancellation);
            transport.Contact.Answered();
            return brief;
        }
        catch (ProblemException error) when (error.Problem.Reason == Reasons.NotFound)
        {
            throw;
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception error) when (error is ProblemException { Problem.Retryable: true } or NoSeedException or OperationCanceledException)
        {
            transport.Contact.Missed(null, error.Message);
            Say("not-connected", error.Message);
            return null;
        }
    }

    private void SayDetail(RunBrief brief)
    {
        // That the run has ended, the session has said.
        if (brief is { Detail: { } detail, Stage: not RunStage.Ended })
        {
            Say("columns", brief.IsRefused ? $"nothing is trained yet: {detail}" : detail);
        }
    }

    /// <summary>The same trouble is told again only after a while.</summary>
    private void Say(string word, string what)
    {
        if (what != _said || TimeProvider.System.GetElapsedTime(_saidAt) >= SayAgain)
        {
            (_said, _saidAt) = (what, TimeProvider.System.GetTimestamp());
            log.Say(LogLevel.Warning, word, what, ("reason", what));
        }
    }

    private HostExit Stopped()
    {
        (string reason, HostExit exit) = stop.Wait();
        log.Say(exit == HostExit.Done ? LogLevel.Info : LogLevel.Error, "stopping", $"stopping: {reason}", ("reason", reason));
        transport.Cluster?.Leave(TimeSpan.FromSeconds(1));
        log.Say(LogLevel.Info, "stopped", "stopped");
        return exit;
    }
}
